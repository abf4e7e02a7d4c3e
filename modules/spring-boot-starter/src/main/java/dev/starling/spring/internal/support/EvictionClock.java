package dev.starling.spring.internal.support;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the cache evictions in this process, to order them with reads and transactions. */
public final class EvictionClock {
  private static final AtomicLong CLOCK = new AtomicLong();

  private EvictionClock() {}

  public static long now() {
    return CLOCK.get();
  }

  /** Counts an eviction, and returns its time. */
  public static long tick() {
    return CLOCK.incrementAndGet();
  }
}
