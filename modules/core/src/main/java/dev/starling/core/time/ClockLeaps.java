package dev.starling.core.time;

import java.util.HashMap;
import java.util.Map;

/**
 * Adds up the time that has passed on other nodes and not on this one, as while its virtual machine
 * was paused. A clock that is set forward leaps, too. So a leap counts only if its node has not
 * heard this one meanwhile.
 */
final class ClockLeaps {
  /** The messages that have waited through a pause arrive within this time. */
  private static final long BURST_MILLIS = 2_000;

  /** The readings of one clock, less this node's elapsed time. A delay only makes them lower. */
  private static final class Readings {
    long highest;

    /** When the last burst began, and the highest reading and the sum before it. */
    long burstMillis = -BURST_MILLIS;

    long highestBefore;
    long missedBefore;

    Readings(long first) {
      highest = first;
    }
  }

  private final Map<String, Readings> byNode = new HashMap<>();
  private long missedMillis;

  /** A node has told its time. */
  void add(String node, long elapsedMillis, long epochMillis) {
    long reading = epochMillis - elapsedMillis;
    Readings clock = byNode.computeIfAbsent(node, _ -> new Readings(reading));
    if (elapsedMillis - clock.burstMillis >= BURST_MILLIS) {
      clock.burstMillis = elapsedMillis;
      clock.highestBefore = clock.highest;
      clock.missedBefore = missedMillis;
    }
    // Only many low readings show that a clock was set back.
    clock.highest = Math.max(reading, clock.highest + (reading - clock.highest) / 8);
  }

  /** The node that has just told its time has not heard this one for a while. */
  void handleUnheard(String node) {
    Readings clock = byNode.get(node);
    if (clock != null) {
      missedMillis =
          Math.max(missedMillis, clock.missedBefore + clock.highest - clock.highestBefore);
    }
  }

  void remove(String node) {
    byNode.remove(node);
  }

  long missedMillis() {
    return missedMillis;
  }
}
