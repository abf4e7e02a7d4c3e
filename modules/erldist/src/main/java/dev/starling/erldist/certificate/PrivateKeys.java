package dev.starling.erldist.certificate;

import static dev.starling.erldist.certificate.Der.OCTET_STRING;
import static dev.starling.erldist.certificate.Der.SEQUENCE;
import static dev.starling.erldist.certificate.Der.element;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/** Decodes private keys. The JDK reads only PKCS #8, so the older forms are wrapped in it. */
final class PrivateKeys {
  private static final List<String> TYPES = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private static final int CURVE = 0xa0;

  private static final byte[] VERSION = HexFormat.of().parseHex("020100");
  private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

  private PrivateKeys() {}

  static PrivateKey ofPkcs8(byte[] der) throws GeneralSecurityException {
    for (String type : TYPES) {
      try {
        return KeyFactory.getInstance(type).generatePrivate(new PKCS8EncodedKeySpec(der));
      } catch (InvalidKeySpecException e) {
        // Try the next type.
      }
    }
    throw new InvalidKeySpecException("none of " + TYPES);
  }

  static PrivateKey ofPkcs1(byte[] der) throws GeneralSecurityException {
    return wrap(element(SEQUENCE, RSA), der);
  }

  /** Decodes a key of RFC 5915, which names its curve in a field. */
  static PrivateKey ofSec1(byte[] der) throws GeneralSecurityException {
    try {
      ByteBuffer fields = ByteBuffer.wrap(Der.content(der));
      while (Byte.toUnsignedInt(fields.duplicate().get()) != CURVE) {
        Der.next(fields);
      }
      return wrap(element(SEQUENCE, EC, Der.next(fields)), der);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new InvalidKeySpecException("no curve", e);
    }
  }

  /**
   * Returns a test for the certificates of {@code key}.
   *
   * @throws GeneralSecurityException if this JVM cannot sign with the key
   */
  static Predicate<X509Certificate> certificatesOf(PrivateKey key) throws GeneralSecurityException {
    if (key instanceof RSAKey rsa) {
      return certificate ->
          certificate.getPublicKey() instanceof RSAKey certified
              && certified.getModulus().equals(rsa.getModulus());
    }
    Signature signature =
        Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
    signature.initSign(key);
    signature.update(VERSION);
    byte[] signed = signature.sign();
    return certificate -> {
      try {
        signature.initVerify(certificate.getPublicKey());
        signature.update(VERSION);
        return signature.verify(signed);
      } catch (GeneralSecurityException e) {
        // A key of another type.
        return false;
      }
    };
  }

  private static PrivateKey wrap(byte[] algorithm, byte[] key) throws GeneralSecurityException {
    return ofPkcs8(element(SEQUENCE, VERSION, algorithm, element(OCTET_STRING, key)));
  }
}
