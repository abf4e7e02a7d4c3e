package dev.starling.erldist.certificate;

import static dev.starling.erldist.certificate.Der.element;
import static dev.starling.erldist.certificate.Der.hex;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Signs certificates and revocation lists with the key of an authority. Thread-safe. */
final class Signer {
  private static final String SUBJECT_KEY = "2.5.29.14";
  private static final byte[] AUTHORITY_KEY_ID = hex("0603551d23");
  private static final byte[] PSS_ID = hex("06092a864886f70d01010a");
  private static final int KEY_IDENTIFIER = 0x80;
  private static final String PSS = "RSASSA-PSS";

  private final PrivateKey key;
  private final X500Principal name;
  private final byte[] keyIdentifier;
  private final String algorithm;
  private final @Nullable PSSParameterSpec padding;

  private Signer(PrivateKey key, X500Principal name, byte[] keyIdentifier) {
    this.key = key;
    this.name = name;
    this.keyIdentifier = keyIdentifier;
    this.algorithm =
        key instanceof EdECKey edwards
            ? edwards.getParams().getName()
            : switch (key.getAlgorithm()) {
              case "EC" -> "SHA" + hashBits(key) + "withECDSA";
              case "RSA" -> "SHA" + hashBits(key) + "withRSA";
              default -> key.getAlgorithm();
            };
    this.padding = algorithm.equals(PSS) ? padding(key) : null;
  }

  static Signer of(KeyPairWithChain authority) throws GeneralSecurityException {
    X509Certificate own = authority.chain().get(0);
    // An authority that another program has made may lack an identifier, or derive it otherwise.
    byte[] stated = own.getExtensionValue(SUBJECT_KEY);
    return new Signer(
        authority.key(),
        own.getSubjectX500Principal(),
        stated == null ? identifierOf(own.getPublicKey()) : Der.content(Der.content(stated)));
  }

  /** For an authority that has no certificate yet. */
  static Signer of(KeyPair keys, X500Principal name) throws GeneralSecurityException {
    return new Signer(keys.getPrivate(), name, identifierOf(keys.getPublic()));
  }

  /** The first method of RFC 5280, 4.2.1.2. The hash only names the key, and protects nothing. */
  static byte[] identifierOf(PublicKey key) throws GeneralSecurityException {
    ByteBuffer fields = ByteBuffer.wrap(Der.content(key.getEncoded()));
    Der.next(fields);
    byte[] bits = Der.next(fields);
    MessageDigest hash = MessageDigest.getInstance("SHA-1");
    hash.update(bits, 1, bits.length - 1);
    return hash.digest();
  }

  X500Principal name() {
    return name;
  }

  /** Returns the extension that tells which key has signed. */
  byte[] authorityKeyExtension() {
    return Der.extension(
        AUTHORITY_KEY_ID, element(Der.SEQUENCE, element(KEY_IDENTIFIER, keyIdentifier)));
  }

  /** Returns the identifier of the algorithm, which is also a field of what is signed. */
  byte[] algorithmId() throws GeneralSecurityException {
    if (padding != null) {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance(PSS);
      parameters.init(padding);
      try {
        return element(Der.SEQUENCE, PSS_ID, parameters.getEncoded());
      } catch (IOException e) {
        throw new GeneralSecurityException("no signatures with " + padding, e);
      }
    }
    return switch (algorithm) {
      case "SHA256withECDSA" -> hex("300a06082a8648ce3d040302");
      case "SHA384withECDSA" -> hex("300a06082a8648ce3d040303");
      case "SHA512withECDSA" -> hex("300a06082a8648ce3d040304");
      case "SHA256withRSA" -> hex("300d06092a864886f70d01010b0500");
      case "SHA384withRSA" -> hex("300d06092a864886f70d01010c0500");
      case "SHA512withRSA" -> hex("300d06092a864886f70d01010d0500");
      case "Ed25519" -> hex("300506032b6570");
      case "Ed448" -> hex("300506032b6571");
      default -> throw new GeneralSecurityException("no signatures with " + algorithm);
    };
  }

  /** Returns the whole certificate or list with these fields. */
  byte[] sign(byte[]... fields) throws GeneralSecurityException {
    byte[] signed = element(Der.SEQUENCE, fields);
    Signature signature = Signature.getInstance(algorithm);
    if (padding != null) {
      signature.setParameter(padding);
    }
    signature.initSign(key);
    signature.update(signed);
    byte[] proof = element(Der.BIT_STRING, new byte[] {0}, signature.sign());
    return element(Der.SEQUENCE, signed, algorithmId(), proof);
  }

  /** Chooses a hash that is as strong as the key. */
  private static int hashBits(PrivateKey key) {
    if (key instanceof ECKey curve) {
      int bits = curve.getParams().getOrder().bitLength();
      return bits >= 512 ? 512 : bits >= 384 ? 384 : 256;
    }
    int bits = key instanceof RSAKey rsa ? rsa.getModulus().bitLength() : 0;
    return bits > 7680 ? 512 : bits > 3072 ? 384 : 256;
  }

  /** A key may prescribe its parameters. Peers then refuse a signature with others. */
  private static PSSParameterSpec padding(PrivateKey key) {
    if (key instanceof RSAKey rsa && rsa.getParams() instanceof PSSParameterSpec prescribed) {
      return prescribed;
    }
    String hash = "SHA-" + hashBits(key);
    return new PSSParameterSpec(
        hash,
        "MGF1",
        new MGF1ParameterSpec(hash),
        hashBits(key) / Byte.SIZE,
        PSSParameterSpec.TRAILER_FIELD_BC);
  }
}
