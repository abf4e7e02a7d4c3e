package dev.starling.erldist.tls;

import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.NodeName;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;

/**
 * PEM files that a node can use. A program checks a renewed certificate with this class before it
 * replaces the present one.
 */
public final class TlsFiles {
  private final X509Certificate certificate;

  /**
   * Reads and checks the files as the node {@code self} does. Blocks.
   *
   * @param certificate the certificate of the node, followed by those of intermediate authorities
   * @param key the unencrypted key of the certificate
   * @param authorities the certificates of the authorities that the node trusts, and their lists of
   *     revoked certificates
   * @throws IOException if a file cannot be read, or if other nodes would refuse the certificate:
   *     it expired, was issued by another authority, or is valid for other nodes
   */
  public TlsFiles(NodeName self, Path certificate, Path key, Path authorities) throws IOException {
    this.certificate = new NodeCertificates(self, certificate, key, authorities).certificate();
  }

  /** Returns the certificate that the node presents with these files. */
  public X509Certificate certificate() {
    return certificate;
  }
}
