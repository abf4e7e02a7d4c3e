package dev.starling.discovery.gossip;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.erldist.bytes.BoundedMap;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * Writes and reads the heartbeats of libcluster's {@code AuthenticatedGossip}: a header, a random
 * nonce, and the sender's time and name in AES-256-GCM. Not safe for use by multiple threads.
 */
final class AuthenticatedHeartbeats {
  /** The default of libcluster's {@code max_clock_skew}. */
  static final long MAX_SKEW_MILLIS = 30_000;

  private static final byte[] HEADER = {'L', 'C', 'A', 'G', 1};
  private static final byte[] SALT = "libcluster authenticated gossip v1".getBytes(US_ASCII);
  private static final byte[] INFO = "aes-256-gcm".getBytes(US_ASCII);
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int BODY_OFFSET = HEADER.length + NONCE_BYTES;
  private static final int BYTES_WITHOUT_NAME = BODY_OFFSET + Long.BYTES + TAG_BYTES;

  static final int MAX_BYTES = BYTES_WITHOUT_NAME + Heartbeat.MAX_ATOM_BYTES;

  /** What a datagram turns out to be. */
  sealed interface Reading {}

  /** A new heartbeat of a sender that has the key. */
  record Accepted(String node) implements Reading {}

  enum Refused implements Reading {
    NOT_AUTHENTIC,
    /** Its time is further from this node's than {@link #MAX_SKEW_MILLIS}. */
    OTHER_TIME,
    /** It is no newer than one that was accepted for its name. */
    REPEATED
  }

  private final Supplier<List<byte[]>> secrets;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, Long> newestMillis = new BoundedMap<>(SightingFilter.MAX_NAMES, true);

  /**
   * Creates a writer and reader.
   *
   * @param secrets those that are valid now, of which the first seals; cookies can be replaced
   */
  AuthenticatedHeartbeats(Supplier<List<byte[]>> secrets) {
    this.secrets = secrets;
  }

  /** Returns whether a datagram has the header and a possible length of such a heartbeat. */
  static boolean hasForm(byte[] datagram) {
    return datagram.length > BYTES_WITHOUT_NAME
        && datagram.length <= MAX_BYTES
        && Arrays.equals(datagram, 0, HEADER.length, HEADER, 0, HEADER.length);
  }

  byte[] seal(String node, long epochMillis) {
    byte[] name = node.getBytes(UTF_8);
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    var datagram = ByteBuffer.allocate(BYTES_WITHOUT_NAME + name.length).put(HEADER).put(nonce);
    var body = ByteBuffer.allocate(Long.BYTES + name.length).putLong(epochMillis).put(name).flip();
    try {
      cipher(Cipher.ENCRYPT_MODE, secrets.get().getFirst(), datagram.array())
          .doFinal(body, datagram);
      return datagram.array();
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  Reading read(byte[] datagram, long epochMillis) {
    if (!hasForm(datagram)) {
      return Refused.NOT_AUTHENTIC;
    }
    for (byte[] secret : secrets.get()) {
      try {
        Cipher cipher = cipher(Cipher.DECRYPT_MODE, secret, datagram);
        return judge(
            cipher.doFinal(datagram, BODY_OFFSET, datagram.length - BODY_OFFSET), epochMillis);
      } catch (AEADBadTagException _) {
        // The sender may have the next secret.
      } catch (GeneralSecurityException e) {
        throw unsupported(e);
      }
    }
    return Refused.NOT_AUTHENTIC;
  }

  private Reading judge(byte[] body, long epochMillis) {
    long sentMillis = ByteBuffer.wrap(body).getLong();
    if (sentMillis < epochMillis - MAX_SKEW_MILLIS || sentMillis > epochMillis + MAX_SKEW_MILLIS) {
      return Refused.OTHER_TIME;
    }
    String node = new String(body, Long.BYTES, body.length - Long.BYTES, UTF_8);
    if (sentMillis <= newestMillis.getOrDefault(node, Long.MIN_VALUE)) {
      return Refused.REPEATED;
    }
    newestMillis.put(node, sentMillis);
    return new Accepted(node);
  }

  /** Returns a cipher for the nonce that a datagram has after its header. */
  private static Cipher cipher(int mode, byte[] secret, byte[] datagram)
      throws GeneralSecurityException {
    var derivation =
        HKDFParameterSpec.ofExtract().addSalt(SALT).addIKM(secret).thenExpand(INFO, KEY_BYTES);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        KDF.getInstance("HKDF-SHA256").deriveKey("AES", derivation),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, datagram, HEADER.length, NONCE_BYTES));
    cipher.updateAAD(HEADER);
    return cipher;
  }

  private static IllegalStateException unsupported(GeneralSecurityException cause) {
    return new IllegalStateException("this Java runtime lacks AES-GCM or HKDF", cause);
  }
}
