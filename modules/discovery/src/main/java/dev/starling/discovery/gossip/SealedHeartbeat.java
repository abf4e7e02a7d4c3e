package dev.starling.discovery.gossip;

import dev.starling.erldist.support.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts heartbeats with a shared secret, in the format of libcluster: a random initialization
 * vector of 16 bytes, then the heartbeat encrypted with AES-256-CBC and PKCS #7 padding. The key is
 * the SHA-256 hash of the secret.
 *
 * <p>This keeps swarms apart, but does not authenticate the sender. Not safe for use by multiple
 * threads.
 */
final class SealedHeartbeat {
  private static final int BLOCK_BYTES = 16;

  /** The maximum length of an encrypted heartbeat. */
  static final int MAX_BYTES = BLOCK_BYTES + (Heartbeat.MAX_BYTES / BLOCK_BYTES + 1) * BLOCK_BYTES;

  private final SecretKeySpec key;
  private final Cipher cipher;
  private final SecureRandom random = new SecureRandom();

  SealedHeartbeat(String secret) {
    key = new SecretKeySpec(Sha256.of(secret.getBytes(StandardCharsets.UTF_8)), "AES");
    try {
      // PKCS5Padding is the JDK's name for what PKCS #7 does with blocks of 16 bytes.
      cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not support AES", e);
    }
  }

  byte[] encrypt(byte[] plain) {
    byte[] iv = new byte[BLOCK_BYTES];
    random.nextBytes(iv);
    try {
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(iv));
      byte[] encrypted = cipher.doFinal(plain);
      byte[] sealed = Arrays.copyOf(iv, iv.length + encrypted.length);
      System.arraycopy(encrypted, 0, sealed, iv.length, encrypted.length);
      return sealed;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES cannot encrypt " + plain.length + " bytes", e);
    }
  }

  /** Returns whether a datagram has a valid length for an encrypted heartbeat. */
  static boolean hasValidLength(byte[] datagram) {
    return datagram.length >= 2 * BLOCK_BYTES
        && datagram.length <= MAX_BYTES
        && datagram.length % BLOCK_BYTES == 0;
  }

  /** Decrypts a heartbeat. Returns null if it was not encrypted with this secret. */
  byte @Nullable [] decrypt(byte[] sealed) {
    if (!hasValidLength(sealed)) {
      return null;
    }
    try {
      cipher.init(Cipher.DECRYPT_MODE, key, new IvParameterSpec(sealed, 0, BLOCK_BYTES));
      return cipher.doFinal(sealed, BLOCK_BYTES, sealed.length - BLOCK_BYTES);
    } catch (BadPaddingException | IllegalBlockSizeException e) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES rejected the key", e);
    }
  }
}
