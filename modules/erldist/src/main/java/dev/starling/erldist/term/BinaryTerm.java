package dev.starling.erldist.term;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A binary: a sequence of whole bytes. Immutable. */
public final class BinaryTerm implements Term {
  public static final BinaryTerm EMPTY = new BinaryTerm(new byte[0]);

  private final byte[] bytes;

  private BinaryTerm(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns a binary with a copy of {@code bytes}. */
  public static BinaryTerm of(byte[] bytes) {
    return new BinaryTerm(bytes.clone());
  }

  /** Returns a binary that contains {@code text} in UTF-8. */
  public static BinaryTerm utf8(String text) {
    return new BinaryTerm(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns a binary that uses {@code bytes} without copying. The caller must not change the array
   * afterwards.
   */
  public static BinaryTerm wrap(byte[] bytes) {
    return new BinaryTerm(bytes);
  }

  public int length() {
    return bytes.length;
  }

  public byte byteAt(int index) {
    return bytes[index];
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** Returns a read-only view of the bytes. */
  public ByteBuffer toByteBuffer() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** Copies the bytes to {@code target}, starting at {@code index}. */
  public void copyTo(byte[] target, int index) {
    System.arraycopy(bytes, 0, target, index, bytes.length);
  }

  /** Decodes the bytes as UTF-8. Malformed sequences are replaced by U+FFFD. */
  public String utf8() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Decodes the bytes as UTF-8. Returns null if they are malformed. */
  public @Nullable String text() {
    String text = utf8();
    // The decoder replaces malformed sequences by U+FFFD.
    boolean exact =
        text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
    return exact ? text : null;
  }

  int compareBytes(BinaryTerm that) {
    return Arrays.compareUnsigned(bytes, that.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BinaryTerm that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
