package dev.starling.core.monitor;

import dev.starling.core.config.HealthConfig;
import dev.starling.core.port.Now;
import dev.starling.core.port.SlownessView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.function.Predicate;

/**
 * Measures whether this node keeps its timers. A node that lacks processor time cannot tell late
 * answers from lost ones, and each retry takes more of what it lacks. The protocols therefore ask
 * here how long to wait, and whether to leave work to other nodes.
 *
 * <p>Source: the local health of Lifeguard (Dadgar et al. 2018). Not thread-safe.
 */
public final class Punctuality implements SlownessView {

  private static final String SUBJECT = "event loop";

  private static final String TEXT =
      "the timers of this node keep running %s ms late or more, so it may lose its"
          + " leases, and leaves new work to nodes that are on time; "
          + ProblemCause.TIMERS_LATE.advice();

  /** Shorter delays are normal on any shared machine, whatever the settings are. */
  private static final long MIN_LATE_NANOS = 250_000_000;

  /** A connection with its greeting takes about this many turns of the event loop. */
  private static final int TURNS = 10;

  /** A message is written, flushed and read in turns of their own. */
  private static final int TURNS_OF_A_MESSAGE = 3;

  private final Problems problems;
  private final Predicate<String> saysItIsSlow;
  private final long intervalNanos;

  /** A timer is late if it runs this much after its time. */
  private final long lateNanos;

  /** A series of late timers is a problem once it is this long. It ends after twice this time. */
  private final long lastingNanos;

  private final WakeTime wake;

  /** The smoothed delay in the current series of late timers; 0 if there is no series. */
  private long lagNanos;

  private long firstLateNanos;
  private long lastLateNanos;

  /** The longest recent delay of a timer, and when it ended. */
  private long pauseNanos;

  private long resumedNanos;

  /** Creates the measure of a node that starts. */
  public Punctuality(HealthConfig health, Problems problems, Predicate<String> saysItIsSlow) {
    this.saysItIsSlow = saysItIsSlow;
    this.problems = problems;
    this.intervalNanos = health.pingInterval().toNanos();
    this.lateNanos = Math.max(MIN_LATE_NANOS, health.suspectAfter().toNanos() / 10);
    this.lastingNanos = 10 * lateNanos;
    this.wake = new WakeTime(lateNanos);
  }

  @Override
  public boolean isLagging() {
    return lagNanos > 0;
  }

  @Override
  public boolean isSlow() {
    return isLagging() && lastLateNanos != firstLateNanos;
  }

  @Override
  public long pauseNanos(Now now) {
    return pauseNanos > 0 && now.nanos() - resumedNanos < Math.min(pauseNanos, lastingNanos)
        ? pauseNanos
        : 0;
  }

  @Override
  public long patienceNanos() {
    return TURNS * turnNanos(false);
  }

  @Override
  public long patienceNanos(String node) {
    return TURNS * turnNanos(saysItIsSlow.test(node));
  }

  @Override
  public long busyNanos(String node) {
    return TURNS_OF_A_MESSAGE * turnNanos(saysItIsSlow.test(node));
  }

  private long turnNanos(boolean isPeerSlow) {
    return isSlow() ? lagNanos : isPeerSlow ? lateNanos : 0;
  }

  /**
   * Notes when the next timer should run.
   *
   * @param untilNanos how long the protocols can sleep
   * @return how long the node can sleep
   */
  public long expectTimer(Now now, long untilNanos) {
    if (wake.untilDueNanos(now) < 0) {
      return Math.min(untilNanos, 0); // The old time stays, so that the delay can be measured.
    }
    long sleepNanos = isLagging() ? Math.min(untilNanos, untilEndNanos(now)) : untilNanos;
    wake.expect(now, sleepNanos);
    return sleepNanos;
  }

  /** An input begins. After a delay, other inputs can run before the timer that is overdue. */
  public void handleInput(Now now) {
    long delayNanos = wake.takeDelayNanos(now);
    if (delayNanos > pauseNanos(now)) {
      pauseNanos = delayNanos;
      resumedNanos = now.nanos();
    }
    if (delayNanos > 0) {
      handleLate(now, Math.min(delayNanos, lastingNanos));
    }
  }

  /** A node that keeps its timers only by letting messages wait is just as short of time. */
  public void handleInputWaited(Now now, long nanos) {
    // A pause of the process in that time has been counted, and must not count as a second one.
    long beganNanos = now.nanos() - nanos;
    long lateByNanos =
        isLagging() && lastLateNanos - beganNanos > 0 ? now.nanos() - lastLateNanos : nanos;
    if (lateByNanos >= lateNanos) {
      handleLate(now, Math.min(lateByNanos, lastingNanos));
    }
  }

  /** The current input runs the timers. */
  public void handleTimer(Now now) {
    if (isLagging() && untilEndNanos(now) <= 0) {
      lagNanos = 0;
      problems.solved(ProblemCause.TIMERS_LATE, SUBJECT);
    }
    // Provisional, so that a delay within this turn of the loop counts, too.
    wake.expect(now, intervalNanos);
  }

  private void handleLate(Now now, long delayNanos) {
    firstLateNanos = isLagging() ? firstLateNanos : now.nanos();
    lastLateNanos = now.nanos();
    lagNanos = isLagging() ? (lagNanos + delayNanos) / 2 : delayNanos;
    if (lastLateNanos - firstLateNanos >= lastingNanos) {
      problems.report(
          now.epochMillis(),
          ProblemCause.TIMERS_LATE,
          SUBJECT,
          TEXT.formatted(lateNanos / 1_000_000));
    }
  }

  private long untilEndNanos(Now now) {
    return lastLateNanos + 2 * lastingNanos - now.nanos();
  }
}
