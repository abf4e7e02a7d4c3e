package dev.starling.core.api;

import org.jspecify.annotations.Nullable;

/**
 * Converts objects of one type to {@link Value}s and back. {@link #of} and {@link TypeRef} convert
 * the types that {@link Value} lists. For other classes use {@code JacksonCodec}, or implement this
 * interface.
 *
 * <p>A codec runs on the threads that read and write, and must be safe for use by several of them.
 * Its methods may throw any runtime exception.
 */
public interface Codec<T> {
  /** Returns the codec for a class among the types that {@link Value} lists. */
  static <T> Codec<T> of(Class<T> type) {
    return new TypeRef<>(type) {};
  }

  /** Converts an object, which is not null. */
  Value encode(T object);

  /** Converts a value. Must not return null. Should ignore keys of maps that it does not know. */
  T decode(Value value);

  /**
   * Converts an object that is to be stored. Checks that it can be read back, and keeps the fields
   * of {@code previous} that this codec does not know: those that are gone after it has decoded and
   * encoded that value. A field that would change what is read back, such as the old name of a
   * renamed property, is not kept. To find that out, it decodes and encodes several times if there
   * are unknown fields.
   *
   * @param previous the value that is replaced; null if there is none
   * @throws ValueException if the result cannot be decoded
   */
  default Value encodeOver(@Nullable Value previous, T object) {
    Value fresh = encode(object);
    try {
      decode(fresh);
    } catch (RuntimeException e) {
      throw new ValueException("the codec cannot read what it has written: " + e.getMessage(), e);
    }
    if (previous == null) {
      return fresh;
    }
    Value known;
    try {
      known = encode(decode(previous));
    } catch (RuntimeException e) {
      return fresh; // It replaces a value of another type.
    }
    return ReadBack.keep(previous, known, fresh, value -> encode(decode(value)));
  }
}
