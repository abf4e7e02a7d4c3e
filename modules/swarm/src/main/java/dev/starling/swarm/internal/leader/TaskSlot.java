package dev.starling.swarm.internal.leader;

import dev.starling.core.api.Token;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.CommanderTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs one task in each term of one duty, and again after a failure. Thread-safe. */
public final class TaskSlot {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** How long a task may continue after the end of its term before the log reports it. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final CommanderTasks tasks;
  private final String what;
  private final boolean waitsForEver;
  private final CommanderTask task;
  private final ToLongFunction<Token> leftNanos;
  private @Nullable CommanderRun run;
  private @Nullable Token lastToken;
  private boolean ending;
  private boolean reported;
  private long endedNanos;
  private long pauseNanos;

  /**
   * Creates a slot in which nothing runs.
   *
   * @param what names the task in the log
   * @param waitsForEver whether a run that does not end keeps the next one from starting
   * @param leftNanos returns how long the term with a token still lasts, or 0
   */
  public TaskSlot(
      CommanderTasks tasks,
      String what,
      boolean waitsForEver,
      CommanderTask task,
      ToLongFunction<Token> leftNanos) {
    this.tasks = tasks;
    this.what = what;
    this.waitsForEver = waitsForEver;
    this.task = task;
    this.leftNanos = leftNanos;
  }

  /**
   * Starts or ends the task.
   *
   * @param token of the present term; null if there is none
   */
  public synchronized void update(long nowNanos, @Nullable Token token) {
    CommanderRun current = run;
    if (current != null) {
      if (!ending && (current.mustEnd() || !current.token().equals(token))) {
        end(current, nowNanos);
      }
      if (ending && (current.isOver() || isGivenUp(current, nowNanos, token))) {
        run = null;
      }
    }
    if (run == null && token != null && !tasks.hasEnded()) {
      start(nowNanos, token);
    }
  }

  /** Reports a run that does not end, and returns whether the next one may start beside it. */
  private boolean isGivenUp(CommanderRun current, long nowNanos, @Nullable Token token) {
    boolean inTheWay = !waitsForEver && token != null && !token.equals(current.token());
    if (!reported && nowNanos - endedNanos >= (inTheWay ? MIN_PAUSE_NANOS : PATIENCE_NANOS)) {
      reported = true;
      reportStuck(current, nowNanos);
    }
    return reported && !waitsForEver;
  }

  private void start(long nowNanos, Token token) {
    if (!token.equals(lastToken)) {
      lastToken = token;
      pauseNanos = 0;
    } else if (nowNanos - endedNanos < pauseNanos) {
      return;
    }
    CommanderRun next =
        new CommanderRun(
            task, token, () -> leftNanos.applyAsLong(token), tasks.closing, tasks::changed);
    ending = false;
    reported = false;
    run = next;
    try {
      tasks.threads.execute(next);
    } catch (Throwable t) {
      run = null; // The operating system or a container may allow no further thread now.
      throw t;
    }
  }

  private void end(CommanderRun current, long nowNanos) {
    ending = true;
    endedNanos = nowNanos;
    Throwable failure = current.failure();
    if (failure != null) {
      pauseNanos = Math.min(Math.max(2 * pauseNanos, MIN_PAUSE_NANOS), MAX_PAUSE_NANOS);
      long seconds = TimeUnit.NANOSECONDS.toSeconds(pauseNanos);
      tasks.failures.record(what + " failed; it starts again in " + seconds + " s", failure);
    }
    current.end();
  }

  private void reportStuck(CommanderRun current, long nowNanos) {
    Thread thread = current.thread();
    LOG.log(
        Level.WARNING,
        what
            + " has not ended "
            + TimeUnit.NANOSECONDS.toSeconds(nowNanos - endedNanos)
            + " s after its term"
            + (waitsForEver ? ", and cannot start again before" : "")
            + ". It must return when it is interrupted. It is still at\n  "
            + (thread == null
                ? "the close method of a resource"
                : Arrays.stream(thread.getStackTrace())
                    .map(StackTraceElement::toString)
                    .collect(Collectors.joining("\n  "))));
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
