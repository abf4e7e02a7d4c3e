package dev.starling.core.link;

import java.util.Arrays;

/**
 * Measures roughly what a link can carry, because the ten packets with which TCP starts would block
 * a narrow radio for seconds. Two marks leave just far enough apart to get a packet each, and a
 * narrow link moves them further apart.
 */
final class PacketPair {
  /** The packet of a mark or a receipt, with all headers. */
  private static final double PACKET_BYTES = 130;

  private static final long GAP_NANOS = 1_000_000;

  /** A timer that is later than this spoils a pair. */
  private static final long MAX_GAP_NANOS = 4_000_000;

  private static final int MAX_ATTEMPTS = 12;

  /** Before each pair, so that it meets neither the greetings nor the same jitter. */
  private static final long MIN_WAIT_NANOS = 900_000_000;

  /** So short a round trip proves a wide link by itself. */
  static final long LOCAL_NANOS = 8_000_000;

  /** A round trip that has risen by this time and factor may be that of a narrower network. */
  private static final long RISE_NANOS = 15_000_000;

  private static final double RISE = 1.05;

  /** Where pings are rare, the measurements that jitter causes would be much of the traffic. */
  private static final double RISE_IF_PACED = 2;

  private static final int FADING_PINGS = 100;

  /** Jitter makes the link measure again no more often than this. */
  private static final long AGAIN_NANOS = 10_000_000_000L;

  private enum Phase {
    WAITING,
    FIRST_SENT,
    BOTH_SENT,
    DONE
  }

  private final double[] rates = new double[3];
  private double rise = RISE;
  private int pairs;
  private int attempts;
  private Phase phase = Phase.WAITING;
  private long dueNanos;
  private long secondMark;

  /**
   * About the longest recent round trip of the link that was measured; 0 if it is not known yet.
   */
  private long usualNanos;

  private long lastArrivalNanos;

  PacketPair(long nowNanos) {
    this.dueNanos = nowNanos + MIN_WAIT_NANOS;
  }

  /**
   * Returns whether one of the two marks has to be sent now.
   *
   * @param quiet whether no mark is under way, and nothing waits
   */
  boolean advance(long nowNanos, boolean quiet, long nextMark) {
    if (phase == Phase.WAITING && quiet && nowNanos - dueNanos >= 0) {
      phase = ++attempts > MAX_ATTEMPTS ? Phase.DONE : Phase.FIRST_SENT;
      dueNanos = nowNanos + GAP_NANOS;
      return phase == Phase.FIRST_SENT;
    }
    if (untilNextNanos(nowNanos) <= 0) {
      phase = nowNanos - dueNanos + GAP_NANOS < MAX_GAP_NANOS ? Phase.BOTH_SENT : Phase.WAITING;
      dueNanos = nowNanos + MIN_WAIT_NANOS;
      secondMark = nextMark;
      return phase == Phase.BOTH_SENT;
    }
    return false;
  }

  /** Takes the round trip of an idle link. A wide one is measured again if that has risen. */
  void handleRoundTrip(long nowNanos, long nanos, boolean wide) {
    if (!isDone() || usualNanos == 0 || nanos <= rise * usualNanos + RISE_NANOS) {
      usualNanos = Math.max(nanos, isDone() ? usualNanos - usualNanos / FADING_PINGS : 0);
    } else if (wide && nowNanos - dueNanos >= AGAIN_NANOS) {
      beginAgain();
    }
  }

  void setPaced(boolean paced) {
    rise = paced ? RISE_IF_PACED : RISE;
  }

  void beginAgain() {
    if (isDone()) {
      phase = Phase.WAITING;
      Arrays.fill(rates, 0);
      pairs = 0;
      attempts = 0;
    }
  }

  /** Returns false once late timers have spoiled two pairs, since they will spoil the next, too. */
  boolean isWorthAPause() {
    return !isDone() && attempts - pairs < 2;
  }

  boolean isDone() {
    return phase == Phase.DONE;
  }

  long untilNextNanos(long nowNanos) {
    return phase == Phase.FIRST_SENT ? dueNanos - nowNanos : Long.MAX_VALUE;
  }

  /**
   * Takes each confirmed mark.
   *
   * @return the bytes per second of the link if a measurement ends; otherwise 0
   */
  double handleConfirmed(long number, long arrivalNanos, long roundTripNanos) {
    long gapNanos = arrivalNanos - lastArrivalNanos;
    lastArrivalNanos = arrivalNanos;
    if (phase != Phase.DONE && roundTripNanos <= LOCAL_NANOS) {
      phase = Phase.DONE;
      return rate(roundTripNanos / 2);
    }
    if (phase != Phase.BOTH_SENT || number < secondMark) {
      return 0;
    }
    rates[pairs++] = rate(gapNanos - GAP_NANOS);
    dueNanos += roundTripNanos;
    // Jitter can spoil a pair either way, so a third one decides if two disagree.
    boolean agree = 2 * Math.min(rates[0], rates[1]) > Math.max(rates[0], rates[1]);
    phase = agree || pairs == rates.length ? Phase.DONE : Phase.WAITING;
    return phase == Phase.DONE ? Arrays.stream(rates).sorted().toArray()[1] : 0;
  }

  private static double rate(long nanosOfAPacket) {
    return 1e9 * PACKET_BYTES / Math.max(nanosOfAPacket, GAP_NANOS);
  }
}
