package dev.starling.core.link;

/**
 * Separates the delay of the path itself from the time that bytes wait in its queues. A mark's
 * <i>queue</i> is its delay above the lowest recent one, and describes the link to users. Its
 * <i>wait</i> is that above the lowest one ever, and so includes the queue of a lasting download.
 *
 * <p>A one-way delay contains the unknown difference of two clocks, which cancels out. Unlike the
 * round trip, it does not contain the queue of the opposite direction.
 */
final class PathDelay {
  /** Fewer marks may all have met a queue, on a link that sends hardly any. */
  private static final int SAMPLES_OF_A_RISE = 4;

  private final Lowest roundTripNanos = new Lowest();
  private final Lowest thereMillis = new Lowest();
  private final Lowest backMillis = new Lowest();
  private long queueNanos;
  private long recentWaitNanos;
  private long smoothedNanos;
  private long certainNanos;
  private int risenSamples;

  private long leastBaseNanos = Long.MAX_VALUE;
  private long leastThereMillis = Long.MAX_VALUE;
  private long waitNanos;

  /** The lowest sample of the last two periods that had any; 0 before the first. */
  private static final class Lowest {
    private long period = -1;
    private long current;
    private long before;

    void add(long inPeriod, long sample) {
      if (inPeriod != period) {
        before = period < 0 ? sample : current;
        current = sample;
        period = inPeriod;
      }
      current = Math.min(current, sample);
    }

    long get() {
      return Math.min(current, before);
    }
  }

  /**
   * Takes the times of a mark of this node, in a {@linkplain DrainPauses#period period}.
   *
   * @param busyNanos a delay up to this is no queue, and a smaller window would not shorten it
   */
  void sample(long period, long roundTrip, long there, long back, long busyNanos) {
    boolean isFirst = !isMeasured();
    sampleReturn(period, back);
    roundTripNanos.add(period, roundTrip);
    thereMillis.add(period, there);
    // The round trip bounds the error of clocks that drift, and of a peer that lies.
    double oneWayNanos = (there - thereMillis.get()) * 1e6;
    queueNanos = (long) Math.min(oneWayNanos, (double) roundTrip - baseNanos());
    leastBaseNanos = Math.min(leastBaseNanos, baseNanos());
    leastThereMillis = Math.min(leastThereMillis, there);
    double lastingNanos =
        Math.min(
            (thereMillis.get() - leastThereMillis) * 1e6, (double) baseNanos() - leastBaseNanos);
    waitNanos = Math.max(0, queueNanos + (long) lastingNanos - busyNanos);
    queueNanos = Math.max(0, queueNanos - busyNanos);
    recentWaitNanos = Math.max(waitNanos, recentWaitNanos - (recentWaitNanos - waitNanos) / 4);
    smoothedNanos = smoothedNanos == 0 ? roundTrip : (3 * smoothedNanos + roundTrip) / 4;
    long riseNanos = baseNanos() - certainNanos;
    risenSamples = riseNanos > Math.max(0, smoothedNanos - baseNanos()) ? risenSamples + 1 : 0;
    if (isFirst || riseNanos < 0 || risenSamples >= SAMPLES_OF_A_RISE) {
      certainNanos = baseNanos();
    }
  }

  /** Takes the one-way delay of something that the peer has sent. */
  void sampleReturn(long period, long back) {
    backMillis.add(period, back);
  }

  boolean isMeasured() {
    return roundTripNanos.period >= 0;
  }

  /** Returns the round trip without queues, even if both directions were never empty at once. */
  long baseNanos() {
    return (long)
        Math.max(
            0,
            Math.min((double) roundTripNanos.get(), (thereMillis.get() + backMillis.get()) * 1e6));
  }

  /**
   * Same as {@link #baseNanos}, without a rise that the queues could explain: no mark may have
   * found them quite empty.
   */
  long certainNanos() {
    return certainNanos;
  }

  /** Returns the lowest {@link #baseNanos} since the connection began; 0 before its first mark. */
  long leastBaseNanos() {
    return isMeasured() ? leastBaseNanos : 0;
  }

  /** The last marks are too old to say anything about the next. */
  void forgetWaits() {
    recentWaitNanos = 0;
  }

  /** Returns how much longer the last mark took to the peer than the fastest one. */
  long waitNanos() {
    return waitNanos;
  }

  /** Returns how long the last mark has waited on its way to the peer. */
  long queueNanos() {
    return queueNanos;
  }

  /** Returns about the longest time that the last marks have waited. */
  long recentWaitNanos() {
    return recentWaitNanos;
  }

  /** Returns the mean of the last round trips, with their queues. */
  long smoothedNanos() {
    return smoothedNanos;
  }

  /** Returns how far the clock of the peer is ahead. */
  long peerClockAheadMillis() {
    return (thereMillis.get() - backMillis.get()) / 2;
  }
}
