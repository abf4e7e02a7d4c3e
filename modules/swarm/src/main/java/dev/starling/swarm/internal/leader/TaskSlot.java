package dev.starling.swarm.internal.leader;

import dev.starling.core.api.Token;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.StaleTokenException;
import dev.starling.swarm.internal.guard.Guard;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs one task in each term of one duty, and again after a failure. Thread-safe.
 *
 * <p>Only a failure starts the task again with the same token. A task that has seen its term end
 * needs a new one, even if the lease was renewed at the last moment: see {@link #takeUnusable}.
 */
public final class TaskSlot {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** How long a task may continue after the end of its term before it counts as stuck. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The same if the next term of a shard waits for it. */
  private static final long IN_THE_WAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long the end of a term waits for the calls that were made in it. */
  private static final long CALLS_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A run that lasts this long shows that the task works. */
  private static final long WORKS_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final int MAX_CAUSES = 10;

  private final CommanderTasks tasks;
  private final String subject;
  private final String what;
  private final boolean ofCommander;
  private final CommanderTask task;
  private final ToLongFunction<Token> leftNanos;
  private final Failures failures = new Failures();
  private @Nullable CommanderRun run;

  /** The last run that has not ended in time, until it does. */
  private @Nullable CommanderRun stuck;

  /** The token of the last run that has ended, and whether the task may start with it again. */
  private @Nullable Token lastToken;

  private boolean repeatable;

  /** Whether a fence has caused the last failure. */
  private boolean fenced;

  /** The last token that {@link #takeUnusable} has returned. */
  private @Nullable Token declined;

  private boolean ending;
  private long startedNanos;
  private long endedNanos;

  /**
   * Creates a slot in which nothing runs.
   *
   * @param subject of its problems
   * @param what names the task in the log and in problems
   * @param ofCommander whether a run that does not end keeps the next one from starting, and a new
   *     term ends the pause after a failure. Neither holds for a shard
   * @param leftNanos returns how long the term with a token still lasts, or 0
   */
  public TaskSlot(
      CommanderTasks tasks,
      String subject,
      String what,
      boolean ofCommander,
      CommanderTask task,
      ToLongFunction<Token> leftNanos) {
    this.tasks = tasks;
    this.subject = subject;
    this.what = what;
    this.ofCommander = ofCommander;
    this.task = task;
    this.leftNanos = leftNanos;
  }

  /**
   * Starts or ends the task.
   *
   * @param token of the present term; null if there is none
   * @param guard for the writes in that term; null if it carries no data
   */
  public synchronized void update(long nowNanos, @Nullable Token token, @Nullable Guard guard) {
    CommanderRun current = run;
    if (current != null) {
      if (!ending && (current.mustEnd() || !current.token().equals(token))) {
        end(current, nowNanos);
      }
      if (ending
          && (current.isOver()
              ? !awaitsCalls(current, nowNanos, token)
              : isGivenUp(current, nowNanos, token))) {
        run = null;
      }
    }
    if (stuck != null && stuck.isOver()) {
      stuck = null;
    }
    if (run == null && token != null && !tasks.hasEnded() && mayStart(nowNanos, token)) {
      start(nowNanos, token, guard);
    }
  }

  /** The handover waits for the calls of a run. Once a new term has begun, they cannot count. */
  private boolean awaitsCalls(CommanderRun over, long nowNanos, @Nullable Token token) {
    return (token == null || token.equals(over.token()))
        && !tasks.hasEnded()
        && nowNanos - endedNanos < CALLS_NANOS
        && over.hasOpenCalls();
  }

  /** Reports a run that does not end, and returns whether the next one may start beside it. */
  private boolean isGivenUp(CommanderRun current, long nowNanos, @Nullable Token token) {
    boolean inTheWay = !ofCommander && token != null && !token.equals(current.token());
    if (nowNanos - endedNanos < (inTheWay ? IN_THE_WAY_NANOS : PATIENCE_NANOS)) {
      return false;
    }
    if (!current.equals(stuck)) {
      stuck = current;
      logStuck(current, nowNanos);
    }
    return !ofCommander;
  }

  private boolean mayStart(long nowNanos, Token token) {
    boolean pausing = failures.isPausing(nowNanos);
    return token.equals(lastToken) ? repeatable && !pausing : ofCommander || !pausing;
  }

  private void start(long nowNanos, Token token, @Nullable Guard guard) {
    CommanderRun next =
        new CommanderRun(
            this::runTask,
            token,
            guard,
            () -> leftNanos.applyAsLong(token),
            tasks.closing,
            tasks::changed);
    ending = false;
    startedNanos = nowNanos;
    run = next;
    try {
      tasks.threads.execute(next);
    } catch (Throwable t) {
      run = null; // The operating system or a container may allow no further thread now.
      throw t;
    }
  }

  private void runTask(CommanderTerm term) throws Exception {
    try {
      task.run(term);
    } catch (Throwable failure) {
      StaleTokenException stale = staleCause(failure);
      if (stale != null) {
        tasks.inputs.accept(
            (core, now) -> core.topology().handleTokenRefused(now, stale.highest()));
      }
      throw failure;
    }
  }

  private static @Nullable StaleTokenException staleCause(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (cause instanceof StaleTokenException stale) {
        return stale;
      }
      cause = cause.getCause();
    }
    return null;
  }

  private void end(CommanderRun current, long nowNanos) {
    Throwable failure = current.failure();
    if (failure != null) {
      fenced = staleCause(failure) != null;
      long seconds = TimeUnit.NANOSECONDS.toSeconds(failures.add(nowNanos, failure));
      tasks.failures.logFailure(what + " failed; it starts again in " + seconds + " s", failure);
    } else if (works(nowNanos)) {
      failures.clear();
    }
    ending = true;
    endedNanos = nowNanos;
    lastToken = current.token();
    // A shard keeps its token when the commander takes a higher one, so it must ask for another.
    repeatable = failure != null && (ofCommander || !fenced);
    current.end();
  }

  private void logStuck(CommanderRun current, long nowNanos) {
    Thread thread = current.thread();
    LOG.log(
        Level.WARNING,
        what
            + " has not ended "
            + TimeUnit.NANOSECONDS.toSeconds(nowNanos - endedNanos)
            + " s after its term"
            + (ofCommander ? ", and cannot start again before" : "")
            + ". It must return when it is interrupted. It is still at\n  "
            + (thread == null
                ? "the close method of a resource"
                : Arrays.stream(thread.getStackTrace())
                    .map(StackTraceElement::toString)
                    .collect(Collectors.joining("\n  "))));
  }

  /**
   * Returns true, once, if the task will not start with the present token. The caller must then end
   * that term.
   *
   * @param failedToo whether a term in which the task has failed should end, too
   */
  public synchronized boolean takeUnusable(long nowNanos, Token token, boolean failedToo) {
    boolean idle = token.equals(lastToken) && (run == null || ending);
    if (!idle || token.equals(declined)) {
      return false;
    }
    // After a refusal by a fence, the pause gives the commander time to win a higher term.
    if (failedToo || (!repeatable && !failures.isPausing(nowNanos))) {
      declined = token;
      repeatable = false;
    }
    return token.equals(declined);
  }

  /** Returns whether the present run has lasted for long enough to show that the task works. */
  public synchronized boolean works(long nowNanos) {
    return run != null && !ending && nowNanos - startedNanos >= WORKS_NANOS;
  }

  /** Returns whether the task keeps failing, and other nodes should try for a while. */
  public synchronized boolean rests(long nowNanos) {
    return failures.isResting(nowNanos) && !works(nowNanos);
  }

  /** Returns whether nothing runs, and nothing is remembered about earlier runs. */
  public synchronized boolean isBlank(long nowNanos) {
    return run == null && stuck == null && !failures.areRecent(nowNanos);
  }

  /** Returns whether the mere passing of time can change what this slot does or reports. */
  synchronized boolean isTimed(long nowNanos) {
    return (run != null && ending) || failures.areRecent(nowNanos);
  }

  private boolean isFailing(long nowNanos) {
    return failures.areMany(nowNanos) && !works(nowNanos);
  }

  /**
   * Returns whether another node should command. A refusal by a fence is no reason: the resource
   * may belong to a later commander in another partition, and a new term would take it away.
   */
  synchronized boolean cannotRun(long nowNanos) {
    return stuck != null || (isFailing(nowNanos) && !fenced);
  }

  synchronized void addProblems(long nowNanos, Map<TaskReports.Key, String> problems) {
    if (isFailing(nowNanos)) {
      problems.putIfAbsent(
          new TaskReports.Key(ProblemCause.TASK_FAILING, subject),
          what + " keeps failing on this node, last with " + failures.last());
    }
    if (stuck != null) {
      problems.putIfAbsent(
          new TaskReports.Key(ProblemCause.TASK_STUCK, subject),
          what
              + " has not returned after the end of its term"
              + (ofCommander ? ", and cannot run on this node before it does" : "")
              + "; "
              + ProblemCause.TASK_STUCK.advice());
    }
  }

  /** Returns whether nothing runs, and no resource is open. */
  public synchronized boolean isEmpty() {
    return run == null;
  }

  /** Returns whether the task runs on another thread than this one. */
  public synchronized boolean runsElsewhere() {
    CommanderRun current = run;
    return current != null && !current.isOver() && !neverReturns(current.thread());
  }

  /** This thread makes the node leave. If the task waits for that, it counts as returned. */
  public synchronized void excuseIfLeaving() {
    if (run != null && neverReturns(run.thread())) {
      run.excuse();
    }
  }

  /** A task that closes the node or calls {@code System.exit} waits for the handover itself. */
  private static boolean neverReturns(@Nullable Thread thread) {
    return Thread.currentThread().equals(thread)
        || (thread != null
            && Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown")));
  }
}
