package dev.starling.core.comms;

import dev.starling.core.api.Priority;

/** A number of waiting messages or bytes, by priority. */
final class Tally {
  private long critical;
  private long high;
  private long normal;
  private long all;

  void add(Priority priority, long amount) {
    critical += priority == Priority.CRITICAL ? amount : 0;
    high += priority == Priority.HIGH ? amount : 0;
    normal += priority == Priority.NORMAL ? amount : 0;
    all += amount;
  }

  /** Returns the sum for a priority and the more important ones. */
  long downTo(Priority lowest) {
    return switch (lowest) {
      case CRITICAL -> critical;
      case HIGH -> critical + high;
      case NORMAL -> critical + high + normal;
      case LOW -> all;
    };
  }
}
