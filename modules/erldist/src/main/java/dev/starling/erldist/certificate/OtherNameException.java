package dev.starling.erldist.certificate;

import java.security.cert.CertificateException;

/** A certificate is valid only for other nodes than the one that shows it. */
public final class OtherNameException extends CertificateException {
  private static final long serialVersionUID = 1L;

  OtherNameException(String message) {
    super(message);
  }
}
