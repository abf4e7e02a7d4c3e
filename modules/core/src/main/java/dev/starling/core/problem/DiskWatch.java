package dev.starling.core.problem;

import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * Notices a disk that neither fails nor answers, as a network volume does when it hangs. The thread
 * that writes cannot tell that, since it is the one that waits.
 */
public final class DiskWatch {
  private static final long PATIENCE_NANOS = 10_000_000_000L;
  private static final long LONG_WAIT_NANOS = PATIENCE_NANOS / 2;

  /**
   * A disk still counts as slow for so long after a long wait. Otherwise one that is always slow
   * would look sound at the begin of each sync, and a commander would rely on it.
   */
  private static final long SLOW_NANOS = 30_000_000_000L;

  private enum Phase {
    IDLE,
    WAITING,

    /**
     * An answer is overdue. One that comes late does not end this while more work waits. Otherwise
     * a disk that answers once a minute would never have a problem for long enough to fire an
     * alert.
     */
    SILENT
  }

  private Phase phase = Phase.IDLE;
  private long answers;
  private long askedNanos;

  /** After each wait, the disk is in doubt for as long again, but for no more than the patience. */
  private long doubtNanos;

  private long answeredNanos;
  private @Nullable Long slowUntilNanos;

  /**
   * Follows the disk.
   *
   * @param isBusy whether it owes an answer
   * @param answered how many it has given
   */
  public void update(Now now, boolean isBusy, long answered) {
    boolean isLate = phase != Phase.IDLE && now.nanos() - askedNanos >= PATIENCE_NANOS;
    if (phase != Phase.IDLE && answered != answers) {
      doubtNanos = Math.max(doubtNanos(now), Math.min(now.nanos() - askedNanos, PATIENCE_NANOS));
      answeredNanos = now.nanos();
      if (now.nanos() - askedNanos >= LONG_WAIT_NANOS) {
        slowUntilNanos = now.nanos() + SLOW_NANOS;
      }
    }
    if (!isBusy) {
      phase = Phase.IDLE;
    } else if (phase == Phase.IDLE || answered != answers) {
      phase = phase == Phase.SILENT && isLate ? Phase.SILENT : Phase.WAITING;
      askedNanos = now.nanos();
    } else if (phase == Phase.WAITING && isLate) {
      phase = Phase.SILENT;
    }
    answers = answered;
  }

  public boolean isBusy() {
    return phase != Phase.IDLE;
  }

  public boolean isSilent() {
    return phase == Phase.SILENT;
  }

  /** Returns whether the disk is silent, is halfway there, or has lately been. */
  public boolean isWaitingLong(Now now) {
    return isSilent()
        || (isBusy() && now.nanos() - askedNanos >= LONG_WAIT_NANOS)
        || (slowUntilNanos != null && slowUntilNanos - now.nanos() > 0);
  }

  /** Returns for how long disks that have stalled together with this one may still be stalled. */
  public long doubtNanos(Now now) {
    return doubtNanos == 0 ? 0 : Math.max(0, answeredNanos + doubtNanos - now.nanos());
  }

  /** Returns when {@link #update} will find the disk silent, unless it answers before. */
  public long untilSilentNanos(Now now) {
    return phase == Phase.WAITING ? askedNanos + PATIENCE_NANOS - now.nanos() : Long.MAX_VALUE;
  }
}
