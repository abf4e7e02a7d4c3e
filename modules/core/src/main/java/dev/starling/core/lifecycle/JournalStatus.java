package dev.starling.core.lifecycle;

import dev.starling.core.api.Problem;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import dev.starling.core.session.OwnIncarnation;
import dev.starling.core.session.SessionManager;

/** Handles the results of the journal, and shows its failures as a problem. */
public final class JournalStatus {
  /** Subject of problems with the journal. */
  private static final String DATA_DIRECTORY = "data directory";

  private final Durability durability;
  private final OwnIncarnation incarnation;
  private final SessionManager sessions;
  private final Problems problems;

  public JournalStatus(
      Durability durability,
      OwnIncarnation incarnation,
      SessionManager sessions,
      Problems problems) {
    this.durability = durability;
    this.incarnation = incarnation;
    this.sessions = sessions;
    this.problems = problems;
  }

  /** The journal has stored all entries up to that number. */
  public void handleStored(Now now, long upTo) {
    durability.handleStored(now, upTo);
    if (!durability.isFailing()) {
      problems.solved(Problem.Kind.DISK, DATA_DIRECTORY);
    }
  }

  /**
   * The journal has failed. Local writes are refused until it has stored the complete state again,
   * which is retried regularly. Everything else continues.
   *
   * @param why the cause, shown to callers whose writes are refused
   */
  public void handleFailed(Now now, String why) {
    problems.report(
        now.epochMillis(),
        Problem.Kind.DISK,
        DATA_DIRECTORY,
        why + "; local writes are refused until the disk takes them again");
    if (durability.handleFailed(now, why) && !sessions.hasLeft()) {
      incarnation.replace(now);
    }
  }

  /**
   * Replaces the entries of the journal by the complete state, because they have become too many.
   */
  public void handleCheckpointDue() {
    durability.storeEverything();
  }

  /** Returns whether local writes are refused because the journal has failed. */
  public boolean isFailing() {
    return durability.isFailing();
  }

  /** Returns whether the journal has failed, or has not answered for too long. */
  public boolean isRefusing(Now now) {
    return durability.refusal(now) != null;
  }

  /** Returns how often the journal has failed. */
  public long failures() {
    return durability.failures();
  }
}
