package dev.starling.core.mapping;

import java.lang.invoke.MethodHandles;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What Starling asks of a {@code Value}, which is API and has no public methods for that.
 *
 * @param <V> {@code Value}, on whose package this one must not depend
 */
public abstract class ValueAccess<V> {
  /** Maximum nesting of the lists, tuples and maps of a value that a node accepts. */
  public static final int MAX_DEPTH = 32;

  private static volatile @Nullable ValueAccess<?> granted;

  protected ValueAccess() {}

  /** Called when the class {@code Value.Dictionary} is initialized. */
  public static void grant(ValueAccess<?> access) {
    granted = access;
  }

  /** Takes the class that calls {@link #grant}. */
  @SuppressWarnings("unchecked") // Only that class grants access.
  public static <V> ValueAccess<V> grantedBy(Class<? extends V> dictionary) {
    try {
      MethodHandles.lookup().ensureInitialized(dictionary);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(dictionary + " is public", e);
    }
    return (ValueAccess<V>) Objects.requireNonNull(granted);
  }

  /** Returns the approximate size on the heap. */
  public abstract long heapBytes(V value);

  /** Returns the approximate size in the external term format. Refuses text that is no Unicode. */
  public abstract long wireBytes(V value);

  /** The same, but first refuses a value that is nested too deeply. */
  public abstract long wireBytes(V value, int maxDepth);

  /** Returns the value as a person reads it. */
  public abstract String readable(V value);

  /** Returns the text under which a map or set stores a key. */
  public abstract String keyText(Object key);

  /** Returns the key that is stored under a text. */
  public abstract Object key(String text, Class<?> type);
}
