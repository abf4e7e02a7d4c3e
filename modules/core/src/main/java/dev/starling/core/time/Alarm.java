package dev.starling.core.time;

import dev.starling.core.port.Now;

/** The earliest of many deadlines, so that their owner need not look at all after each input. */
public final class Alarm {
  private boolean set;
  private long dueNanos;

  /** Makes the alarm due after that time at the latest. {@link Long#MAX_VALUE} has no effect. */
  public void setWithin(Now now, long nanos) {
    if (nanos < untilNanos(now)) {
      set = true;
      dueNanos = now.nanos() + nanos;
    }
  }

  public void clear() {
    set = false;
  }

  public long untilNanos(Now now) {
    return set ? dueNanos - now.nanos() : Long.MAX_VALUE;
  }

  /** Returns whether the alarm is due, and then clears it. */
  public boolean take(Now now) {
    if (!set || dueNanos - now.nanos() > 0) {
      return false;
    }
    set = false;
    return true;
  }
}
