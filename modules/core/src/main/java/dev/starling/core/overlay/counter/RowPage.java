package dev.starling.core.overlay.counter;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A table of little-endian 64-bit numbers in one stored value, in ascending order of its first
 * column. It is read where it is stored, so a row takes no more memory than its numbers.
 */
record RowPage(Value.Bytes bytes, int columns) {
  /** A page with this many rows gets no further ones. */
  static final int FULL = 512;

  static final String KEY = "rows";

  /** Returns the pages in the concurrent writes of one key. Ignores other values. */
  static List<RowPage> of(List<Write<OverlayKey, Value.Dictionary>> writes, int columns) {
    List<RowPage> pages = new ArrayList<>(1);
    for (Write<OverlayKey, Value.Dictionary> write : writes) {
      if (write.value().entries().get(Value.of(KEY)) instanceof Value.Bytes rows) {
        pages.add(new RowPage(rows, columns));
      }
    }
    return pages;
  }

  /**
   * Returns whether these concurrent writes of one key have room for another row. They mostly have
   * the same rows, and the next write replaces them by one page.
   */
  static boolean haveRoom(List<RowPage> pages) {
    return pages.stream().allMatch(page -> page.size() < FULL)
        && firstColumn(pages).distinct().count() < FULL;
  }

  static LongStream firstColumn(List<RowPage> pages) {
    return pages.stream()
        .flatMapToLong(page -> IntStream.range(0, page.size()).mapToLong(row -> page.get(row, 0)));
  }

  /** Returns the stored form of the numbers of all rows. */
  static Value toStored(LongStream numbers) {
    long[] all = numbers.toArray();
    byte[] bytes = new byte[Long.BYTES * all.length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (all[i / Long.BYTES] >>> (Byte.SIZE * (i % Long.BYTES)));
    }
    return new Value.Bytes(bytes);
  }

  int size() {
    return bytes.length() / Long.BYTES / columns;
  }

  long get(int row, int column) {
    int start = (row * columns + column) * Long.BYTES;
    long number = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      number |= Byte.toUnsignedLong(bytes.byteAt(start + i)) << (Byte.SIZE * i);
    }
    return number;
  }

  /** Returns the first row that begins with this number or a higher one, or else {@link #size}. */
  int ceiling(long first) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (get(middle, 0) < first) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
