package dev.starling.core.link;

/**
 * Room beyond the {@link Window} for a stream on busy Wi-Fi. The window takes jitter for a queue of
 * ours until probes say otherwise, which takes many seconds. But jitter delays the receipts, too,
 * and that shows at once.
 *
 * <p>On a half-duplex link, our own queue also delays receipts. So there is room only while pieces
 * arrive in bunches, and round trips are longer than our bytes explain. A flood loses it.
 */
final class JitterRoom {
  /** A link that has had so short a round trip may be Wi-Fi. */
  static final long NEAR_NANOS = 20_000_000;

  /** The window copes with less jitter by itself. */
  private static final long LEAST_JITTER_NANOS = 40_000_000;

  /** After a longer round trip, the rate may have fallen. */
  private static final long MAX_ROUND_TRIP_NANOS = 400_000_000;

  /** More than a packet is a bunch if it arrives faster than a narrow link delivers it. */
  private static final int BUNCH_BYTES = 2_000;

  private static final long BUNCH_NANOS_PER_BYTE = 3_000;

  /** A sign of jitter counts for this long. */
  private static final long SIGN_NANOS = 2_000_000_000;

  /** A proposal counts for one or two such steps. */
  private static final long STEP_NANOS = 500_000_000;

  /** If the rate falls, critical messages wait for all that is under way. */
  private static final int MAX_BYTES = 64_000;

  /** We may add so many times the delay of a receipt. */
  private static final double GAIN = 4;

  /**
   * The room is used only while all unconfirmed marks have left within this share of the mean round
   * trip. So little more is written if the rate falls.
   */
  private static final double SHARE_OF_ROUND_TRIP = 0.75;

  /** Below this capacity, the delay of critical messages matters more than that of the stream. */
  private static final double FAST_BYTES_PER_SECOND = 200_000;

  /** The most seconds of data under way, and the backlog after which a stream is a flood. */
  private record Limits(double seconds, long backlogNanos) {}

  private static final Limits FAST = new Limits(0.3, 6_000_000_000L);
  private static final Limits SLOW = new Limits(0.22, 1_000_000_000);

  private final Flight flight;
  private final PathDelay delay;
  private final Capacity capacity;
  private final Usage usage;

  private boolean jittery;
  private long unexplainedNanos;
  private long bunchedNanos;
  private long bunchBytes;
  private long fittedNanos;
  private long lastWaitNanos;
  private long stepNanos;
  private double stepBytes;
  private double bytes;

  JitterRoom(Flight flight, PathDelay delay, Capacity capacity, Usage usage) {
    this.flight = flight;
    this.delay = delay;
    this.capacity = capacity;
    this.usage = usage;
  }

  /** Returns whether a link may write, although its window is full or paused. */
  boolean permits(long underWayBytes) {
    if (underWayBytes >= bytes) {
      return false;
    }
    Flight.Mark oldest = flight.oldest();
    return oldest == null
        || flight.last().sentNanos() - oldest.sentNanos()
            < SHARE_OF_ROUND_TRIP * delay.smoothedNanos();
  }

  /** Takes each confirmed mark, with the one before it. */
  void handleConfirmed(long nowNanos, Flight.Mark before, Flight.Mark mark, long roundTripNanos) {
    if (roundTripNanos > LEAST_JITTER_NANOS && isUnexplained(mark, roundTripNanos)) {
      unexplainedNanos = nowNanos;
      if (!jittery) {
        jittery = true;
        bunchedNanos = nowNanos - SIGN_NANOS;
        fittedNanos = nowNanos - FAST.backlogNanos();
        stepNanos = nowNanos;
        lastWaitNanos = 0;
      }
    }
    if (!jittery) {
      return;
    }
    noteBunch(nowNanos, before, mark);
    fittedNanos = usage.isBacklogged(nowNanos) ? fittedNanos : nowNanos;
    Limits limits = capacity.bytesPerSecond() < FAST_BYTES_PER_SECOND ? SLOW : FAST;
    if (nowNanos - bunchedNanos < SIGN_NANOS
        && nowNanos - fittedNanos < limits.backlogNanos()
        && roundTripNanos < MAX_ROUND_TRIP_NANOS) {
      long pathNanos = roundTripNanos - delay.waitNanos();
      double seconds = (pathNanos + GAIN * (pathNanos - delay.leastBaseNanos())) / 1e9;
      long tookNanos = Math.max(1, Math.max(roundTripNanos, mark.writingNanos()));
      propose(
          nowNanos, 1e9 * mark.underWayBytes() / tookNanos * Math.min(seconds, limits.seconds()));
    } else {
      close();
    }
  }

  /** Ends the room if the jitter has ended, or no mark has looked for it. */
  void advance(long nowNanos) {
    if (jittery && nowNanos - unexplainedNanos >= SIGN_NANOS) {
      jittery = false;
      close();
    }
  }

  private boolean isUnexplained(Flight.Mark mark, long roundTripNanos) {
    return delay.leastBaseNanos() < NEAR_NANOS
        && roundTripNanos - delay.leastBaseNanos() - capacity.nanosFor(mark.underWayBytes())
            > LEAST_JITTER_NANOS;
  }

  private void noteBunch(long nowNanos, Flight.Mark before, Flight.Mark mark) {
    long pieceBytes = mark.bytes() - before.bytes();
    long gapNanos = mark.sentNanos() - before.sentNanos() + delay.waitNanos() - lastWaitNanos;
    lastWaitNanos = delay.waitNanos();
    bunchBytes = gapNanos < pieceBytes * BUNCH_NANOS_PER_BYTE ? bunchBytes + pieceBytes : 0;
    if (bunchBytes >= BUNCH_BYTES) {
      bunchedNanos = nowNanos;
    }
  }

  private void propose(long nowNanos, double proposal) {
    if (nowNanos - stepNanos >= STEP_NANOS) {
      stepNanos = nowNanos;
      bytes = stepBytes;
      stepBytes = 0;
    }
    stepBytes = Math.max(stepBytes, Math.min(proposal, MAX_BYTES));
    bytes = Math.max(bytes, stepBytes);
  }

  private void close() {
    stepBytes = 0;
    bytes = 0;
  }
}
