package dev.starling.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a record in which exactly one byte is wrong, provided that the next record starts where
 * expected. A record of 16 KiB has 2<sup>22</sup> such variants, so a 64-bit checksum accepts a
 * wrong one with a probability of 2<sup>-42</sup>.
 */
final class OneByteRepair {
  static final int RECORD_BYTES_MAX = 16 << 10;

  /** Lookup tables for CRC-32C (high) and CRC-32 (low), least significant bit first. */
  private static final int[] HIGH = table(0x82F63B78);

  private static final int[] LOW = table(0xEDB88320);

  /** The repaired record: its correct length, and the bytes that follow its header. */
  static final class Repaired {
    final int length;
    final byte[] contents;
    final String what;

    Repaired(int length, byte[] contents, String what) {
      this.length = length;
      this.contents = contents;
      this.what = what;
    }
  }

  private final FileName name;
  private final FileWindow source;
  private final long position;
  private final int index;

  OneByteRepair(FileName name, FileWindow source, long position, int index) {
    this.name = name;
    this.source = source;
    this.position = position;
    this.index = index;
  }

  /** Returns the repaired record, or null if it cannot be repaired by changing one byte. */
  @Nullable Repaired find() throws IOException {
    ByteBuffer header = ByteBuffer.allocate(Format.RECORD_HEADER_BYTES);
    header.put(source.at(position, Format.RECORD_HEADER_BYTES));
    int length = header.getInt(0);
    int differing = differingBytes(Integer.toUnsignedLong(header.getInt(4) ^ index));
    if (differing > 1) {
      return null;
    }
    Repaired repaired = withLength(length, header.getLong(8), differing == 0);
    for (int bit = 0; bit < Integer.SIZE && repaired == null && differing == 0; bit += 8) {
      for (int wrong = 1; wrong < 256 && repaired == null; wrong++) {
        repaired = withOtherLength(length ^ wrong << bit, header.getLong(8));
      }
    }
    return repaired;
  }

  private @Nullable Repaired withOtherLength(int length, long sum) throws IOException {
    byte[] contents = contents(length);
    return contents != null && sum(length, contents) == sum
        ? new Repaired(length, contents, "length of record " + index)
        : null;
  }

  /**
   * Assumes that the length is correct, and the rest of the header too unless {@code indexIsRight}
   * is false.
   */
  private @Nullable Repaired withLength(int length, long sum, boolean indexIsRight)
      throws IOException {
    byte[] contents = contents(length);
    if (contents == null) {
      return null;
    }
    long difference = sum(length, contents) ^ sum;
    if (!indexIsRight) {
      return difference == 0 ? new Repaired(length, contents, "number of record " + index) : null;
    }
    if (differingBytes(difference) == 1) {
      return new Repaired(length, contents, "checksum of record " + index);
    }
    return changeOneByte(contents, (int) (difference >>> 32), (int) difference)
        ? new Repaired(length, contents, "a byte of record " + index)
        : null;
  }

  /**
   * Finds and corrects the wrong byte. It changes the checksum by a value that depends only on the
   * bit difference and on the number of bytes that follow. For each difference, this method
   * computes that value from the last byte to the first.
   */
  private static boolean changeOneByte(byte[] contents, int high, int low) {
    for (int wrong = 1; wrong < 256; wrong++) {
      int nextHigh = HIGH[wrong];
      int nextLow = LOW[wrong];
      for (int at = contents.length - 1; at >= 0; at--) {
        if (nextHigh == high && nextLow == low) {
          contents[at] ^= (byte) wrong;
          return true;
        }
        nextHigh = nextHigh >>> 8 ^ HIGH[nextHigh & 0xFF];
        nextLow = nextLow >>> 8 ^ LOW[nextLow & 0xFF];
      }
    }
    return false;
  }

  private long sum(int length, byte[] contents) {
    return Format.checksum(
        Format.context(name.kind(), name.generation(), length, index), ByteBuffer.wrap(contents));
  }

  private byte @Nullable [] contents(int length) throws IOException {
    int bytes = Format.contentsBytes(length);
    long left = source.size() - position - Format.RECORD_HEADER_BYTES;
    if (bytes < 0 || bytes > RECORD_BYTES_MAX || bytes > left || !isFollowed(bytes)) {
      return null;
    }
    byte[] contents = new byte[bytes];
    source.at(position + Format.RECORD_HEADER_BYTES, bytes).get(contents);
    return contents;
  }

  /**
   * Returns whether the next record starts where expected. Otherwise the write was torn, and a
   * search would be in vain.
   */
  private boolean isFollowed(int bytes) throws IOException {
    long next = position + Format.RECORD_HEADER_BYTES + bytes;
    return next == source.size()
        || (next + Format.RECORD_HEADER_BYTES <= source.size()
            && source.at(next, Format.RECORD_HEADER_BYTES).getInt(4) == index + 1);
  }

  private static int differingBytes(long difference) {
    int count = 0;
    for (long rest = difference; rest != 0; rest >>>= 8) {
      count += (rest & 0xFF) == 0 ? 0 : 1;
    }
    return count;
  }

  private static int[] table(int polynomial) {
    int[] table = new int[256];
    for (int i = 0; i < table.length; i++) {
      int value = i;
      for (int bit = 0; bit < 8; bit++) {
        value = (value & 1) == 0 ? value >>> 1 : value >>> 1 ^ polynomial;
      }
      table[i] = value;
    }
    return table;
  }
}
