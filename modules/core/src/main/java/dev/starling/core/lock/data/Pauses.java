package dev.starling.core.lock.data;

import dev.starling.core.port.Now;
import dev.starling.core.time.Alarm;
import java.util.HashMap;
import java.util.Map;

/** Repeats a question to each member after pauses that double. */
final class Pauses {
  private static final long FIRST_NANOS = 20_000_000;
  private static final long LONGEST_NANOS = 60_000_000_000L;

  private record Pause(long endNanos, long nanos) {}

  private final Alarm alarm;
  private final Map<String, Pause> pauses = new HashMap<>();

  Pauses(Alarm alarm) {
    this.alarm = alarm;
  }

  /** Returns whether a member is to be asked now, and sets the alarm for its next turn. */
  boolean takeTurn(Now now, String node) {
    Pause pause = pauses.get(node);
    boolean isDue = pause == null || now.nanos() - pause.endNanos() >= 0;
    if (pause == null || isDue) {
      long nanos = pause == null ? FIRST_NANOS : Math.min(2 * pause.nanos(), LONGEST_NANOS);
      pause = new Pause(now.nanos() + nanos, nanos);
      pauses.put(node, pause);
    }
    alarm.setWithin(now, pause.endNanos() - now.nanos());
    return isDue;
  }
}
