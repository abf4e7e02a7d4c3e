package dev.starling.swarm.internal.messaging;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/** Tells whether a rejected dial has met a running node whose settings do not fit this one. */
final class DialRefusals {
  private static final int MAX_CAUSES = 16;

  /** The other node needs a new certificate, which the rollout of this one may be bringing. */
  private static final Set<CertPathValidatorException.Reason> OUTDATED =
      Set.of(BasicReason.EXPIRED, BasicReason.NOT_YET_VALID, BasicReason.REVOKED);

  private DialRefusals() {}

  /**
   * Judges a dial by its kind of failure, and by the error of TLS that it carries as suppressed.
   *
   * @param usesEpmd whether EPMD has shown that the node runs. Otherwise, a socket that closes
   *     without a word may belong to a proxy that has no node behind it
   */
  static boolean isRefusal(ConnectException failed, boolean usesEpmd) {
    List<Throwable> tlsErrors =
        Stream.of(failed.getSuppressed())
            .flatMap(
                error ->
                    Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES))
            .toList();
    if (tlsErrors.stream().anyMatch(DialRefusals::isOutdatedCertificate)) {
      return false;
    }
    if (failed.failure() == ConnectFailure.TLS) {
      return usesEpmd
          || tlsErrors.isEmpty()
          || tlsErrors.stream().anyMatch(DialRefusals::isVerdict);
    }
    return failed.failure() == ConnectFailure.COOKIE_REJECTED
        || failed.failure() == ConnectFailure.NOT_ALLOWED;
  }

  private static boolean isOutdatedCertificate(Throwable error) {
    return error instanceof CertPathValidatorException path && OUTDATED.contains(path.getReason());
  }

  private static boolean isVerdict(Throwable error) {
    return error instanceof SSLHandshakeException || error instanceof CertificateException;
  }
}
