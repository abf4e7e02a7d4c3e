package dev.starling.core.lock.table;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import org.jspecify.annotations.Nullable;

/** The problems of locks and shards. A null text says that the problem is solved. */
public final class LockProblems {

  private final Problems problems;

  public LockProblems(Problems problems) {
    this.problems = problems;
  }

  /** Reports why this node gets no shards of a group. */
  public void reportShards(Now now, String group, @Nullable String text) {
    problems.show(now.epochMillis(), ProblemCause.SHARDS, group, text);
  }

  /** Reports why a grant or a release waits for shared data. */
  public void reportData(Now now, @Nullable String text) {
    problems.show(now.epochMillis(), ProblemCause.GRANT_WAITS_FOR_DATA, "grants", text);
  }

  /** Reports why this commander does not run its jobs. */
  public void reportRefusedJobs(Now now, @Nullable String text) {
    problems.show(now.epochMillis(), ProblemCause.JOBS_NEED_QUORUM, "jobs", text);
  }

  /** Reports that the table is near its limit. */
  void reportLimit(Now now, @Nullable String text) {
    problems.show(now.epochMillis(), ProblemCause.LOCK_TABLE_NEARLY_FULL, "locks", text);
  }

  /** Warns that a lease has ended before the writes of its holder were safe. */
  public void reportUnsafe(Now now, String what) {
    String text =
        "the writes under "
            + what
            + " may not count: its lease, or an outer one, ended before they were safe. "
            + ProblemCause.WRITES_NOT_HANDED_OVER.advice();
    problems.occurred(now, ProblemCause.WRITES_NOT_HANDED_OVER, what, 1, text);
  }

  /** Warns of a lost lock. All share one subject, since a node can lose thousands at once. */
  public void reportLostLock(Now now, String what, String why) {
    reportLost(now, "locks", what, why);
  }

  public void reportLostShards(Now now, String group) {
    reportLost(
        now,
        "shards",
        "its shards of \"" + group + "\"",
        "they were not renewed in time. Check whether this node was paused, and its link to the commander");
  }

  private void reportLost(Now now, String subject, String what, String why) {
    problems.occurred(
        now,
        ProblemCause.LEASE_LOST,
        subject,
        1,
        "this node has lost " + what + ", and perhaps others: " + why);
  }
}
