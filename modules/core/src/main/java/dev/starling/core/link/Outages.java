package dev.starling.core.link;

/**
 * Finds out for how long an outage has held up what the peer has sent.
 *
 * <p>The <i>delay</i> of a mark, a receipt or a dated message is its arrival on our clock minus its
 * departure on that of the peer. The difference of the clocks is unknown, so only changes count. A
 * queue or a drifting clock changes the delay in small steps, which the usual delay follows. An
 * outage makes it jump. All times are milliseconds.
 */
final class Outages {
  /** Covers a few lost packets, and a short pause of either process. */
  private static final long GRACE_MILLIS = 2_000;

  /** Two clocks drift apart by less than a millisecond in this time. */
  private static final long DRIFT_MILLIS = 5_000;

  /** A delay is usual once so many round trips in a row have met it. One may meet a second fade. */
  private static final int CHECKS_OF_A_RISE = 2;

  private final Capacity capacity;
  private long pathMillis;
  private long usualMillis = Long.MAX_VALUE / 2;
  private long usualAtMillis;
  private long lastSentMillis;
  private boolean late;

  /** While things arrive late, a mark that leaves from this time on checks the path. */
  private long checkFromMillis;

  private int checks;

  // The last outage, on the clock of the peer.
  private long firstHeldMillis;
  private long lastHeldMillis = -1;
  private long endMillis;

  Outages(Capacity capacity) {
    this.capacity = capacity;
  }

  /** Takes a typical round trip. Its queue counts twice, since a repeated packet waits again. */
  void handlePings(long pingNanos, long leastNanos) {
    pathMillis = Math.max(0, 2 * pingNanos - leastNanos) / 1_000_000;
  }

  /** Something has arrived. The end of a large message has left after the marks within it. */
  void handleArrival(long nowMillis, long sentMillis) {
    lastSentMillis = Math.max(lastSentMillis, sentMillis);
    long delayMillis = nowMillis - lastSentMillis;
    long riseMillis = delayMillis - usualMillis;
    if (riseMillis <= GRACE_MILLIS
        || riseMillis <= toleratedMillis() + (nowMillis - usualAtMillis) / DRIFT_MILLIS) {
      usualMillis = delayMillis;
      usualAtMillis = nowMillis;
      late = false;
      return;
    }
    if (!late) {
      late = true;
      checks = 0;
      checkFromMillis = nowMillis;
      firstHeldMillis = lastSentMillis;
    }
    lastHeldMillis = lastSentMillis;
    endMillis = nowMillis - usualMillis;
  }

  /** Same as {@link #handleArrival} for the receipt of a mark. */
  void handleReceipt(long nowMillis, long sentMillis, long roundTripMillis) {
    if (late && nowMillis - roundTripMillis >= checkFromMillis) {
      checkFromMillis = nowMillis;
      // A delay beyond the round trip comes from a clock that has stood still.
      long doubtMillis = ++checks < CHECKS_OF_A_RISE ? roundTripMillis : 0;
      usualMillis = Math.max(usualMillis, nowMillis - sentMillis - doubtMillis);
    }
    handleArrival(nowMillis, sentMillis);
  }

  /** Returns whether a mark should find out if the delay has become the usual one. */
  boolean needsCheck(long lastMarkMillis) {
    return late && lastMarkMillis < checkFromMillis;
  }

  /** Returns how long a message was held up beyond what is tolerated; usually 0. */
  long lateMillis(long sentMillis) {
    return sentMillis > lastHeldMillis
        ? 0
        : Math.max(0, endMillis - Math.max(sentMillis, firstHeldMillis) - toleratedMillis());
  }

  private long toleratedMillis() {
    return GRACE_MILLIS + pathMillis + capacity.nanosFor(Pacer.PACKET_BYTES) / 1_000_000;
  }
}
