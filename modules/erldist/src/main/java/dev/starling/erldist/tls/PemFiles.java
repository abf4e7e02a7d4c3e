package dev.starling.erldist.tls;

import dev.starling.erldist.certificate.NodeTrustManager;
import dev.starling.erldist.certificate.PemFile;
import dev.starling.erldist.internal.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Reads certificates and private keys from PEM files (RFC 7468) of up to 1 MiB. A file may hold
 * keys, certificates, revocation lists and text in any order. All methods throw an {@link
 * IOException} that names the file and the reason.
 */
public final class PemFiles {
  private PemFiles() {}

  /** Reads all certificates of a file, at least one. */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    return new PemFile(file).certificates();
  }

  /** Reads all lists of revoked certificates in a file. There may be none. */
  public static List<X509CRL> revocationLists(Path file) throws IOException {
    return new PemFile(file).revocationLists();
  }

  /** Reads an unencrypted RSA, EC or EdDSA key in PKCS #8, PKCS #1 or SEC 1. */
  public static PrivateKey privateKey(Path file) throws IOException {
    return new PemFile(file).privateKey();
  }

  /**
   * Returns a context for clients that trusts only the authorities in a file, and no certificate
   * that the file revokes.
   */
  public static SSLContext trusting(Path authorities) throws IOException {
    PemFile file = new PemFile(authorities);
    try {
      TrustManager trusted = NodeTrustManager.of(file.certificates(), file.revocations());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {trusted}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(authorities + " cannot be used: " + Causes.describe(e), e);
    }
  }
}
