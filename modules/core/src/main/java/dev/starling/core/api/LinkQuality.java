package dev.starling.core.api;

/**
 * The quality of a link, best first. Ping loss of 5 % makes it one class worse than its round-trip
 * time, loss of 20 % two classes.
 */
public enum LinkQuality {
  /** The round-trip time is below 10 ms. */
  EXCELLENT(10),
  /** Below 50 ms. */
  GOOD(50),
  /** Below 200 ms. */
  DEGRADED(200),
  /** Below 1 s. */
  POOR(1_000),
  /** 1 s or more, or no connection that carries anything. */
  DISCONNECTED(Long.MAX_VALUE);

  private static final double LOSS_FOR_ONE_CLASS = 0.05;
  private static final double LOSS_FOR_TWO_CLASSES = 0.2;

  private final long belowMillis;

  LinkQuality(long belowMillis) {
    this.belowMillis = belowMillis;
  }

  /**
   * Returns the quality for the given measurements.
   *
   * @param rttNanos a typical round-trip time, in nanoseconds
   * @param loss share of lost pings, 0 to 1
   */
  public static LinkQuality of(long rttNanos, double loss) {
    int place = 0;
    while (rttNanos / 1_000_000 >= values()[place].belowMillis) {
      place++;
    }
    place += loss >= LOSS_FOR_TWO_CLASSES ? 2 : loss >= LOSS_FOR_ONE_CLASS ? 1 : 0;
    return values()[Math.min(place, values().length - 1)];
  }

  /** Returns whether messages of that priority are sent over a link of this quality. */
  public boolean carries(Priority priority) {
    return switch (priority) {
      case CRITICAL, HIGH -> true;
      case NORMAL -> compareTo(POOR) < 0;
      case LOW -> compareTo(DEGRADED) < 0;
    };
  }
}
