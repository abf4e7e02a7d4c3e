package dev.starling.erldist.connection.contract;

import dev.starling.erldist.input.Doubts;
import dev.starling.erldist.support.Sha256;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The secret that all nodes of a cluster share. Its value is never printed. */
public final class Cookie {
  /** A cookie is an atom, and atoms have at most 255 characters. */
  public static final int MAX_CHARACTERS = 255;

  private static final int LATIN_1_MAX = 0xff;

  private static final byte[] KEY_PURPOSE = {'d', 'a', 't', 'a'};
  private static final int KEY_ROUNDS = 4_096;
  private static final int SHA_256_BLOCK_BYTES = 64;

  private static WeakReference<@Nullable Cookie> lastDerived = new WeakReference<>(null);

  private final byte[] bytes;
  private volatile byte @Nullable [] authenticationKey;

  private Cookie(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Creates a cookie from text, such as an option of the command line.
   *
   * @throws IllegalArgumentException if the text is not a valid cookie; the message does not
   *     contain the text
   */
  public static Cookie of(String text) {
    if (text.isEmpty() || text.length() > MAX_CHARACTERS) {
      throw new IllegalArgumentException(
          "a cookie has 1 to " + MAX_CHARACTERS + " characters, got " + text.length());
    }
    if (text.chars().anyMatch(c -> c < ' ' || c > LATIN_1_MAX)) {
      throw new IllegalArgumentException("a cookie contains only printable Latin-1 characters");
    }
    return new Cookie(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /**
   * Reads the cookie from a file. As for Erlang, a file {@code .erlang.cookie} must be accessible
   * by its owner only.
   *
   * @throws IOException if the file cannot be read, is accessible by others, or contains no valid
   *     cookie
   */
  public static Cookie fromFile(Path file) throws IOException {
    return CookieFile.read(file);
  }

  /**
   * Reads the cookie of the current user from the same places as {@code erl}: {@code
   * ~/.erlang.cookie}, then {@code erlang/.erlang.cookie} in the user's configuration directory. If
   * neither exists, creates the first one with a random cookie.
   *
   * @throws IOException as for {@link #fromFile}, or if the file cannot be created
   */
  public static Cookie ofUser() throws IOException {
    return fromFile(fileOfUser());
  }

  /**
   * Returns the file that {@link #ofUser} reads. Creates it if necessary.
   *
   * @throws IOException if it cannot be created
   */
  public static Path fileOfUser() throws IOException {
    return CookieFile.ofUser(System.getenv(), Path.of(System.getProperty("user.home")));
  }

  /**
   * Returns what may have slipped into this cookie by mistake, such as "ends with a blank". The
   * text reveals nothing else.
   */
  public Optional<String> doubt() {
    return Doubts.about(new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** Returns why others know this cookie, as in "is blank", and the cure. Reveals nothing else. */
  public Optional<String> whyNoSecret() {
    return Doubts.whyNoSecret(new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /**
   * Computes the proof that this side knows the cookie: the MD5 digest of the cookie followed by
   * the challenge in decimal.
   */
  public byte[] digest(int challenge) {
    try {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      md5.update(bytes);
      md5.update(Integer.toUnsignedString(challenge).getBytes(StandardCharsets.US_ASCII));
      return md5.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has MD5", e);
    }
  }

  /** Returns the cookie as Elixir has its text, for protocols that derive a key from that. */
  public byte[] toUtf8() {
    return new String(bytes, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.UTF_8);
  }

  /** Checks the answer of a peer to a challenge, in constant time. */
  public boolean verifies(ByteBuf answer, int challenge) {
    return MessageDigest.isEqual(ByteBufUtil.getBytes(answer), digest(challenge));
  }

  /**
   * Returns a code for {@code data} that only those who know the cookie can compute, 32 bytes. It
   * authenticates data outside of a connection. Compare codes in constant time.
   *
   * <p>The code is HMAC-SHA256 (RFC 2104). It does not use {@code javax.crypto}, because loading
   * that takes longer than all other work of a starting node's gossip.
   */
  public byte[] authenticate(byte[] data) {
    byte[] key = authenticationKey();
    MessageDigest digest = Sha256.newDigest();
    return hash(digest, xor(key, 0x5c), hash(digest, xor(key, 0x36), data));
  }

  private byte[] authenticationKey() {
    byte[] key = authenticationKey;
    return key != null ? key : deriveKey(this);
  }

  /**
   * Hashes the cookie many times, because everybody on a network can try to guess it. Nodes in one
   * JVM that have the same cookie share the result.
   */
  private static synchronized byte[] deriveKey(Cookie cookie) {
    Cookie last = lastDerived.get();
    byte[] key =
        last != null && MessageDigest.isEqual(last.bytes, cookie.bytes)
            ? last.authenticationKey
            : null;
    if (key == null) {
      MessageDigest digest = Sha256.newDigest();
      key = hash(digest, KEY_PURPOSE, cookie.bytes);
      for (int i = 0; i < KEY_ROUNDS; i++) {
        key = hash(digest, key, cookie.bytes);
      }
    }
    cookie.authenticationKey = key;
    lastDerived = new WeakReference<>(cookie);
    return key;
  }

  private static byte[] xor(byte[] key, int pad) {
    byte[] block = Arrays.copyOf(key, SHA_256_BLOCK_BYTES);
    for (int i = 0; i < block.length; i++) {
      block[i] ^= (byte) pad;
    }
    return block;
  }

  private static byte[] hash(MessageDigest digest, byte[] first, byte[] second) {
    digest.update(first);
    return digest.digest(second);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Cookie cookie && MessageDigest.isEqual(bytes, cookie.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "Cookie[secret]";
  }
}
