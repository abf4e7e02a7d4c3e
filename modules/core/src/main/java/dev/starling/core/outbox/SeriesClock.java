package dev.starling.core.outbox;

import static dev.starling.core.time.SwarmTime.agree;
import static dev.starling.core.time.SwarmTime.isDate;

import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.core.port.Now;
import dev.starling.core.time.SwarmTime;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The age of a series, in which its lifetimes are measured. It follows {@link Now#elapsedNanos},
 * and only rises. Dates tell for how long the node was off, by comparison with the last stored
 * mark.
 */
final class SeriesClock {
  private static final long MARK_INTERVAL_MILLIS = 600_000;

  /** A clock that stands still while off counts less, from the last mark to the next start. */
  private static final long KEPT_RUNNING_MILLIS = 3 * MARK_INTERVAL_MILLIS;

  /** A clock that tells of a longer stop has more likely started with a random date. */
  private static final long LONGEST_STOP_MILLIS = Duration.ofDays(180).toMillis();

  private static final long NO_DATE = 0;

  /** What is known of the time off. Until it is settled, the age is only a lower bound. */
  private enum Phase {
    /** The wall clock has gone backwards, or has lost its date. */
    HELD,
    /** The wall clock may have stood still. */
    ASSUMED,
    /** The wall clock has counted a stop. */
    COUNTED,
    SETTLED
  }

  private final long series;
  private final Dates dates;
  private final long startNanos;
  private Phase phase = Phase.SETTLED;
  private long startAgeMillis;

  /** Time off that the wall clock tells, but that expires nothing before the first contact. */
  private long unprovenMillis;

  /** What the wall clock would have shown at {@link #startNanos}, had it been set as it is now. */
  private long startClockMillis;

  /** The swarm's date at the age 0, from which missing time is found. */
  private long originMillis;

  private boolean originConfirmed;

  /** Whether the wall clock was set since a stop that is not settled. */
  private boolean corrected;

  /** By how much the wall clock was set in this process. */
  private long steppedMillis;

  private boolean awaitsClocks;
  private boolean inDoubt;
  private boolean doubtTold;
  private ClockMark marked;

  private SeriesClock(Now now, Dates dates, ClockMark mark) {
    this.series = mark.series();
    this.dates = dates;
    this.startNanos = now.elapsedNanos();
    this.startAgeMillis = mark.ageMillis();
    this.startClockMillis = dates.clockMillis(now);
    this.originMillis = mark.originMillis();
    this.originConfirmed = mark.confirmed();
    this.corrected = mark.corrected();
    this.inDoubt = mark.inDoubt();
    this.marked = mark;
  }

  static SeriesClock begin(Now now, Dates dates, long series) {
    SeriesClock clock = new SeriesClock(now, dates, new ClockMark(series, 0, 0));
    clock.follow(now);
    return clock;
  }

  /** Continues from the last mark of an earlier process. */
  static SeriesClock resume(Now now, Dates dates, ClockMark mark) {
    SeriesClock clock = new SeriesClock(now, dates, mark);
    clock.assumeTimeOff(mark);
    return clock;
  }

  private void assumeTimeOff(ClockMark mark) {
    long offMillis = startClockMillis - mark.clockMillis();
    phase = Phase.ASSUMED;
    if (!isDate(mark.clockMillis())) {
      inDoubt = true;
      offMillis = isDate(startClockMillis) ? 0 : offMillis;
    } else if (offMillis < 0) {
      phase = Phase.HELD;
      if (originMillis == NO_DATE && !isDate(startClockMillis)) {
        // This machine saves no time, so the date of the mark came from a clock that was set.
        originMillis = clockOrigin(mark);
      }
    } else if (offMillis > LONGEST_STOP_MILLIS) {
      unprovenMillis = offMillis;
    } else if (offMillis > KEPT_RUNNING_MILLIS) {
      phase = Phase.COUNTED;
      originMillis = originConfirmed || corrected ? originMillis : NO_DATE;
      // A clock that was behind the swarm may have been corrected before this start.
      long lagMillis = originMillis - clockOrigin(mark);
      unprovenMillis = lagMillis > 0 && lagMillis <= offMillis ? lagMillis : 0;
    }
    startAgeMillis += Math.max(0, offMillis - unprovenMillis);
  }

  private static long clockOrigin(ClockMark mark) {
    return mark.clockMillis() - mark.ageMillis();
  }

  boolean isHeld() {
    return phase == Phase.HELD;
  }

  boolean mustWait() {
    return isHeld() || (awaitsClocks && !isSettled());
  }

  boolean isSettled() {
    return phase == Phase.SETTLED;
  }

  /** Returns true once, when messages can leave although they may be older than they seem. */
  boolean takeDoubt() {
    boolean tells = inDoubt && !doubtTold && !isHeld() && dates.hasContact();
    doubtTold |= tells;
    return tells;
  }

  long ageMillis(Now now) {
    return startAgeMillis + runningMillis(now);
  }

  private long runningMillis(Now now) {
    return (now.elapsedNanos() - startNanos) / 1_000_000;
  }

  /** Learns from the present dates. Returns whether a new mark should be stored. */
  boolean follow(Now now) {
    long stepMillis = dates.clockMillis(now) - runningMillis(now) - startClockMillis;
    boolean wasSet = Math.abs(stepMillis) >= SwarmTime.STEP_MILLIS;
    startClockMillis += wasSet ? stepMillis : 0;
    steppedMillis += wasSet ? stepMillis : 0;
    corrected |= !isSettled() && !agree(stepMillis, 0);
    awaitsClocks = phase == Phase.ASSUMED && dates.awaitsMoreClocks(now);
    OptionalLong confirmed = dates.confirmedMillis(now);
    if (!isSettled() && confirmed.isPresent()) {
      settle(now, confirmed.getAsLong());
    } else if (isHeld()) {
      release(now, wasSet ? dates.clockMillis(now) : dates.othersMillis(now).orElse(NO_DATE));
    } else if (!isSettled() && dates.hasContact() && !awaitsClocks) {
      goByOwnClock(now);
    }
    if (confirmed.isPresent()) {
      originMillis = confirmed.getAsLong() - ageMillis(now);
      originConfirmed = true;
    } else if (isSettled() && !originConfirmed) {
      originMillis = dates.isOwnClockCurrent(now) ? now.epochMillis() - ageMillis(now) : NO_DATE;
    }
    ClockMark mark = mark(now);
    boolean isDue =
        mark.ageMillis() - marked.ageMillis() >= MARK_INTERVAL_MILLIS
            || clockOrigin(mark) != clockOrigin(marked)
            || !agree(originMillis, marked.originMillis())
            || originConfirmed != marked.confirmed()
            || corrected != marked.corrected()
            || inDoubt != marked.inDoubt();
    marked = isDue ? mark : marked;
    return isDue;
  }

  private void settle(Now now, long dateMillis) {
    boolean agrees = agree(dateMillis, now.epochMillis());
    boolean wasRight = agrees && !corrected && !isHeld();
    // Only a majority with ordinary nodes overrules a clock that has kept running.
    boolean disputed = phase == Phase.COUNTED && !agrees && dates.isDisputable(now);
    long countedMillis = ageMillis(now) + unprovenMillis;
    boolean fits = agree(dateMillis - originMillis, countedMillis);
    if (disputed || (fits && !isHeld() && !corrected)) {
      startAgeMillis += unprovenMillis;
      inDoubt |= !fits;
    } else if (wasRight && (unprovenMillis == 0 || originMillis == NO_DATE)) {
      startAgeMillis += unprovenMillis;
    } else {
      inDoubt |= !ageTo(now, dateMillis);
    }
    phase = Phase.SETTLED;
    unprovenMillis = 0;
    corrected = false;
  }

  /** This node's clock is of no use, so even a date that is not confirmed is better. */
  private void release(Now now, long dateMillis) {
    if (isDate(dateMillis) && (originMillis == NO_DATE || ageTo(now, dateMillis))) {
      inDoubt |= originMillis == NO_DATE;
      phase = Phase.ASSUMED;
      corrected = true;
    }
  }

  /** Messages leave without a confirmed time. One that comes later still counts for the rest. */
  private void goByOwnClock(Now now) {
    startAgeMillis += unprovenMillis;
    unprovenMillis = 0;
    if (corrected && dates.isOwnClockTheOnlyOne(now)) {
      // A clock that has counted the stop, and was then set back, proves no longer stop.
      inDoubt |=
          (phase == Phase.COUNTED && steppedMillis < 0)
              ? !agree(now.epochMillis() - originMillis, ageMillis(now))
              : !ageTo(now, now.epochMillis());
    }
    inDoubt |= phase == Phase.ASSUMED && dates.isReceiverLater(now);
  }

  /** Adds the time that is missing at a date. Returns false if that date tells no age. */
  private boolean ageTo(Now now, long dateMillis) {
    long missingMillis = dateMillis - originMillis - ageMillis(now);
    if (originMillis == NO_DATE || (missingMillis < 0 && !agree(missingMillis, 0))) {
      return false;
    }
    startAgeMillis += Math.max(0, missingMillis);
    return true;
  }

  ClockMark mark(Now now) {
    long ageMillis = ageMillis(now);
    long clockMillis =
        isHeld()
            ? clockOrigin(marked) + ageMillis
            : startClockMillis + runningMillis(now) - unprovenMillis;
    return new ClockMark(
        series, ageMillis, clockMillis, originMillis, originConfirmed, corrected, inDoubt);
  }
}
