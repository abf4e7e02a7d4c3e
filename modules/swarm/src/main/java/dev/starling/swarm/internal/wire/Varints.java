package dev.starling.swarm.internal.wire;

import java.nio.ByteBuffer;

/**
 * Numbers in LEB128: seven bits in each byte, the lowest first. Signed ones are in zigzag form, so
 * that small negative numbers are short, too.
 */
public final class Varints {
  static final int MAX_BYTES = 10;

  private Varints() {}

  /** Writes an unsigned number at an index of the array, and returns the index after it. */
  static int write(byte[] out, int start, long number) {
    int at = start;
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out[at++] = (byte) (rest | 0x80);
    }
    out[at] = (byte) rest;
    return at + 1;
  }

  /** Writes a signed number to a buffer from {@link ByteBuffer#allocate}. */
  public static void writeSigned(ByteBuffer out, long number) {
    int offset = out.arrayOffset();
    out.position(write(out.array(), offset + out.position(), toZigzag(number)) - offset);
  }

  /**
   * Reads an unsigned number.
   *
   * @throws IllegalArgumentException if it has no end, or more than 64 bits
   */
  static long read(ByteBuffer in) {
    long number = 0;
    for (int shift = 0; in.hasRemaining(); shift += 7) {
      int next = in.get() & 0xff;
      if (shift == Long.SIZE - 1 && next > 1) {
        throw malformed(in, "has more than 64 bits");
      }
      number |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        return number;
      }
    }
    throw malformed(in, "has no end");
  }

  /**
   * Reads a signed number.
   *
   * @throws IllegalArgumentException if it has no end, or more than 64 bits
   */
  public static long readSigned(ByteBuffer in) {
    return fromZigzag(read(in));
  }

  static long toZigzag(long number) {
    return (number << 1) ^ (number >> (Long.SIZE - 1));
  }

  static long fromZigzag(long bits) {
    return (bits >>> 1) ^ -(bits & 1);
  }

  private static IllegalArgumentException malformed(ByteBuffer in, String fault) {
    return new IllegalArgumentException("the number before byte " + in.position() + " " + fault);
  }
}
