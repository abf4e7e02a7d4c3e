package dev.starling.swarm.internal.loop;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts the steps that blocked the event loop for more than one millisecond. */
public final class StepTimer {
  private static final long LONG_NANOS = 1_000_000;

  private final LongAdder overruns = new LongAdder();
  private final LongAdder overrunNanos = new LongAdder();

  /** Records the end of a step that began at {@code startNanos}, in {@link System#nanoTime}. */
  void record(long startNanos) {
    long tookNanos = System.nanoTime() - startNanos;
    if (tookNanos > LONG_NANOS) {
      overruns.increment();
      overrunNanos.add(tookNanos);
    }
  }

  /** Returns the number of steps that took more than one millisecond. */
  public long overruns() {
    return overruns.sum();
  }

  /** Returns the total duration of these steps in milliseconds. */
  public long overrunMillis() {
    return TimeUnit.NANOSECONDS.toMillis(overrunNanos.sum());
  }
}
