package dev.starling.erldist.internal;

import java.security.cert.X509Certificate;

/**
 * The certificate of a caller whose handshake fails. The caller has not proven yet that it has the
 * key, so this may be a copy of a public file.
 *
 * @param reason one line; a caller cannot choose its words unless the fault is {@code OTHER}
 */
public record RefusedCertificate(X509Certificate certificate, Fault fault, String reason) {
  /** Why it is refused. */
  public enum Fault {
    /** A trusted authority has issued it, but it or its chain is not valid today. */
    DATES,
    /** A trusted authority has issued it, and it was revoked, whatever its dates. */
    REVOKED,
    /** Anybody may have made it. */
    OTHER
  }
}
