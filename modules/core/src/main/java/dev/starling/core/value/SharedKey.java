package dev.starling.core.value;

import static dev.starling.core.value.Values.VALUES;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayException.Reason;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.core.mapping.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The place of an entry of a named map, set or counter in the shared state.
 *
 * <p>Such an entry is stored as an annotation whose id begins with the control character U+001F.
 *
 * @param collection the name of the map, set or counter
 * @param key the key in a map, the element of a set, or the node that counts
 */
public record SharedKey(SharedKind kind, String collection, String key) {
  /** Maximum length of the name of a collection, in bytes of UTF-8. */
  public static final int MAX_NAME_BYTES = 64;

  /** Maximum length of a key, in bytes of UTF-8. */
  public static final int MAX_KEY_BYTES = OverlayLimits.MAX_ID_BYTES - MAX_NAME_BYTES - 3;

  private static final char MARK = Texts.SHARED_MARK;
  private static final int NAME_START = 2;

  /** Returns whether an entry of the shared state belongs to a collection. */
  public static boolean isShared(OverlayKey key) {
    return key.kind() == OverlayKind.ANNOTATION
        && !key.id().isEmpty()
        && key.id().charAt(0) == MARK;
  }

  /** Returns the error for an annotation that has such an id as {@link #isShared} recognizes. */
  public static OverlayException reservedId() {
    return new OverlayException(
        Reason.BAD_ID,
        "the id of an annotation must not begin with U+001F, which is reserved for maps, sets and"
            + " counters");
  }

  /** Returns the place of an entry; null if it belongs to no collection. */
  public static @Nullable SharedKey of(OverlayKey key) {
    String id = key.id();
    int end = isShared(key) ? id.indexOf(MARK, NAME_START) : -1;
    if (end < 0) {
      return null;
    }
    SharedKind kind =
        switch (id.charAt(1)) {
          case 'm' -> SharedKind.MAP;
          case 's' -> SharedKind.SET;
          case 'c' -> SharedKind.COUNTER;
          default -> null;
        };
    return kind == null
        ? null
        : new SharedKey(kind, id.substring(NAME_START, end), id.substring(end + 1));
  }

  /**
   * Checks the name of a collection.
   *
   * @throws OverlayException with {@link Reason#BAD_ID} unless it has 1 to 64 bytes of UTF-8 and no
   *     control characters
   */
  public static void checkName(String name) {
    int bytes = Texts.utf8Length(name);
    if (bytes < 1 || bytes > MAX_NAME_BYTES || hasControl(name)) {
      throw new OverlayException(
          Reason.BAD_ID,
          "a name has 1 to "
              + MAX_NAME_BYTES
              + " bytes of UTF-8 and no control characters; this one has "
              + bytes
              + " bytes");
    }
  }

  private static boolean hasControl(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (Character.isISOControl(name.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the text for a key of a type that becomes text or an integer as a {@link Value}.
   *
   * @throws ValueException if the key has another type
   */
  public static String textOf(Object key) {
    return VALUES.keyText(key);
  }

  /**
   * Returns the key with that text.
   *
   * @throws ValueException if the text does not fit the type
   */
  @SuppressWarnings("unchecked") // Class.cast does not work for primitive types.
  public static <K> K keyOf(String text, Class<K> type) {
    return (K) VALUES.key(text, type);
  }

  /** Returns the start of the ids of all entries of a collection. */
  public static String prefix(SharedKind kind, String collection) {
    char letter =
        switch (kind) {
          case MAP -> 'm';
          case SET -> 's';
          case COUNTER -> 'c';
        };
    return "" + MARK + letter + collection + MARK;
  }

  /**
   * Returns the key in the shared state.
   *
   * @throws OverlayException with {@link Reason#BAD_ID} if the key is too long or not valid Unicode
   */
  public OverlayKey toOverlayKey() {
    int bytes = Texts.utf8Length(key);
    if (bytes < 0 || bytes > MAX_KEY_BYTES) {
      throw new OverlayException(
          Reason.BAD_ID,
          bytes < 0
              ? "a key is Unicode text; this one has half of a surrogate pair"
              : "a key has at most " + MAX_KEY_BYTES + " bytes of UTF-8, this one has " + bytes);
    }
    return new OverlayKey(OverlayKind.ANNOTATION, prefix(kind, collection) + key);
  }
}
