package dev.starling.core.monitor;

import dev.starling.core.port.Now;

/** When a timer should run, and by how much this process has missed that. */
final class WakeTime {
  private final long lateNanos;

  /** Valid if {@link #expected}. */
  private long dueNanos;

  private boolean expected;

  /** Creates a measure for which a delay counts from {@code lateNanos} on. */
  WakeTime(long lateNanos) {
    this.lateNanos = lateNanos;
  }

  /** The timer should run after that time; {@link Long#MAX_VALUE} if there is none. */
  void expect(Now now, long untilNanos) {
    expected = untilNanos != Long.MAX_VALUE;
    dueNanos = now.nanos() + Math.max(untilNanos, 0);
  }

  /** Returns the time until the timer should run. While that is negative, expect no other. */
  long untilDueNanos(Now now) {
    return expected ? dueNanos - now.nanos() : Long.MAX_VALUE;
  }

  /** Returns by how much the timer is late; 0 if it is not. Each delay is returned once. */
  long takeDelayNanos(Now now) {
    long delayNanos = -untilDueNanos(now);
    if (delayNanos < lateNanos) {
      return 0;
    }
    dueNanos = now.nanos();
    return delayNanos;
  }
}
