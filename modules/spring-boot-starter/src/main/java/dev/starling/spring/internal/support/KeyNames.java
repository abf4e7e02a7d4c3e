package dev.starling.spring.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.mapping.RecordForm;
import dev.starling.erldist.support.Sha256;
import java.util.HexFormat;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns the keys of an application into names that are the same on all its instances. */
public final class KeyNames {
  private static final int LOCK_BYTES = 128;
  private static final int DIGEST_BYTES = 16;

  /** What {@link Object#toString} returns for an array or an instance of a class in a package. */
  private static final Pattern IDENTITY =
      Pattern.compile("(\\.\\p{Lu}[\\w$]*+;?|\\[[A-Z])@[0-9a-f]{1,8}(?![\\w.-])");

  private static final ScopedValue<Boolean> IS_NAMING = ScopedValue.newInstance();

  static {
    RecordForm.useWhile(IS_NAMING::isBound);
  }

  private KeyNames() {}

  /**
   * Makes a name, in which each {@code Value} has the text that it has in all releases. Two
   * instances that named one lock differently would both hold it.
   */
  public static String naming(Supplier<String> name) {
    return ScopedValue.where(IS_NAMING, true).call(name::get);
  }

  /**
   * Returns the name of the lock for a key.
   *
   * @throws IllegalArgumentException if the key is empty, or {@link #text} refuses it
   */
  public static String ofLock(@Nullable Object key) {
    String text = text(key);
    if (text.isEmpty()) {
      throw new IllegalArgumentException("the key of the lock is empty");
    }
    return fit(text, LOCK_BYTES);
  }

  /**
   * Returns a key, or a part of one, as text.
   *
   * @throws IllegalArgumentException if it is null, or its text differs between instances
   */
  public static String text(@Nullable Object key) {
    if (key == null) {
      throw new IllegalArgumentException("the key of the lock, or a part of it, is null");
    }
    String text = naming(key::toString);
    if (!(key instanceof CharSequence) && IDENTITY.matcher(text).find()) {
      throw new IllegalArgumentException(
          "the key of the lock has the text %s, which differs between instances; use an id"
              .formatted(text));
    }
    return text;
  }

  /**
   * Returns the text if it is usable as a name. If it is too long or has control characters,
   * returns its beginning and a hash of all of it.
   */
  public static String fit(String text, int maxBytes) {
    if (text.getBytes(UTF_8).length <= maxBytes && text.codePoints().allMatch(KeyNames::isPlain)) {
      return text;
    }
    int room = maxBytes - 2 * DIGEST_BYTES - 1;
    String beginning = text.substring(0, Math.min(room, text.length())).replaceAll("[^ -~]", "?");
    return beginning + "#" + digest(text);
  }

  private static boolean isPlain(int character) {
    return !Character.isISOControl(character)
        && Character.getType(character) != Character.SURROGATE;
  }

  private static String digest(String text) {
    return HexFormat.of().formatHex(Sha256.ofChars(text), 0, DIGEST_BYTES);
  }
}
