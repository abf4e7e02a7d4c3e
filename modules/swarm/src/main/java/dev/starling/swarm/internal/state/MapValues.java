package dev.starling.swarm.internal.state;

import dev.starling.core.api.Codec;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts the values of one map. */
record MapValues<V>(NamedCollection data, Codec<V> codec) {
  Optional<V> read(String key, @Nullable Value value) {
    try {
      return value == null ? Optional.empty() : Optional.of(decode(value));
    } catch (RuntimeException e) {
      throw data.unreadable(key, e);
    }
  }

  V decode(Value value) {
    return Objects.requireNonNull(codec.decode(value), "the codec has returned null");
  }

  /** Keeps the fields that a newer version of the program has added to the old value. */
  Value encodeOver(@Nullable Value old, V value) {
    if (value == null && !(codec instanceof TypeRef<V> type && type.type() == Value.class)) {
      throw new ValueException(
          "null cannot be read back; remove the key, or declare the values as Optional", null);
    }
    try {
      return Objects.requireNonNull(codec.encodeOver(old, value), "the codec has returned null");
    } catch (ValueException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new ValueException(e.toString(), e);
    }
  }

  /** An array, or a class without {@code equals}, is the same if it is stored alike. */
  boolean areSame(V one, V other) {
    return one.equals(other) || encodeOver(null, one).equals(encodeOver(null, other));
  }
}
