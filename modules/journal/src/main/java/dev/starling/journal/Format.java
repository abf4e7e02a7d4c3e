package dev.starling.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Version 1 of the file format. All numbers are big-endian.
 *
 * <pre>
 * header   "STARLING", version u16, kind u8, 5 zero bytes, generation u64, checksum u64
 * record   length u32, index u32, checksum u64, bytes
 * end      0xFFFFFFFF u32, index u32, checksum u64, number of records before it u64
 * </pre>
 *
 * The header is the same in all versions, so that every release can distinguish a file of a later
 * release from a damaged one.
 */
final class Format {
  static final int VERSION = 1;
  static final int HEADER_BYTES = 32;
  static final int RECORD_HEADER_BYTES = 16;
  static final int CONTEXT_BYTES = 17;
  static final int END_LENGTH = -1;
  static final int END_BYTES = RECORD_HEADER_BYTES + Long.BYTES;

  private static final int CHECKED_HEADER_BYTES = HEADER_BYTES - Long.BYTES;
  private static final byte[] MAGIC = "STARLING".getBytes(StandardCharsets.US_ASCII);

  private Format() {}

  static ByteBuffer header(FileKind kind, long generation) {
    return header(VERSION, kind, generation);
  }

  static ByteBuffer header(int version, FileKind kind, long generation) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.put(MAGIC).putShort((short) version).put((byte) kind.code()).put(new byte[5]);
    header.putLong(generation);
    return header.putLong(checksum(header.duplicate().flip())).flip();
  }

  /** Returns the format version in a header, or 0 if the header is damaged. */
  static int versionOf(ByteBuffer header) {
    if (!header.slice(0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))) {
      return 0;
    }
    long sum = checksum(header.slice(0, CHECKED_HEADER_BYTES));
    return sum == header.getLong(CHECKED_HEADER_BYTES) ? header.getShort(MAGIC.length) & 0xFFFF : 0;
  }

  /**
   * Returns the number of bytes that follow a record header with this length field, or -1 if the
   * length is invalid.
   */
  static int contentsBytes(int length) {
    if (length == END_LENGTH) {
      return END_BYTES - RECORD_HEADER_BYTES;
    }
    return length >= 0 && length <= Journal.MAX_RECORD_BYTES ? length : -1;
  }

  /**
   * Returns the context that a record's checksum covers in addition to its contents. Because of it,
   * a record is valid only at the index, in the file and in the generation for which it was
   * written.
   */
  static ByteBuffer context(FileKind kind, long generation, int length, int index) {
    return context(ByteBuffer.allocate(CONTEXT_BYTES), kind, generation, length, index);
  }

  /** Writes the context into a buffer of {@link #CONTEXT_BYTES}, and returns that. */
  static ByteBuffer context(
      ByteBuffer target, FileKind kind, long generation, int length, int index) {
    return target
        .clear()
        .put((byte) kind.code())
        .putLong(generation)
        .putInt(length)
        .putInt(index)
        .flip();
  }

  /**
   * Returns the CRC-32C and the CRC-32 of the parts as one number. Their polynomials have no common
   * factor, so together they are a CRC of 64 bits: it detects every burst of up to 64 bits, every
   * odd number of wrong bits, and all but one in 2<sup>64</sup> of other errors. A CRC of 32 bits
   * would miss one in four thousand million, which long runs of fault injection reach. Processors
   * have instructions for both. A cryptographic hash would be slower and protect no better, since
   * whoever can write the files can also write checksums.
   */
  static long checksum(ByteBuffer... parts) {
    CRC32C high = new CRC32C();
    CRC32 low = new CRC32();
    for (ByteBuffer part : parts) {
      int start = part.position();
      high.update(part);
      low.update(part.position(start));
      part.position(start);
    }
    return high.getValue() << 32 | low.getValue();
  }
}
