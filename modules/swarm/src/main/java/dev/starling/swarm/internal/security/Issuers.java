package dev.starling.swarm.internal.security;

import dev.starling.erldist.certificate.Chains;
import dev.starling.erldist.certificate.Revocations;
import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The authorities that have issued the certificates of peers. One chain stands for all peers of an
 * issuer, so that a fleet costs neither the memory of its certificates, nor a signature for each
 * when the trusted authorities change. Only for the event loop.
 */
final class Issuers {
  private static final String AUTHORITY_KEY = "2.5.29.35";

  /** At the limit the table is emptied, which only makes later peers share less. */
  private static final int MAX_KNOWN = 256;

  /** Two authorities can have the same name. */
  private record Key(ByteBuffer name, @Nullable ByteBuffer keyId, List<Certificate> above) {}

  private final Map<Key, Issuer> known = new HashMap<>();

  /** Returns the issuer of a chain that a handshake has verified. */
  Issuer of(Certificate[] chain) {
    X509Certificate own = (X509Certificate) chain[0];
    byte[] keyId = own.getExtensionValue(AUTHORITY_KEY);
    Key key =
        new Key(
            ByteBuffer.wrap(own.getIssuerX500Principal().getEncoded()),
            keyId == null ? null : ByteBuffer.wrap(keyId),
            List.of(chain).subList(1, chain.length));
    if (known.size() >= MAX_KNOWN) {
      known.clear();
    }
    return known.computeIfAbsent(key, first -> new Issuer(chain));
  }

  static final class Issuer {
    private final List<X509Certificate> sample;
    private List<X509Certificate> checked = List.of();
    private boolean isTrusted;

    /** Null until it is needed, since it costs a check of each signature. */
    private @Nullable List<X509Certificate> intermediates;

    private Issuer(Certificate[] chain) {
      sample = Stream.of(chain).map(X509Certificate.class::cast).toList();
    }

    X500Principal name() {
      return sample.get(0).getIssuerX500Principal();
    }

    boolean isAmongOrBelow(List<X509Certificate> authorities) {
      if (!authorities.equals(checked)) {
        isTrusted = Chains.leadsToAny(sample, authorities);
      }
      checked = authorities; // The next comparison then meets the same object.
      return isTrusted;
    }

    /**
     * Returns the first intermediate authority to expire, if that is before a certificate. Those
     * that the peer has not sent, or that its path does not need, end no access.
     */
    @Nullable X509Certificate endingBefore(
        X509Certificate issued, List<X509Certificate> authorities) {
      Predicate<X509Certificate> isEarlier =
          each -> each.getNotAfter().toInstant().isBefore(issued.getNotAfter().toInstant());
      if (intermediates == null && sample.stream().skip(1).anyMatch(isEarlier)) {
        intermediates =
            Chains.issuers(sample, authorities).stream()
                .filter(sample::contains)
                .filter(
                    each -> !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
                .sorted(Comparator.comparing(X509Certificate::getNotAfter))
                .toList();
      }
      return intermediates == null
          ? null
          : intermediates.stream().filter(isEarlier).findFirst().orElse(null);
    }

    boolean isRevokedBy(Revocations revoked) {
      return sample.stream()
          .skip(1)
          .anyMatch(each -> revoked.include(each.getIssuerX500Principal(), each.getSerialNumber()));
    }
  }
}
