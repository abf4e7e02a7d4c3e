package dev.starling.core.lifecycle;

import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.problem.DiskWatch;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.session.OwnIncarnation;
import dev.starling.core.session.SessionManager;

/** Handles the results of the journal, and shows its failures and its silence as a problem. */
public final class JournalStatus implements Protocol {
  /** Subject of problems with the journal. */
  private static final String DATA_DIRECTORY = "data directory";

  private static final String SILENT =
      "the disk has not finished a sync for 10 s; local writes wait or are refused"
          + " until it answers. "
          + ProblemCause.DISK.advice();

  private final Durability durability;
  private final OwnIncarnation incarnation;
  private final SessionManager sessions;
  private final Problems problems;
  private final DiskWatch watch;
  private long syncs;
  private long syncNanos;
  private long followedNanos;

  public JournalStatus(
      Durability durability,
      DiskWatch watch,
      OwnIncarnation incarnation,
      SessionManager sessions,
      Problems problems) {
    this.durability = durability;
    this.watch = watch;
    this.incarnation = incarnation;
    this.sessions = sessions;
    this.problems = problems;
  }

  /** The journal has stored all entries up to that number. */
  public void handleStored(Now now, long upTo) {
    syncs++;
    durability.handleStored(now, upTo);
    follow(now);
    if (!durability.isFailing() && !watch.isSilent()) {
      problems.solved(ProblemCause.DISK, DATA_DIRECTORY);
    }
  }

  /** Any input may have begun a sync. */
  @Override
  public void settle(Now now) {
    boolean wasSilent = watch.isSilent();
    follow(now);
    if (watch.isSilent() && !wasSilent && !durability.isFailing()) {
      problems.report(now.epochMillis(), ProblemCause.DISK, DATA_DIRECTORY, SILENT);
    }
  }

  private void follow(Now now) {
    syncNanos += watch.isBusy() ? now.nanos() - followedNanos : 0;
    followedNanos = now.nanos();
    watch.update(now, durability.isSyncing(), syncs);
  }

  @Override
  public long untilNextNanos(Now now) {
    return watch.untilSilentNanos(now);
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
        ProblemCause.DISK,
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

  /** Returns how many syncs the journal has finished. */
  public long syncs() {
    return syncs;
  }

  /** Returns for how long it has been syncing, including a sync that has not ended. */
  public long syncMillis() {
    return syncNanos / 1_000_000;
  }

  /** Returns how often the journal has failed. */
  public long failures() {
    return durability.failures();
  }
}
