package dev.starling.core.outbox;

import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.core.port.Now;

/**
 * The age of a series, in which its lifetimes are measured. It follows the monotonic clock. The
 * wall clock only tells for how long the node was off, by comparison with the last stored mark.
 */
final class SeriesClock {
  private static final long MARK_INTERVAL_MILLIS = 600_000;

  /** A wall clock that has moved this far against the monotonic one was set. */
  private static final long STEP_MILLIS = 1_000;

  /** Clocks that are this close confirm each other. */
  private static final long AGREEMENT_MILLIS = 60_000;

  /** What is known of the time off. Until it is known, the age is only a lower bound. */
  private enum Phase {
    /** The wall clock has gone backwards, or is not set. */
    HELD,
    /** The peers know no better, so messages may leave. A later date still counts. */
    ASSUMED,
    KNOWN
  }

  private final long series;
  private final long startNanos;

  private Phase phase;

  private long startAgeMillis;

  /** The date of the age 0. */
  private long originMillis;

  /** What the wall clock would have shown at {@link #startNanos}, had it been set as it is now. */
  private long startClockMillis;

  private long markedAgeMillis;

  private SeriesClock(Now now, long clockMillis, ClockMark mark, boolean known) {
    this.series = mark.series();
    this.startNanos = now.nanos();
    this.startClockMillis = clockMillis;
    this.originMillis = mark.clockMillis() - mark.ageMillis();
    this.startAgeMillis = Math.max(mark.ageMillis(), clockMillis - originMillis);
    this.markedAgeMillis = mark.ageMillis();
    this.phase = known ? Phase.KNOWN : Phase.HELD;
  }

  static SeriesClock begin(Now now, long clockMillis, long series) {
    return new SeriesClock(now, clockMillis, new ClockMark(series, 0, clockMillis), true);
  }

  /** Continues from the last mark of an earlier process. */
  static SeriesClock resume(Now now, long clockMillis, ClockMark mark) {
    boolean hasRun = clockMillis >= mark.clockMillis() && WallClock.isSet(clockMillis);
    return new SeriesClock(now, clockMillis, mark, hasRun);
  }

  boolean isHeld() {
    return phase == Phase.HELD;
  }

  long ageMillis(Now now) {
    return startAgeMillis + runningMillis(now);
  }

  private long runningMillis(Now now) {
    return (now.nanos() - startNanos) / 1_000_000;
  }

  /**
   * Peers can also confirm that the time off cannot be found out: they agree with a clock before
   * the mark, or have no date, like the mark and this node.
   */
  void handlePeerTime(Now now, long peerMillis) {
    learnTime(now, peerMillis);
    boolean confirms =
        WallClock.isSet(peerMillis)
            ? Math.abs(peerMillis - now.epochMillis()) <= AGREEMENT_MILLIS
            : !WallClock.isSet(originMillis + startAgeMillis);
    if (phase == Phase.HELD && confirms) {
      phase = Phase.ASSUMED;
    }
  }

  /** A date is of use unless it lies before the mark, too. */
  private void learnTime(Now now, long clockMillis) {
    if (phase != Phase.KNOWN
        && WallClock.isSet(clockMillis)
        && clockMillis - originMillis >= startAgeMillis) {
      startAgeMillis += Math.max(0, clockMillis - originMillis - ageMillis(now));
      phase = Phase.KNOWN;
    }
  }

  /** Notices if the wall clock was set. Returns whether a new mark should be stored. */
  boolean follow(Now now, long clockMillis) {
    boolean wasSet = Math.abs(clockMillis - runningMillis(now) - startClockMillis) >= STEP_MILLIS;
    if (wasSet) {
      startClockMillis = clockMillis - runningMillis(now);
      learnTime(now, clockMillis);
      if (phase == Phase.KNOWN) {
        originMillis = clockMillis - ageMillis(now);
      }
    }
    boolean isDue = wasSet || ageMillis(now) - markedAgeMillis >= MARK_INTERVAL_MILLIS;
    markedAgeMillis = isDue ? ageMillis(now) : markedAgeMillis;
    return isDue;
  }

  ClockMark mark(Now now) {
    return new ClockMark(series, ageMillis(now), originMillis + ageMillis(now));
  }
}
