package dev.starling.core.api;

import dev.starling.core.mapping.Texts;
import java.util.List;
import java.util.Objects;

/**
 * Measures values in one pass: their size on the wire and on the heap, and their nesting. Each map
 * stores its own result, so it is measured only once. Heap sizes assume compressed references,
 * which are the default below 32 GB.
 */
final class ValueSize {
  private static final long REFERENCE_BYTES = 4;

  /** An object with one field, such as a {@link Value.Text}. */
  private static final long VALUE_BYTES = 16;

  private static final long ARRAY_BYTES = 16;

  /** A {@code BigInteger} and its array. */
  private static final long INTEGER_BYTES = 60;

  private static final long LONG_BYTES = 24;

  private static final long INTEGER_WIRE_BYTES = 7;

  /** A list and its array. */
  private static final long LIST_BYTES = 40;

  /** A map and its three arrays. Keys count for each map, even if maps share them. */
  private static final long MAP_BYTES = 88;

  private static final long STRING_BYTES = 24;

  /** Prevents a stack overflow, because a node measures a value before it checks its depth. */
  static final int MAX_DEPTH = 256;

  /** Approximate size in the external term format. */
  long wireBytes;

  long heapBytes;

  /** Number of containers around the deepest element. Not exact above {@link #MAX_DEPTH}. */
  int depth;

  /** Whether some text has an unpaired surrogate. */
  boolean invalidText;

  private ValueSize() {}

  static ValueSize of(Value value) {
    ValueSize size = new ValueSize();
    size.add(value, 0);
    return size;
  }

  /** Measures a map without its values. */
  static ValueSize ofKeys(Value[] keys) {
    ValueSize empty = new ValueSize();
    empty.wireBytes = 5;
    // Each entry has a key, a value and an index.
    empty.heapBytes = VALUE_BYTES + MAP_BYTES + 3 * REFERENCE_BYTES * keys.length;
    return empty.plus(keys);
  }

  static boolean isLong(Value.Int integer) {
    return integer.value().bitLength() < Long.SIZE;
  }

  /** Returns the size of an integer on the wire. */
  static long wireBytes(long number) {
    return integerWireBytes(Long.SIZE - Long.numberOfLeadingZeros(number < 0 ? ~number : number));
  }

  private static long integerWireBytes(int bitLength) {
    return INTEGER_WIRE_BYTES + bitLength / Byte.SIZE;
  }

  /** Returns the size of this map with its values, in the form that {@link SortedEntries} keeps. */
  ValueSize plusValues(Value[] values) {
    ValueSize sum = plus(values);
    for (Value value : values) {
      if (value instanceof Value.Text) {
        sum.heapBytes -= VALUE_BYTES;
      } else if (value instanceof Value.Int integer && isLong(integer)) {
        sum.heapBytes -= VALUE_BYTES + INTEGER_BYTES - LONG_BYTES;
      }
    }
    return sum;
  }

  private ValueSize plus(Value[] elements) {
    ValueSize sum = new ValueSize();
    sum.wireBytes = wireBytes;
    sum.heapBytes = heapBytes;
    sum.depth = depth;
    sum.invalidText = invalidText;
    for (Value element : elements) {
      sum.add(Objects.requireNonNull(element, "a key or value of a map is null"), 1);
    }
    return sum;
  }

  private void add(Value value, int level) {
    if (value instanceof Value.Dictionary map) {
      SortedEntries entries = map.sorted();
      wireBytes += entries.wireBytes();
      heapBytes += entries.heapBytes();
      depth = Math.max(depth, level + entries.depth());
      invalidText |= entries.hasInvalidText();
      return;
    }
    depth = Math.max(depth, level);
    heapBytes += VALUE_BYTES;
    if (value instanceof Value.Text text) {
      addText(5, text.value());
    } else if (value instanceof Value.Real) {
      wireBytes += 9;
    } else if (value instanceof Value.Int integer) {
      int bitLength = integer.value().bitLength();
      wireBytes += integerWireBytes(bitLength);
      heapBytes += INTEGER_BYTES + bitLength / Byte.SIZE;
    } else if (value instanceof Value.Sequence list) {
      addElements(6, list.elements(), level);
    } else if (value instanceof Value.Tuple tuple) {
      addElements(5, tuple.elements(), level);
    } else if (value instanceof Value.Symbol symbol) {
      addText(3, symbol.name());
    } else if (value instanceof Value.Bytes bytes) {
      wireBytes += 16L + bytes.length();
      heapBytes += ARRAY_BYTES + bytes.length();
    } else {
      wireBytes += 7;
    }
  }

  private void addElements(long headerBytes, List<Value> elements, int level) {
    int count = elements.size();
    wireBytes += headerBytes;
    heapBytes += LIST_BYTES + REFERENCE_BYTES * count;
    for (int i = 0; i < count && level <= MAX_DEPTH; i++) {
      add(elements.get(i), level + 1);
    }
  }

  private void addText(long headerBytes, String text) {
    int bytes = Texts.utf8Length(text);
    invalidText |= bytes < 0;
    wireBytes += headerBytes + bytes;
    boolean ascii = bytes == text.length();
    heapBytes += ascii ? STRING_BYTES + ARRAY_BYTES + bytes : heapBytes(text);
  }

  /** Returns the approximate size of a string on the heap. */
  static long heapBytes(String text) {
    int length = text.length();
    int position = 0;
    while (position < length && text.charAt(position) <= 0xff) {
      position++;
    }
    // The JVM uses one byte for each character if all of them are in Latin-1.
    return STRING_BYTES + ARRAY_BYTES + (position == length ? length : 2L * length);
  }
}
