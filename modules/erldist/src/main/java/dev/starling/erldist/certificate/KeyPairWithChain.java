package dev.starling.erldist.certificate;

import dev.starling.erldist.input.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A private key and its certificate, which is followed by those of its issuers. */
public record KeyPairWithChain(PrivateKey key, List<X509Certificate> chain) {
  /**
   * Reads a key, its certificate, and the certificates of its issuers. Both files may be the same.
   * Certificates that are not part of the chain are left out.
   */
  public static KeyPairWithChain read(Path certificateChain, Path privateKey) throws IOException {
    PemFile chainFile = new PemFile(certificateChain);
    List<X509Certificate> all = chainFile.certificates();
    PemFile keyFile = privateKey.equals(certificateChain) ? chainFile : new PemFile(privateKey);
    PrivateKey key = keyFile.privateKey();
    Optional<X509Certificate> own;
    try {
      own = all.stream().filter(PrivateKeys.certificatesOf(key)).findFirst();
    } catch (GeneralSecurityException e) {
      throw keyFile.unusableKey(e);
    }
    if (own.isEmpty()) {
      throw new IOException(
          "%s is not the key of the certificate in %s; these must print the same: openssl pkey -pubout -in %s; openssl x509 -pubkey -noout -in %s"
              .formatted(
                  privateKey,
                  certificateChain,
                  ShellWord.of(privateKey),
                  ShellWord.of(certificateChain)));
    }
    return new KeyPairWithChain(key, chain(own.get(), all));
  }

  @Override
  public String toString() {
    return "KeyPairWithChain[" + chain.get(0).getSubjectX500Principal() + "]";
  }

  private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>(List.of(own));
    List<X509Certificate> others = new ArrayList<>(all);
    others.remove(own);
    for (int i = 0; i < chain.size(); i++) {
      X509Certificate issued = chain.get(i);
      List<X509Certificate> issuers = others.stream().filter(by -> hasIssued(by, issued)).toList();
      chain.addAll(issuers);
      others.removeAll(issuers);
    }
    return List.copyOf(chain);
  }

  /** Checks the signature, too, because two authorities can have the same name. */
  static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
    if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
