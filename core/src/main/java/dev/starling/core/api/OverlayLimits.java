package dev.starling.core.api;

import dev.starling.core.api.OverlayException.Reason;
import java.util.List;

/**
 * Limits on the ids and values of the shared state. All nodes must have the same limits, since they
 * apply to received values, too. {@code maxKeys} applies to local writes only: entries from other
 * nodes are accepted beyond it.
 *
 * @param maxValueBytes maximum size of one value, in bytes of the external term format
 * @param maxDepth maximum nesting of lists, tuples and maps; a flat map has depth 1
 * @param maxKeys maximum number of ids, of all kinds together
 */
public record OverlayLimits(int maxValueBytes, int maxDepth, int maxKeys) {
  /** Maximum length of an id, in bytes of UTF-8. */
  public static final int MAX_ID_BYTES = 255;

  /**
   * Maximum number of ids with the same hash code. Replicas compare such ids one by one. Unless ids
   * are chosen to collide, more than two of a million hardly ever share a hash code.
   */
  public static final int MAX_KEYS_OF_A_HASH = 64;

  public static final OverlayLimits DEFAULT = new OverlayLimits(65_536, 32, 1_000_000);

  /**
   * Checks that an id has 1 to 255 bytes of UTF-8.
   *
   * @throws OverlayException with {@link Reason#BAD_ID} if it does not
   */
  public static void checkId(String id) {
    int bytes = utf8Length(id);
    if (bytes < 1 || bytes > MAX_ID_BYTES) {
      throw new OverlayException(
          Reason.BAD_ID,
          bytes < 0
              ? "an id is Unicode text; this one has half of a surrogate pair"
              : "an id has 1 to " + MAX_ID_BYTES + " bytes of UTF-8, this one has " + bytes);
    }
  }

  /**
   * Checks the size, the nesting and the text of a value.
   *
   * @throws OverlayException with {@link Reason#TOO_LARGE} if it is too large or nested too deeply,
   *     with {@link Reason#BAD_VALUE} if it contains text that is not valid Unicode
   */
  public void checkValue(Value value) {
    long bytes = size(value, 0, maxDepth);
    remember(value, bytes);
    if (bytes > maxValueBytes) {
      throw new OverlayException(
          Reason.TOO_LARGE,
          "a value has at most " + maxValueBytes + " bytes on the wire, this one has " + bytes);
    }
  }

  /** Returns the approximate size of a value in the external term format, in bytes. */
  public static long size(Value value) {
    if (value instanceof Value.Dictionary map && map.sorted().wireBytes > 0) {
      return map.sorted().wireBytes;
    }
    long bytes = size(value, 0, Integer.MAX_VALUE);
    remember(value, bytes);
    return bytes;
  }

  private static void remember(Value value, long bytes) {
    if (value instanceof Value.Dictionary map && bytes <= Integer.MAX_VALUE) {
      map.sorted().wireBytes = (int) bytes;
    }
  }

  private static long size(Value value, int depth, int maxDepth) {
    if (depth > maxDepth) {
      throw new OverlayException(
          Reason.TOO_LARGE, "a value is nested at most " + maxDepth + " deep, this one is deeper");
    }
    if (value instanceof Value.Text text) {
      return 5L + checkedUtf8(text.value());
    } else if (value instanceof Value.Symbol symbol) {
      return 3L + checkedUtf8(symbol.name());
    } else if (value instanceof Value.Bytes bytes) {
      return 16L + bytes.length();
    } else if (value instanceof Value.Int integer) {
      return 7L + integer.value().bitLength() / 8;
    } else if (value instanceof Value.Real) {
      return 9;
    } else if (value instanceof Value.Sequence list) {
      return 6 + sizeOfAll(list.elements(), depth + 1, maxDepth);
    } else if (value instanceof Value.Tuple tuple) {
      return 5 + sizeOfAll(tuple.elements(), depth + 1, maxDepth);
    } else if (value instanceof Value.Dictionary map) {
      long bytes = 5;
      SortedEntries entries = map.sorted();
      for (int i = 0; i < entries.size(); i++) {
        bytes += size(entries.keyAt(i), depth + 1, maxDepth);
        bytes += size(entries.valueAt(i), depth + 1, maxDepth);
      }
      return bytes;
    }
    return 7;
  }

  private static long sizeOfAll(List<Value> values, int depth, int maxDepth) {
    long bytes = 0;
    for (Value value : values) {
      bytes += size(value, depth, maxDepth);
    }
    return bytes;
  }

  private static int checkedUtf8(String text) {
    int bytes = utf8Length(text);
    if (bytes < 0) {
      throw new OverlayException(
          Reason.BAD_VALUE, "text is Unicode; a value has half of a surrogate pair");
    }
    return bytes;
  }

  /** Returns the length in bytes of UTF-8; -1 if the text is not valid Unicode. */
  static int utf8Length(String text) {
    int bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!Character.isSurrogate(c)) {
        bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
      } else if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        bytes += 4;
        i++;
      } else {
        return -1;
      }
    }
    return bytes;
  }
}
