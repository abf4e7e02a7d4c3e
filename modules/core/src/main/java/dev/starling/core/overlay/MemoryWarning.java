package dev.starling.core.overlay;

import dev.starling.core.config.OverlayMemory;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import org.jspecify.annotations.Nullable;

/** Shows a problem while the shared state has hardly any memory left. */
public final class MemoryWarning {
  private static final String SUBJECT = "memory";

  /** The problem begins when this share of the limit is used. */
  private static final double HIGH = 0.9;

  /** The problem ends below this share, so that it does not come and go with each write. */
  private static final double LOW = 0.8;

  private static final String WRITERS = "writers";

  /**
   * A version vector must fit into one message. With the default memory, the warning comes at a
   * third of that size or less, and at half of it with the smallest heap.
   */
  private static final int BYTES_PER_WRITER = 1_024;

  private static final int MIN_WRITERS = 20_000;
  private static final int MAX_WRITERS = 250_000;

  private final Problems problems;
  private @Nullable String startsWarning;
  private boolean manyWriters;
  private long checkedBytes = -1;
  private long shownTenths;
  private Level level = Level.ENOUGH;

  private enum Level {
    ENOUGH,
    NEARLY_FULL,
    EXHAUSTED
  }

  public MemoryWarning(Problems problems) {
    this.problems = problems;
  }

  /** Updates all warnings. This runs after each input, and most of them change nothing. */
  public void check(Now now, TacticalOverlay overlay) {
    long usedBytes = overlay.usedBytes();
    if (usedBytes != checkedBytes || overlay.isOutOfMemory() != (level == Level.EXHAUSTED)) {
      checkedBytes = usedBytes;
      update(now, overlay.memory());
    }
    updateStarts(now, overlay.unretiredWarning());
    int writers = overlay.staged().vector().size();
    if (manyWriters || writers > MIN_WRITERS) {
      updateWriters(now, writers, overlay.memory().limits());
    }
  }

  public void update(Now now, StoreMemory memory) {
    Level next = level(memory);
    // The text has tenths of a MiB, so most writes need no new one.
    long tenths = next == Level.ENOUGH ? 0 : Math.round(memory.usedBytes() * 10.0 / (1 << 20));
    if (next == level && tenths == shownTenths) {
      return;
    }
    level = next;
    shownTenths = tenths;
    if (next == Level.ENOUGH) {
      problems.solved(ProblemCause.STATE_MEMORY, SUBJECT);
      return;
    }
    String effect =
        next == Level.EXHAUSTED
            ? "; changes of other nodes do not fit any more, so this node shows old data;"
            : "; the largest collection gets no new keys from 90 % on, and writes that need more than"
                + " the limit are refused;";
    problems.report(
        now.epochMillis(),
        ProblemCause.STATE_MEMORY,
        SUBJECT,
        memory.limits().describe(memory.usedBytes())
            + effect
            + " "
            + ProblemCause.STATE_MEMORY.advice());
  }

  /** Shows a problem while the version vector has this many entries, if they are too many. */
  public void updateWriters(Now now, int writers, OverlayMemory limits) {
    long most =
        Math.min(MAX_WRITERS, Math.max(MIN_WRITERS, limits.limitBytes() / BYTES_PER_WRITER));
    if (manyWriters == (writers > most)) {
      return;
    }
    manyWriters = !manyWriters;
    if (!manyWriters) {
      problems.solved(ProblemCause.STATE_WRITERS, WRITERS);
      return;
    }
    problems.report(
        now.epochMillis(),
        ProblemCause.STATE_WRITERS,
        WRITERS,
        "more than "
            + most
            + " node names have written shared data, and each stays in its history; writes"
            + " become slower, and nodes cannot join once the history exceeds one message; "
            + ProblemCause.STATE_WRITERS.advice()
            + ". Each restart counts as a name, too, until it is retired");
  }

  /** Shows a problem while there is a warning about old incarnations. */
  public void updateStarts(Now now, @Nullable String warning) {
    if (warning != null && !warning.equals(startsWarning)) {
      problems.report(now.epochMillis(), ProblemCause.UNRETIRED_STARTS, WRITERS, warning);
    } else if (warning == null && startsWarning != null) {
      problems.solved(ProblemCause.UNRETIRED_STARTS, WRITERS);
    }
    startsWarning = warning;
  }

  private Level level(StoreMemory memory) {
    if (memory.exhausted()) {
      return Level.EXHAUSTED;
    }
    double share = level == Level.ENOUGH ? HIGH : LOW;
    return memory.usedBytes() >= share * memory.limits().limitBytes()
        ? Level.NEARLY_FULL
        : Level.ENOUGH;
  }
}
