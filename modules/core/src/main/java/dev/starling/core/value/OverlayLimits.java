package dev.starling.core.value;

import static dev.starling.core.value.Values.VALUES;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayException.Reason;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.mapping.Texts;
import dev.starling.core.mapping.ValueAccess;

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

  public static final OverlayLimits DEFAULT =
      new OverlayLimits(65_536, ValueAccess.MAX_DEPTH, 1_000_000);

  /**
   * Checks that an id has 1 to 255 bytes of UTF-8.
   *
   * @throws OverlayException with {@link Reason#BAD_ID} if it does not
   */
  public static void checkId(String id) {
    int bytes = Texts.utf8Length(id);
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
    long wireBytes = VALUES.wireBytes(value, maxDepth);
    if (wireBytes > maxValueBytes) {
      throw new OverlayException(
          Reason.TOO_LARGE,
          "a value has at most " + maxValueBytes + " bytes on the wire, this one has " + wireBytes);
    }
  }

  /** Returns the error for a key beyond {@link #MAX_KEYS_OF_A_HASH}. */
  public static OverlayException tooManyLike(OverlayKey key) {
    return new OverlayException(
        Reason.BAD_ID,
        "at most %s ids may have the same hash code, and there are as many like %s"
            .formatted(MAX_KEYS_OF_A_HASH, key.id()));
  }

  /** Returns the approximate size of a value in the external term format, in bytes. */
  public static long size(Value value) {
    return VALUES.wireBytes(value);
  }
}
