package dev.starling.testkit.world;

/**
 * How many packets TCP may have under way: CUBIC (RFC 9438) with the slow start of Linux, which
 * ends when the round trip grows.
 */
final class CongestionWindow {
  private static final double INITIAL = 10;
  private static final double MOST = 3_000;
  private static final double KEPT_AFTER_LOSS = 0.7;
  private static final double GROWTH = 0.4;
  private static final double RENO_GROWTH = 3 * (1 - KEPT_AFTER_LOSS) / (1 + KEPT_AFTER_LOSS);
  private static final double LEAST_TO_END_SLOW_START = 16;
  private static final int SAMPLES_TO_END_SLOW_START = 8;

  private double packets = INITIAL;
  private double threshold = MOST;
  private double beforeLoss;
  private double renoPackets;
  private double plateauSeconds;
  private long epochNanos = -1;
  private long leastRoundTripNanos = Long.MAX_VALUE;
  private int slowSamples;

  int packets() {
    return (int) packets;
  }

  void measured(long roundTripNanos) {
    leastRoundTripNanos = Math.min(leastRoundTripNanos, roundTripNanos);
    long toleratedNanos = Math.min(Math.max(leastRoundTripNanos / 8, 4_000_000), 16_000_000);
    boolean slow = roundTripNanos > leastRoundTripNanos + toleratedNanos;
    slowSamples = slow && packets >= LEAST_TO_END_SLOW_START ? slowSamples + 1 : 0;
    if (slowSamples >= SAMPLES_TO_END_SLOW_START) {
      threshold = Math.min(threshold, packets);
    }
  }

  /** Grows for acknowledged packets, if {@code used} packets under way have filled it. */
  void acknowledged(long nowNanos, int count, int used) {
    if (packets < threshold) {
      packets += packets < 2 * used ? count : 0;
      return;
    }
    if (used < packets()) {
      return;
    }
    if (epochNanos < 0) {
      epochNanos = nowNanos;
      renoPackets = packets;
      beforeLoss = Math.max(beforeLoss, packets);
      plateauSeconds = StrictMath.cbrt((beforeLoss - packets) / GROWTH);
    }
    double seconds = (nowNanos - epochNanos + leastRoundTripNanos) / 1e9 - plateauSeconds;
    renoPackets += count * RENO_GROWTH / packets;
    double target = Math.max(renoPackets, beforeLoss + GROWTH * seconds * seconds * seconds);
    double step = Math.min(Math.max((target - packets) / packets, 0), 0.5);
    packets = Math.min(MOST, packets + count * step);
  }

  /** Shrinks after a loss; to one packet if only a timeout has shown it. */
  void lost(boolean timedOut) {
    beforeLoss = packets < beforeLoss ? packets * (1 + KEPT_AFTER_LOSS) / 2 : packets;
    threshold = Math.max(2, Math.floor(packets * KEPT_AFTER_LOSS));
    packets = timedOut ? 1 : threshold;
    epochNanos = -1;
  }

  /** Halves for each timeout that has passed without traffic, down to the initial size. */
  void idled(long timeouts) {
    if (timeouts > 0 && packets > INITIAL) {
      threshold = Math.max(threshold, 0.75 * packets);
      packets = Math.max(INITIAL, packets / (1L << Math.min(timeouts, 16)));
      epochNanos = -1;
    }
  }
}
