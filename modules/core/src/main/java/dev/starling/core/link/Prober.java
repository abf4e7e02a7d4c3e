package dev.starling.core.link;

import org.jspecify.annotations.Nullable;

/**
 * Finds out whose queue a link meets: decides when it takes a {@link Probe}, and what that shows.
 */
final class Prober {
  /** Timers are too coarse for a shorter pause. */
  static final long MIN_PAUSE_NANOS = 5_000_000;

  /** A pause lasts so many times the recent wait, and at most the given time. */
  private static final double DRAIN_MARGIN = 1.25;

  private static final long MAX_DRAIN_NANOS = 6_000_000_000L;

  /** A queue of more targets may outlast its pause. */
  private static final int LONG_TARGETS = 3;

  /** A link that is not full pauses for no more targets in such a queue. */
  private static final int PARTIAL_TARGETS = 2;

  /** A link that is alone probes no sooner than this after its last probe. */
  private static final long AGAIN_NANOS = 2_000_000_000;

  /** A probe costs a round trip, so without a long queue, so many lie between two of them. */
  private static final int AGAIN_ROUND_TRIPS = 12;

  /** Beside a lasting delay of others, a link skips the pauses for this long after each probe. */
  private static final long SETTLED_NANOS = 24_000_000_000L;

  /** After so long without a probe, the path may be another one. */
  private static final long OUTDATED_NANOS = 40_000_000_000L;

  /** More than a satellite takes. Such a link began behind its greetings, or behind a download. */
  static final long LONGEST_PATH_NANOS = 700_000_000;

  /** A wait of so many times that of the marks beside it comes from a lost packet or a fade. */
  private static final int OUTLIER = 2;

  /** A queue was ours if a probe finds less than this share of it. */
  private static final double LEFT_OF_OWN_QUEUE = 0.33;

  /**
   * So many of those in a row show that the capacity has fallen. Under jitter, fewer may be luck.
   */
  private static final int PROBES_OF_A_FALL = 3;

  /** A queue of ours that is so long shows at once that the capacity has fallen. */
  private static final long JAM_NANOS = 3_000_000_000L;

  /** What TCP may send again without need, when a queue surprises it. */
  private static final int REPEATED_BYTES = 3_000;

  /**
   * Links that share a radio and take each other's queue for a foreign one would lengthen it in
   * turn. So beside other full links, no longer a delay than this is a reason to compete.
   */
  private static final long SHARED_NANOS = 100_000_000;

  private final Window window;
  private final Capacity capacity;
  private final PathDelay delay;
  private final Jitter jitter;
  private final Flight flight;
  private final ForeignDelay foreign = new ForeignDelay();
  private @Nullable Probe probe;
  private long probedNanos;

  /** Whether no other link of the swarm filled a queue nearby when the last mark was confirmed. */
  private boolean alone;

  /** Whether the last mark has met a longer queue than expected, and when the first such did. */
  private boolean isLong;

  private long longSinceNanos;

  /** Whether nothing got through for a while in that time, so that the rate is not known. */
  private boolean interrupted;

  /** How many probes in a row have drained a queue of ours, and found no other. */
  private int filledProbes;

  Prober(
      long nowNanos,
      Window window,
      Capacity capacity,
      PathDelay delay,
      Jitter jitter,
      Flight flight) {
    this.window = window;
    this.capacity = capacity;
    this.delay = delay;
    this.jitter = jitter;
    this.flight = flight;
    this.probedNanos = nowNanos - OUTDATED_NANOS;
  }

  /** Returns the part of a wait that this link does not cause. */
  long foreignNanos() {
    long probed = foreign.nanos(window.targetNanos(), capacity.nanosFor(REPEATED_BYTES));
    return Math.max(probed, jitterNanos());
  }

  /** Links that take turns on a radio also get their pieces in bunches. */
  private long jitterNanos() {
    return alone ? jitter.nanos() : 0;
  }

  /** Same as {@link #foreignNanos}, but 0 for a route that has only become longer. */
  long varyingNanos() {
    if (!foreign.varies(window.targetNanos())) {
      return jitterNanos();
    }
    return alone ? foreignNanos() : Math.min(foreignNanos(), SHARED_NANOS);
  }

  /** Returns how long the last mark has waited in a queue of ours. */
  long ownNanos() {
    return delay.waitNanos() - foreignNanos();
  }

  /** Returns whether the window should wait for the result of a probe before it shrinks. */
  boolean isInDoubt() {
    return (probe != null && probe.isThorough())
        || (isUnconfirmed() && window.bytes() <= capacity.startBytes());
  }

  boolean holdsBack() {
    return probe != null && probe.holdsBack();
  }

  /** Returns how long the queue of the path needs to drain; 0 if there is none. */
  long drainNanos() {
    long mostNanos = OUTLIER * (window.targetNanos() + (interrupted ? 0 : delay.waitNanos()));
    long nanos = (long) (DRAIN_MARGIN * Math.min(delay.recentWaitNanos(), mostNanos));
    return nanos >= MIN_PAUSE_NANOS ? Math.min(nanos, MAX_DRAIN_NANOS) : 0;
  }

  /**
   * Returns whether a probe would only cost time: the path is empty anyway, or probes keep finding
   * a long delay of others.
   */
  boolean isSettled(long nowNanos) {
    return foreignNanos() < window.targetNanos()
        ? window.isGrowing() && capacity.isWide() && delay.waitNanos() < window.roundTripNanos()
        : window.competes()
            && alone
            && foreign.isSteady()
            && nowNanos - probedNanos < SETTLED_NANOS;
  }

