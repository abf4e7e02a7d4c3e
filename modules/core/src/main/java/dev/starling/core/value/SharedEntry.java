package dev.starling.core.value;

import static dev.starling.core.value.Values.VALUES;

import dev.starling.core.api.Value;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a named map or set, as it is stored.
 *
 * @param value the value in a map; {@code true} for an element of a set
 * @param ttlMillis how long the entry lives after it was written, in milliseconds; 0 for ever
 * @param owner the lease with which it ends; null for none
 */
public record SharedEntry(Value value, long ttlMillis, @Nullable Owner owner) {
  /** Maximum life of an entry that expires. */
  public static final Duration MAX_TTL = Duration.ofDays(3_650);

  private static final Value VALUE = Value.of("value");
  private static final Value TTL = Value.of("ttl");

  /** Creates an entry without an owner. */
  public SharedEntry(Value value, long ttlMillis) {
    this(value, ttlMillis, null);
  }

  /**
   * Creates an entry that expires. Its life is rounded up to whole milliseconds.
   *
   * @throws IllegalArgumentException if {@code ttl} is below 1 ms or above {@link #MAX_TTL}
   */
  public static SharedEntry expiring(Value value, Duration ttl) {
    if (ttl.compareTo(Duration.ofMillis(1)) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException(
          "ttl: " + ttl + " is not usable; accepted: 1 ms to " + MAX_TTL.toDays() + " days");
    }
    return new SharedEntry(value, ttl.plusNanos(999_999).toMillis());
  }

  /** Returns the entry that is stored as {@code stored}; null if that is no entry. */
  public static @Nullable SharedEntry of(Value.@Nullable Dictionary stored) {
    if (stored == null) {
      return null;
    }
    Value value = stored.entries().get(VALUE);
    if (value == null) {
      return null;
    }
    return stored.entries().size() == 1
        ? new SharedEntry(value, 0, null)
        : new SharedEntry(value, ttlMillis(stored), Owner.of(stored));
  }

  /** Returns how long an entry lives after it was written, in milliseconds; 0 for ever. */
  public static long ttlMillis(Value.Dictionary stored) {
    return stored.entries().get(TTL) instanceof Value.Int(BigInteger ttl)
            && ttl.signum() > 0
            && ttl.bitLength() < Long.SIZE
        ? Math.min(ttl.longValue(), MAX_TTL.toMillis())
        : 0;
  }

  /** Returns the value under which the entry is stored. */
  public Value.Dictionary toStored() {
    if (owner != null) {
      return ttlMillis > 0
          ? Value.map(
              List.of(VALUE, TTL, Owner.FIELD),
              List.of(value, Value.of(ttlMillis), owner.toStored()))
          : Value.map(List.of(VALUE, Owner.FIELD), List.of(value, owner.toStored()));
    }
    return ttlMillis > 0
        ? Value.map(List.of(VALUE, TTL), List.of(value, Value.of(ttlMillis)))
        : Value.map(List.of(VALUE), List.of(value));
  }

  @Override
  public String toString() {
    return "SharedEntry[value=%s, ttlMillis=%s]".formatted(VALUES.readable(value), ttlMillis);
  }
}
