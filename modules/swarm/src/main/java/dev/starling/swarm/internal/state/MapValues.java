package dev.starling.swarm.internal.state;

import dev.starling.core.api.Codec;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.core.value.ValueMemory;
import dev.starling.swarm.internal.host.Conversions;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of one map.
 *
 * @param byClass whether a class declares them. Such maps take all that {@link Value#from} converts
 */
record MapValues<V>(NamedCollection data, Codec<V> codec, boolean byClass) {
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

  /** The same for a {@code put}, which may write what this program cannot read back. */
  Value encodeForPut(String key, @Nullable Value old, V value) {
    try {
      return encodeOver(old, value);
    } catch (ValueException e) {
      if (!byClass) {
        throw e;
      }
      // Programs write such values for readers with other types, or on BEAM nodes.
      Value plain = Conversions.toValue(value, (Class<?>) ((TypeRef<V>) codec).type());
      var _ = data.unreadable(key, e);
      return plain;
    }
  }

  /** Estimates what a call keeps of an argument. Its rule reports one that cannot be stored. */
  long bytesOf(V value) {
    try {
      return ValueMemory.bytes(encodeOver(null, value));
    } catch (ValueException e) {
      return 0;
    }
  }

  /** An array, or a class without {@code equals}, is the same if it is stored alike. */
  boolean areSame(V one, V other) {
    return one.equals(other) || encodeOver(null, one).equals(encodeOver(null, other));
  }
}
