package dev.starling.server.metrics;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that is computed at most once per second, since a registry reads each metric on its own.
 * Thread-safe.
 */
final class Cached<T> {
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<T> source;
  private @Nullable T value;
  private long atNanos;

  Cached(Supplier<T> source) {
    this.source = source;
  }

  synchronized T get() {
    T current = value;
    if (current == null || System.nanoTime() - atNanos >= MAX_AGE_NANOS) {
      current = source.get();
      value = current;
      atNanos = System.nanoTime();
    }
    return current;
  }

  /** Makes the next call of {@link #get} compute the value. */
  synchronized void clear() {
    value = null;
  }
}
