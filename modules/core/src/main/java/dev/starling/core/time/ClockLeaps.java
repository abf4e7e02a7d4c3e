package dev.starling.core.time;

import java.util.HashMap;
import java.util.Map;

/**
 * Adds up the time that has passed on other nodes and not on this one, as while its virtual machine
 * was paused. A clock that is set forward looks the same. One that is always ahead adds nothing.
 */
final class ClockLeaps {
  /** Smaller gains are drift, or a message that was faster. */
  private static final long NOISE_MILLIS = 100;

  /**
   * What a clock has shown.
   *
   * @param highest its reading less this node's elapsed time. A delay only makes that lower
   * @param missed the sum as this clock shows it, so that one pause does not count for each peer
   */
  private record Reading(long highest, long missed) {}

  private final Map<String, Reading> readings = new HashMap<>();
  private long missedMillis;

  /** A node has told its time, which is given less this node's elapsed time. */
  void add(String node, long millis) {
    Reading last = readings.get(node);
    long gain = last == null ? 0 : millis - last.highest();
    if (last != null && gain > NOISE_MILLIS) {
      readings.put(node, new Reading(millis, last.missed() + gain));
      missedMillis = Math.max(missedMillis, last.missed() + gain);
    } else {
      // Only many low readings show that a clock was set back.
      readings.put(node, new Reading(gain < 0 ? millis - gain + gain / 8 : millis, missedMillis));
    }
  }

  void remove(String node) {
    readings.remove(node);
  }

  long missedMillis() {
    return missedMillis;
  }
}
