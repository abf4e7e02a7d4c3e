package dev.starling.core.api;

/**
 * Estimates the heap that a value occupies, for everything that is bounded in bytes. The sizes are
 * those of a JVM with compressed references, which is the default below 32 GB.
 */
public final class ValueMemory {
  private static final long REFERENCE_BYTES = 4;

  /** An object with one field, such as a {@link Value.Text}. */
  private static final long VALUE_BYTES = 16;

  private static final long ARRAY_BYTES = 16;

  /** A {@code BigInteger} and its array. */
  private static final long INTEGER_BYTES = 60;

  /** A list and its array. */
  private static final long LIST_BYTES = 40;

  /** The map and its three arrays. */
  private static final long MAP_BYTES = 88;

  private static final long STRING_BYTES = 24;

  /** Deeper values are refused everywhere, but their size is asked for before. */
  private static final int MAX_DEPTH = 256;

  private ValueMemory() {}

  /**
   * Returns the approximate size in bytes. Takes time linear in the number of elements, for a map
   * only once.
   */
  public static long bytes(Value value) {
    if (!(value instanceof Value.Dictionary map)) {
      return bytes(value, 0);
    }
    SortedEntries entries = map.sorted();
    if (entries.heapBytes > 0) {
      return entries.heapBytes;
    }
    long bytes = bytes(value, 0);
    if (bytes <= Integer.MAX_VALUE) {
      entries.heapBytes = (int) bytes;
    }
    return bytes;
  }

  private static long bytes(Value value, int depth) {
    if (value instanceof Value.Text text) {
      return VALUE_BYTES + bytes(text.value());
    } else if (value instanceof Value.Symbol symbol) {
      return VALUE_BYTES + bytes(symbol.name());
    } else if (value instanceof Value.Bytes bytes) {
      return VALUE_BYTES + ARRAY_BYTES + bytes.length();
    } else if (value instanceof Value.Int integer) {
      return VALUE_BYTES + INTEGER_BYTES + integer.value().bitLength() / Byte.SIZE;
    } else if (depth > MAX_DEPTH) {
      return VALUE_BYTES;
    } else if (value instanceof Value.Sequence list) {
      return VALUE_BYTES + LIST_BYTES + bytes(list.elements(), depth + 1);
    } else if (value instanceof Value.Tuple tuple) {
      return VALUE_BYTES + LIST_BYTES + bytes(tuple.elements(), depth + 1);
    } else if (value instanceof Value.Dictionary map) {
      SortedEntries entries = map.sorted();
      // Each entry has a key, a value and an index.
      long bytes = VALUE_BYTES + MAP_BYTES + 3 * REFERENCE_BYTES * entries.size();
      for (int i = 0; i < entries.size(); i++) {
        bytes += bytes(entries.keyAt(i), depth + 1) + bytes(entries.valueAt(i), depth + 1);
      }
      return bytes;
    }
    return VALUE_BYTES;
  }

  private static long bytes(Iterable<Value> values, int depth) {
    long bytes = 0;
    for (Value value : values) {
      bytes += REFERENCE_BYTES + bytes(value, depth);
    }
    return bytes;
  }

  /** Returns the approximate size of a text. */
  static long bytes(String text) {
    int length = text.length();
    int position = 0;
    while (position < length && text.charAt(position) <= 0xff) {
      position++;
    }
    // The JVM uses one byte for each character if all of them are in Latin-1.
    return STRING_BYTES + ARRAY_BYTES + (position == length ? length : 2L * length);
  }
}
