package dev.starling.swarm.internal.security;

import dev.starling.core.register.LeafCertificate;
import dev.starling.erldist.certificate.Revocations;
import java.math.BigInteger;
import java.security.cert.X509CRL;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tells the register what the TLS of its node knows. Only for the event loop. */
public final class RegisteredCertificates implements LeafCertificate.Source {
  private final WatchedIdentity identity;
  private final Predicate<String> isPlain;

  /**
   * @param isPlain whether a node is connected without TLS, whatever it has shown earlier
   */
  public RegisteredCertificates(WatchedIdentity identity, Predicate<String> isPlain) {
    this.identity = identity;
    this.isPlain = isPlain;
  }

  @Override
  public @Nullable LeafCertificate shownBy(String node) {
    WatchedIdentity.Shown shown = identity.peers.get(node);
    return shown == null || isPlain.test(node)
        ? null
        : LeafCertificate.of(
                Objects.requireNonNullElse(shown.commonName, ""),
                shown.issuer.name().getName(),
                shown.serial.toString(16),
                shown.start.toEpochMilli(),
                shown.end.toEpochMilli())
            .below(
                shown.ending == null
                    ? null
                    : new LeafCertificate.Intermediate(
                        shown.ending.issued().toEpochMilli(), shown.ending.end().toEpochMilli()));
  }

  @Override
  public boolean isRevoked(String node, LeafCertificate certificate) {
    // Only the handshake has told the intermediate authorities, which can be revoked, too.
    WatchedIdentity.Shown shown = identity.peers.get(node);
    if (shown != null && identity.isRevoked(shown) && certificate.equals(shownBy(node))) {
      return true;
    }
    Revocations revocations = identity.files.revocations();
    return Instant.ofEpochMilli(certificate.issuedMillis())
            .isBefore(revocations.earliestStart(certificate.name()))
        || revocations.lists().stream().anyMatch(list -> includes(list, certificate));
  }

  /** An entry has only the beginning of a long name of an issuer. */
  private static boolean includes(X509CRL list, LeafCertificate certificate) {
    try {
      return list.getRevokedCertificate(new BigInteger(certificate.serial(), 16)) != null
          && LeafCertificate.shortened(list.getIssuerX500Principal().getName())
              .equals(certificate.issuer());
    } catch (NumberFormatException e) {
      return false; // Any program can write into the map.
    }
  }
}
