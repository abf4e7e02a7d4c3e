package dev.starling.swarm.internal.wire;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import java.util.Collection;
import java.util.List;

/**
 * The constants of packed deltas, which {@code docs/internals/protocols/packed-deltas.md}
 * describes. A packed delta is one binary, so a node encodes it once for all receivers and builds
 * no terms for it.
 */
final class PackedFormat {
  /** Limits the memory for decoding. A larger delta is sent as terms. */
  static final int MAX_BYTES = 128 * 1024;

  /** Limits the time to find the field names of a map. */
  static final int MAX_NAME_LISTS = 32;

  /**
   * Maximum length of a reusable field name. Keeps a small message from decoding to a huge value.
   */
  static final int MAX_NAME_LENGTH = 64;

  /** The format encodes a kind as its index in this list. */
  static final List<OverlayKind> KINDS =
      List.of(OverlayKind.ENTITY, OverlayKind.WAYPOINT, OverlayKind.ANNOTATION);

  // The first byte of each value.
  static final int NULL = 0;
  static final int FALSE = 1;
  static final int TRUE = 2;
  static final int INTEGER = 3;
  static final int BIG_INTEGER = 4;
  static final int FLOAT = 5;
  static final int TEXT = 6;
  static final int BYTES = 7;
  static final int ATOM = 8;
  static final int LIST = 9;
  static final int TUPLE = 10;
  static final int MAP = 11;
  static final int MAP_WITH_NEW_NAMES = 12;
  static final int MAP_WITH_KNOWN_NAMES = 13;

  private PackedFormat() {}

  /** Returns whether all keys are short texts or atoms, to which later maps may refer. */
  static boolean areNames(Collection<Value> keys) {
    for (Value key : keys) {
      boolean isName =
          key instanceof Value.Text text
              ? text.value().length() <= MAX_NAME_LENGTH
              : key instanceof Value.Symbol atom && atom.name().length() <= MAX_NAME_LENGTH;
      if (!isName) {
        return false;
      }
    }
    return true;
  }
}
