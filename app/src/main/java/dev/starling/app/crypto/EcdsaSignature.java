package dev.starling.app.crypto;

import java.io.ByteArrayOutputStream;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * A native signature with the answers of the JDK. <b>The library decides only what succeeds.</b>
 * Whatever it refuses goes to the JDK, which admits some sloppy encodings, and has its own errors.
 * The JDK also takes over if the files of the library are removed while the node runs.
 */
final class EcdsaSignature extends SignatureSpi {
  private final Signature library;
  private final Signature jdk;
  private final ByteArrayOutputStream message = new ByteArrayOutputStream();

  private @Nullable PrivateKey signer;
  private @Nullable PublicKey verifier;

  EcdsaSignature(Signature library, Signature jdk) {
    this.library = library;
    this.jdk = jdk;
  }

  @Override
  protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
    jdk.initSign(key, appRandom);
    signer = key;
    message.reset();
  }

  @Override
  protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
    jdk.initVerify(key);
    verifier = key;
    message.reset();
  }

  @Override
  protected void engineUpdate(byte next) {
    message.write(next);
  }

  @Override
  protected void engineUpdate(byte[] bytes, int offset, int length) {
    message.write(bytes, offset, length);
  }

  @Override
  protected byte[] engineSign() throws SignatureException {
    byte[] bytes = takeMessage();
    try {
      library.initSign(signer);
      library.update(bytes);
      return library.sign();
    } catch (GeneralSecurityException | RuntimeException | LinkageError refused) {
      jdk.update(bytes);
      return jdk.sign();
    }
  }

  @Override
  protected boolean engineVerify(byte[] signature) throws SignatureException {
    byte[] bytes = takeMessage();
    if (libraryAdmits(bytes, signature)) {
      return true;
    }
    jdk.update(bytes);
    return jdk.verify(signature);
  }

  private boolean libraryAdmits(byte[] bytes, byte[] signature) {
    try {
      library.initVerify(verifier);
      library.update(bytes);
      return library.verify(signature);
    } catch (GeneralSecurityException | RuntimeException | LinkageError refused) {
      return false;
    }
  }

  private byte[] takeMessage() {
    byte[] bytes = message.toByteArray();
    message.reset();
    return bytes;
  }

  @Override
  protected void engineSetParameter(AlgorithmParameterSpec parameters)
      throws InvalidAlgorithmParameterException {
    jdk.setParameter(parameters);
  }

  @Override
  protected @Nullable AlgorithmParameters engineGetParameters() {
    return jdk.getParameters();
  }

  @Override
  @Deprecated
  protected void engineSetParameter(String name, Object value) {
    throw new InvalidParameterException("ECDSA has no parameter " + name);
  }

  @Override
  @Deprecated
  protected Object engineGetParameter(String name) {
    throw new InvalidParameterException("ECDSA has no parameter " + name);
  }
}
