package dev.starling.erldist.tls;

import dev.starling.erldist.connection.Causes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys from PEM files (RFC 7468). All methods throw an {@link
 * IOException} that names the file and the reason.
 */
public final class PemFiles {
  private static final Pattern PKCS8 =
      Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END PRIVATE KEY-----");
  private static final Pattern REVOCATION_LIST =
      Pattern.compile("-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----");
  private static final String[] KEY_TYPES = {"RSA", "EC"};

  private PemFiles() {}

  /**
   * Reads all certificates of a file, at least one. Ignores {@linkplain #revocationLists revocation
   * lists} in the same file.
   */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    String text = new String(read(file), StandardCharsets.ISO_8859_1);
    byte[] others =
        REVOCATION_LIST.matcher(text).replaceAll("").getBytes(StandardCharsets.ISO_8859_1);
    try {
      List<X509Certificate> certificates =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(others))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (!certificates.isEmpty()) {
        return certificates;
      }
    } catch (CertificateException e) {
      throw new IOException(file + " holds no certificate in PEM: " + Causes.describe(e), e);
    }
    throw new IOException(file + " holds no certificate in PEM");
  }

  /** Reads all lists of revoked certificates in a file. There may be none. */
  public static List<X509CRL> revocationLists(Path file) throws IOException {
    List<X509CRL> lists = new ArrayList<>();
    Matcher pem = REVOCATION_LIST.matcher(new String(read(file), StandardCharsets.ISO_8859_1));
    while (pem.find()) {
      byte[] encoded = pem.group().getBytes(StandardCharsets.US_ASCII);
      try {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        lists.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(encoded)));
      } catch (GeneralSecurityException e) {
        throw new IOException(
            file + " holds an unreadable revocation list: " + Causes.describe(e), e);
      }
    }
    return lists;
  }

  /** Reads an unencrypted RSA or EC key. */
  public static PrivateKey privateKey(Path file) throws IOException {
    Matcher pem = PKCS8.matcher(new String(read(file), StandardCharsets.US_ASCII));
    if (pem.find()) {
      byte[] encoded = Base64.getMimeDecoder().decode(pem.group(1));
      for (String type : KEY_TYPES) {
        try {
          return KeyFactory.getInstance(type).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (InvalidKeySpecException e) {
          // Try the next type.
        } catch (GeneralSecurityException e) {
          throw new IOException(file + " cannot be read here: " + Causes.describe(e), e);
        }
      }
    }
    throw new IOException(
        file + " holds no unencrypted RSA or EC key as BEGIN PRIVATE KEY (PKCS #8)");
  }

  /**
   * Reads a certificate chain, its own certificate first, and the key of that certificate. Checks
   * that they belong together, because otherwise every TLS handshake would fail.
   */
  public static KeyPairWithChain keyPair(Path certificateChain, Path privateKey)
      throws IOException {
    List<X509Certificate> chain = certificates(certificateChain);
    PrivateKey key = privateKey(privateKey);
    try {
      requirePair(key, chain.get(0).getPublicKey());
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "%s is not the key of the certificate in %s".formatted(privateKey, certificateChain), e);
    }
    return new KeyPairWithChain(key, chain);
  }

  /** A private key and its certificate, which is followed by those of its issuers. */
  public record KeyPairWithChain(PrivateKey key, List<X509Certificate> chain) {
    @Override
    public String toString() {
      return "KeyPairWithChain[" + chain.get(0).getSubjectX500Principal() + "]";
    }
  }

  private static void requirePair(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    if (!signature.verify(signed)) {
      throw new SignatureException("signed by another key");
    }
  }

  private static byte[] read(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist", e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + Causes.describe(e), e);
    }
  }
}
