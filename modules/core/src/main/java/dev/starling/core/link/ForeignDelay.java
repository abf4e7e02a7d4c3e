package dev.starling.core.link;

/**
 * The delay that this link does not cause: jitter, the queues of other programs, or a route that
 * has become longer. It follows from the last three probes, of which one may have met a lost
 * packet.
 */
final class ForeignDelay {
  /** One mark is believed up to so many times what another one confirms. */
  private static final double TRUST = 1.5;

  /** A single probe counts if it shows a delay of so many targets. */
  private static final double TARGETS_OF_A_RISE = 1.5;

  /** Probes that differ by less than so many targets have found a longer route, and no queue. */
  private static final double TARGETS_OF_NOISE = 0.33;

  /** The delay has ended if a probe waits for less than this share of it. */
  private static final double SHARE_OF_AN_END = 0.08;

  private static final double SHARE_IF_STEADY = 0.33;

  private long newestNanos;
  private long middleNanos;
  private long oldestNanos;
  private long leastSinceNanos;
  private boolean isNewestCertain;

  /**
   * Takes the wait of a mark that had nothing of ours ahead.
   *
   * @param certain false if only the length of a pause says so. Then it does not count alone
   */
  void handleProbe(long waitNanos, boolean certain) {
    isNewestCertain = certain;
    boolean ended = waitNanos < SHARE_OF_AN_END * medianNanos();
    oldestNanos = ended ? waitNanos : middleNanos;
    middleNanos = newestNanos;
    newestNanos = waitNanos;
    leastSinceNanos = waitNanos;
  }

  /**
   * Takes the wait of any mark.
   *
   * @param recentNanos about the longest of the last waits, which the foreign delay is a part of
   */
  void handleMark(long waitNanos, long recentNanos) {
    long mostNanos = (long) (TRUST * recentNanos);
    leastSinceNanos = Math.min(leastSinceNanos, waitNanos);
    newestNanos = Math.min(newestNanos, mostNanos);
    middleNanos = Math.min(middleNanos, mostNanos);
    oldestNanos = Math.min(oldestNanos, mostNanos);
  }

  /**
   * Returns the delay.
   *
   * @param doubtNanos by how much packets that TCP repeats may have delayed a single probe
   */
  long nanos(long targetNanos, long doubtNanos) {
    boolean risen = isNewestCertain && newestNanos - doubtNanos > TARGETS_OF_A_RISE * targetNanos;
    long confirmedNanos =
        Math.max(
            medianNanos(), risen ? Math.min(newestNanos, (long) (TRUST * leastSinceNanos)) : 0);
    long mostNanos = Math.max(newestNanos, Math.max(middleNanos, oldestNanos));
    return varies(targetNanos)
        ? Math.min(mostNanos, (long) (TRUST * confirmedNanos))
        : confirmedNanos;
  }

  /** Returns whether the delay is that of jitter or of a queue, and not that of a longer route. */
  boolean varies(long targetNanos) {
    long spreadNanos = Math.max(newestNanos, middleNanos) - Math.min(leastSinceNanos, middleNanos);
    return spreadNanos > TARGETS_OF_NOISE * targetNanos;
  }

  long newestNanos() {
    return newestNanos;
  }

  /** Returns whether two probes have found the delay, and no mark since was much faster. */
  boolean isSteady() {
    return Math.min(leastSinceNanos, middleNanos)
        > SHARE_IF_STEADY * Math.max(newestNanos, medianNanos());
  }

  private long medianNanos() {
    long higher = Math.max(newestNanos, middleNanos);
    return Math.max(Math.min(newestNanos, middleNanos), Math.min(higher, oldestNanos));
  }
}
