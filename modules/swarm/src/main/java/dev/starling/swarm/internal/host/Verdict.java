package dev.starling.swarm.internal.host;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What an atomic call does with its key, and what it returns.
 *
 * @param value the next value; null unless the call writes one
 * @param ttlMillis the life of that value; {@link #USUAL_TTL} for the one that an update gives
 */
public record Verdict<V, R extends @Nullable Object>(
    @Nullable V value, boolean removes, long ttlMillis, R result) {
  public static final long USUAL_TTL = -1;

  /** Leaves the entry and its deadline as they are. */
  public static <V, R extends @Nullable Object> Verdict<V, R> keep(R result) {
    return new Verdict<>(null, false, USUAL_TTL, result);
  }

  public static <V, R extends @Nullable Object> Verdict<V, R> put(V value, R result) {
    return put(value, USUAL_TTL, result);
  }

  /** Writes a value that lives for so many milliseconds; with 0, for ever. */
  public static <V, R extends @Nullable Object> Verdict<V, R> put(
      V value, long ttlMillis, R result) {
    return new Verdict<>(Objects.requireNonNull(value, "value"), false, ttlMillis, result);
  }

  public static <V, R extends @Nullable Object> Verdict<V, R> remove(R result) {
    return new Verdict<>(null, true, USUAL_TTL, result);
  }
}
