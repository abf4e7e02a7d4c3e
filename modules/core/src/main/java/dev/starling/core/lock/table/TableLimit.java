package dev.starling.core.lock.table;

import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.topology.Mandate;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides how many locks the table takes, and reports when that is not enough. */
public final class TableLimit {
  /** The table is reported from the first share of its room, until it is below the second. */
  private static final int CROWDED_PERCENT = 80;

  private static final int ROOMY_PERCENT = 70;

  private final LockTable table;
  private final LockProblems problems;

  private boolean crowded;
  private @Nullable String reported;

  public TableLimit(LockTable table, LockProblems problems) {
    this.table = table;
    this.problems = problems;
  }

  public boolean fits(Mandate mandate, LockEntry lock) {
    return table.lockBytes() + lock.bytes() <= bytes(mandate);
  }

  public int usedPercent(Mandate mandate) {
    return (int) Math.min(100, 100L * table.lockBytes() / bytes(mandate));
  }

  /** Without voters, every member has a copy, or a lease store does. */
  private int bytes(Mandate mandate) {
    return mandate.hasVoters() ? LockChanges.LARGE_LOCK_BYTES : LockChanges.SMALL_LOCK_BYTES;
  }

  /** Called after each input. */
  public void report(Now now, Mandate mandate, boolean commands) {
    crowded = commands && usedPercent(mandate) >= (crowded ? ROOMY_PERCENT : CROWDED_PERCENT);
    String problem = crowded ? whyCrowded(mandate) : null;
    if (!Objects.equals(problem, reported)) {
      reported = problem;
      problems.reportLimit(now, problem);
    }
  }

  private String whyCrowded(Mandate mandate) {
    String text =
        "the table of locks is nearly full, and then refuses new locks; "
            + ProblemCause.LOCK_TABLE_NEARLY_FULL.advice();
    if (!mandate.hasVoters()) {
      return text + ". With voters (Quorum.majorityOf, --voters), it has 40 times the room";
    }
    return text;
  }
}