  /** Measures the path after other links have paused for so long. */
  void watch(long nowNanos, long pauseNanos) {
    if (probe == null) {
      begin(Probe.Kind.WATCH, nowNanos + pauseNanos);
    }
  }

  /** Takes part in the pause of all links that cause a queue. */
  void pause(long nowNanos, long pauseNanos, boolean full) {
    if (probe != null) {
      if (!alone && probe.kind() == Probe.Kind.SUDDEN) {
        begin(Probe.Kind.LONG, nowNanos + pauseNanos);
      }
    } else if (!alone || nowNanos - probedNanos >= AGAIN_NANOS) {
      if (delay.recentWaitNanos() <= LONG_TARGETS * window.targetNanos()) {
        begin(Probe.Kind.SHORT, nowNanos + pauseNanos);
      } else if (full) {
        begin(Probe.Kind.LONG, nowNanos + (alone ? 0 : pauseNanos));
      } else {
        long nanos = Math.min(pauseNanos, PARTIAL_TARGETS * window.targetNanos());
        begin(Probe.Kind.PARTIAL, nowNanos + nanos);
      }
    }
  }

  /**
   * Probes out of turn if a queue has stood for longer than a lost packet explains, or if the
   * window may be too small for want of a probe. Only for a link that is alone: otherwise it would
   * take the queue of the others for a foreign one.
   *
   * @param backlog whether more waits than the window allows
   * @param light whether the link carries far less than its capacity
   */
  void beginIfSudden(long nowNanos, Flight.Mark mark, boolean backlog, boolean light) {
    boolean outdated = nowNanos - probedNanos >= OUTDATED_NANOS;
    boolean stands = isLong && mark.sentNanos() - longSinceNanos >= delay.baseNanos() / 2;
    boolean yields =
        backlog
            && nowNanos - probedNanos >= AGAIN_ROUND_TRIPS * delay.baseNanos()
            && ownNanos() > window.targetNanos()
            && !window.isGrowing()
            && !window.competes();
    if (stands
        || (outdated && neverSawEmptyPath())
        || (yields && (outdated || light || isUnconfirmed()))) {
      beginOutOfTurn(nowNanos);
    }
  }

  /** Probes now, unless the link has just done so. Only for a link that is alone. */
  void beginOutOfTurn(long nowNanos) {
    if (probe == null && nowNanos - probedNanos >= AGAIN_NANOS) {
      begin(Probe.Kind.SUDDEN, nowNanos);
    }
  }

  private boolean neverSawEmptyPath() {
    return delay.leastBaseNanos() > LONGEST_PATH_NANOS;
  }

  /** Returns whether the last probe has found a delay that the next has yet to confirm. */
  private boolean isUnconfirmed() {
    return alone && foreign.newestNanos() - foreignNanos() > window.targetNanos() / 2;
  }

  private void begin(Probe.Kind kind, long drainedNanos) {
    probe = new Probe(kind, drainedNanos, flight.last(), delay);
  }

  long untilNextNanos(long nowNanos) {
    return probe == null ? Long.MAX_VALUE : probe.untilNextNanos(nowNanos);
  }

  /** Returns whether the link has to send a mark now. */
  boolean advance(long nowNanos) {
    if (probe == null || !probe.advance(nowNanos, flight.confirmed().number())) {
      return false;
    }
    probe.handleSent(flight.last().number() + 1, flight.confirmed().bytes());
    return true;
  }

  void handleInterruption() {
    interrupted = true;
  }

  /** A mark was confirmed, and the {@link PathDelay} has its times. */
  void handleConfirmed(long nowNanos, Flight.Mark mark, boolean isAlone, boolean wasFull) {
    alone = isAlone;
    if (probe != null && probe.endsWith(mark.number())) {
      finish(probe, mark, wasFull);
      probe = null;
      interrupted = false;
      probedNanos = nowNanos;
    } else if (probe != null) {
      probe.handleEarlierMark(delay.waitNanos());
    }
    foreign.handleMark(delay.waitNanos(), delay.recentWaitNanos());
    longSinceNanos = isLong ? longSinceNanos : nowNanos;
    isLong = ownNanos() >= window.longestQueueNanos();
    interrupted &= isLong || probe != null;
  }

  private void finish(Probe ended, Flight.Mark mark, boolean wasFull) {
    long waitNanos = Math.min(delay.waitNanos(), OUTLIER * ended.leastWaitNanos());
    long nanos = Math.max(0, waitNanos - capacity.nanosFor(ended.aheadBytes(mark)));
    if (ended.kind() != Probe.Kind.PARTIAL || mark.underWayBytes() < Window.MIN_BYTES) {
      foreign.handleProbe(nanos, alone && ended.isThorough() && !interrupted);
    }
    long halfTargetNanos = window.targetNanos() / 2;
    long noneNanos = Math.max(halfTargetNanos, (long) (LEFT_OF_OWN_QUEUE * ended.leastWaitNanos()));
    boolean own =
        !interrupted
            && ended.kind() != Probe.Kind.WATCH
            && Math.max(nanos, foreignNanos()) < noneNanos;
    if (own && ended.isThorough()) {
      window.handleOwnQueue();
    }
    boolean filled = own && ended.waitBeforeNanos() > halfTargetNanos;
    boolean jammed = !interrupted && ended.waitBeforeNanos() > Math.max(JAM_NANOS, 3 * nanos);
    filledProbes = filled ? filledProbes + 1 : 0;
    // On a wide link where nothing waits, jitter is the likelier cause, and the window is no rate.
    boolean fell = filledProbes >= PROBES_OF_A_FALL && (wasFull || !capacity.isWide());
    if (fell || (jammed && !window.competes())) {
      capacity.lowerTo(window.bytesPerSecond());
    }
  }
}
