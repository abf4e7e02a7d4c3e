package dev.starling.erldist.tls;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Follows the signatures from a certificate to its root. This admits nobody, and checks no date.
 */
final class Chains {
  private static final Comparator<X509Certificate> BY_END =
      Comparator.comparing(X509Certificate::getNotAfter);

  private Chains() {}

  /**
   * Returns the issuer whose end also ends a chain. A renewed or cross-signed authority gives the
   * chain several paths, and the one that lasts longest counts, since peers need only one.
   *
   * @param chain a certificate, and any others that it was presented with
   * @return the certificate itself if it is its own authority; empty if no path leads to any
   */
  static Optional<X509Certificate> firstToEnd(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    X509Certificate own = chain.get(0);
    List<X509Certificate> issuers =
        Stream.concat(chain.stream(), authorities.stream()).distinct().toList();
    return above(own, issuers, authorities)
        .or(() -> Optional.of(own).filter(authorities::contains));
  }

  private static Optional<X509Certificate> above(
      X509Certificate issued, List<X509Certificate> unused, List<X509Certificate> authorities) {
    if (authorities.contains(issued)
        && issued.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
      return Optional.empty(); // An earlier copy of a root has signed it, too, but is not needed.
    }
    List<X509Certificate> issuers =
        unused.stream().filter(by -> !by.equals(issued) && PemFiles.hasIssued(by, issued)).toList();
    List<X509Certificate> rest = new ArrayList<>(unused);
    rest.removeAll(issuers);
    return issuers.stream()
        .flatMap(
            by ->
                above(by, rest, authorities)
                    .map(higher -> BinaryOperator.minBy(BY_END).apply(by, higher))
                    .or(() -> Optional.of(by).filter(authorities::contains))
                    .stream())
        .max(BY_END);
  }
}
