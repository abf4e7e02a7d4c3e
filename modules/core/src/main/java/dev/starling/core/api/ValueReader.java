package dev.starling.core.api;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The methods of {@link Value} that convert it to Java objects. They are not in that interface
 * because its constants are objects of its subclasses: with default methods, two threads that
 * initialize the interface and a subclass at the same time would wait for each other for ever.
 */
public sealed interface ValueReader permits Value {
  /**
   * Converts this value to one of the types in the table of {@link Value}.
   *
   * @param type a class without type parameters; see {@link #asList}, {@link #asMap} and {@link
   *     TypeRef}
   * @throws ValueException if this value is null or does not fit the type
   */
  @SuppressWarnings("unchecked") // Class.cast does not work for primitive types.
  default <T> T as(Class<T> type) {
    return (T) ValueMapper.readPresent((Value) this, JavaType.of(type));
  }

  /**
   * Converts this list. The result cannot be modified; it contains null where this list does.
   *
   * @throws ValueException if this value is not a list, or an element does not fit the type
   */
  @SuppressWarnings("unchecked")
  default <T> List<T> asList(Class<T> elementType) {
    return (List<T>)
        Collections.unmodifiableList(
            ValueMapper.readElements((Value) this, JavaType.of(elementType), 0));
  }

  /**
   * Converts this map with text keys. The result cannot be modified; it contains null where this
   * map does.
   *
   * @throws ValueException if this value is not a map, a key is not text, or an element does not
   *     fit the type
   */
  @SuppressWarnings("unchecked")
  default <T> Map<String, T> asMap(Class<T> elementType) {
    return (Map<String, T>)
        (Map<?, ?>)
            Collections.unmodifiableMap(
                ValueMapper.readEntries((Value) this, JavaType.ANY, JavaType.of(elementType), 0));
  }

  /**
   * Returns what this map has under a text key, or under the atom of that name. Empty if there is
   * nothing or null.
   *
   * @throws ValueException if this value is not a map
   */
  default Optional<Value> find(String key) {
    if (this instanceof Value.Dictionary map) {
      return Optional.ofNullable(map.entries().get(ValueMapper.keyIn(map, key)))
          .filter(value -> !(value instanceof Value.Null));
    }
    throw ValueMapper.unexpected((Value) this, "a map with the key " + key);
  }

  /**
   * Same as {@link #find}, for a key that must be there.
   *
   * @throws ValueException if there is nothing or null
   */
  default Value get(String key) {
    return find(key)
        .orElseThrow(() -> new ValueException("found nothing; accepted: a value").under(key));
  }

  /**
   * Returns the text under a key of this map.
   *
   * @throws ValueException if there is none
   */
  default String text(String key) {
    return convert(key, String.class);
  }

  /**
   * Returns the integer under a key of this map.
   *
   * @throws ValueException if there is none, or it has more than 64 bits
   */
  default long integer(String key) {
    return convert(key, long.class);
  }

  /**
   * Returns the number under a key of this map.
   *
   * @throws ValueException if there is none
   */
  default double number(String key) {
    return convert(key, double.class);
  }

  /**
   * Returns the boolean under a key of this map.
   *
   * @throws ValueException if there is none
   */
  default boolean bool(String key) {
    return convert(key, boolean.class);
  }

  private <T> T convert(String key, Class<T> type) {
    Value value = get(key);
    return ValueMapper.at(key, () -> value.as(type));
  }
}
