package dev.starling.erldist.certificate;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Follows the signatures from a certificate to its root. This admits nobody, and checks no date.
 */
public final class Chains {
  private static final Comparator<X509Certificate> BY_END =
      Comparator.comparing(X509Certificate::getNotAfter);

  private Chains() {}

  /** Returns whether the signatures of a chain lead to an authority. Takes about a millisecond. */
  public static boolean leadsToAny(List<X509Certificate> chain, List<X509Certificate> authorities) {
    return firstToEnd(chain, authorities).isPresent();
  }

  /**
   * Returns the issuer whose end also ends a chain.
   *
   * @return the certificate itself if it is its own authority; empty if no path leads to any
   */
  static Optional<X509Certificate> firstToEnd(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    return issuers(chain, authorities).stream()
        .min(BY_END)
        .or(() -> Optional.of(chain.get(0)).filter(authorities::contains));
  }

  /**
   * Returns the issuers above a certificate, the nearest first. A renewed or cross-signed authority
   * gives a chain several paths, and the one that lasts longest counts, since peers need only one.
   *
   * @param chain a certificate, and any others that it was presented with
   * @return empty if no path leads to an authority, or if the certificate is its own
   */
  public static List<X509Certificate> issuers(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    return above(chain.get(0), vouchedFor(chain, authorities), authorities);
  }

  /**
   * Returns the authorities, and the issuers in a chain that descend from them. No other key is
   * used: a stranger could present one so large that its signature holds up all handshakes.
   */
  private static List<X509Certificate> vouchedFor(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    List<X509Certificate> known = new ArrayList<>(authorities);
    for (int i = 0; i < known.size(); i++) {
      for (X509Certificate each : chain.subList(1, chain.size())) {
        if (!known.contains(each) && KeyPairWithChain.hasIssued(known.get(i), each)) {
          known.add(each);
        }
      }
    }
    return known;
  }

  private static List<X509Certificate> above(
      X509Certificate issued, List<X509Certificate> unused, List<X509Certificate> authorities) {
    if (authorities.contains(issued)
        && issued.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
      return List.of(); // An earlier copy of a root has signed it, too, but is not needed.
    }
    List<X509Certificate> issuers =
        unused.stream()
            .filter(by -> !by.equals(issued) && KeyPairWithChain.hasIssued(by, issued))
            .toList();
    List<X509Certificate> rest = new ArrayList<>(unused);
    rest.removeAll(issuers);
    return issuers.stream()
        .map(by -> Stream.concat(Stream.of(by), above(by, rest, authorities).stream()).toList())
        .filter(path -> authorities.contains(path.get(path.size() - 1)))
        .max(Comparator.comparing(path -> Collections.min(path, BY_END), BY_END))
        .orElse(List.of());
  }
}
