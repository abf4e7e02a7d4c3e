package dev.starling.swarm.internal.leader;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Token;
import dev.starling.core.api.TopologySnapshot;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.FailureLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Starts and ends the tasks of {@link dev.starling.swarm.Topology#whileCommander}. Compares them
 * with the topology whenever {@link #update} is called. Thread-safe.
 */
public final class CommanderTasks {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** How long a task may continue after the end of its term before the log reports it. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Supplier<TopologySnapshot> topology;
  private final LongSupplier nanoClock;
  private final Executor threads;
  private final Executor closing;
  private final Runnable changed;
  private final FailureLog failures;
  private final List<Registration> registrations = new CopyOnWriteArrayList<>();
  private volatile boolean ended;

  /**
   * Creates an empty set of tasks.
   *
   * @param nanoClock the clock of the core
   * @param threads starts a thread for each task
   * @param closing runs the code that closes resources of tasks
   * @param changed arranges that {@link #update} is called soon; never called by {@code update}
   */
  public CommanderTasks(
      Supplier<TopologySnapshot> topology,
      LongSupplier nanoClock,
      Executor threads,
      Executor closing,
      Runnable changed) {
    this.topology = topology;
    this.nanoClock = nanoClock;
    this.threads = threads;
    this.closing = closing;
    this.changed = changed;
    this.failures = new FailureLog(LOG, Level.WARNING, nanoClock);
  }

  /** Adds a task, which starts as soon as this node commands. */
  Subscription add(CommanderTask task) {
    Registration registration = new Registration(task);
    registrations.add(registration);
    changed.run();
    return registration;
  }

  /** Returns how often a task threw an exception while this node commanded. */
  public long failed() {
    return failures.count();
  }

  /**
   * Starts and ends tasks.
   *
   * @return nanoseconds until this node loses the command if nothing renews it; 0 if it does not
   *     command
   */
  public long update() {
    long nowNanos = nanoClock.getAsLong();
    TopologySnapshot latest = topology.get();
    long leftNanos = latest.commandLeftNanos(nowNanos);
    Commander commander = latest.commander(nowNanos);
    Token token = leftNanos > 0 && commander != null && !ended ? commander.token() : null;
    registrations.forEach(registration -> registration.update(nowNanos, token));
    return leftNanos;
  }

  /** Ends all tasks, and starts no more. */
  public void end() {
    ended = true;
    update();
  }

  /** Returns whether a task runs on another thread than this one. */
  boolean runsElsewhere() {
    return registrations.stream().anyMatch(Registration::runsElsewhere);
  }

  private long leftNanos(Token token) {
    long nowNanos = nanoClock.getAsLong();
    TopologySnapshot latest = topology.get();
    Commander commander = latest.commander(nowNanos);
    return commander != null && commander.token().equals(token)
        ? latest.commandLeftNanos(nowNanos)
        : 0;
  }

  private final class Registration implements Subscription {
    private final CommanderTask task;
    private @Nullable CommanderRun run;
    private @Nullable Token lastToken;
    private boolean ending;
    private boolean reported;
    private long endedNanos;
    private long pauseNanos;
    private volatile boolean closed;

    Registration(CommanderTask task) {
      this.task = task;
    }

    synchronized void update(long nowNanos, @Nullable Token token) {
      CommanderRun current = run;
      if (current == null) {
        start(nowNanos, token);
        return;
      }
      if (!ending && (closed || current.hasFailed() || !current.token().equals(token))) {
        end(current, nowNanos);
      }
      if (ending && current.isOver()) {
        run = null;
        if (closed) {
          registrations.remove(this);
        } else {
          start(nowNanos, token);
        }
      } else if (ending && !reported && nowNanos - endedNanos >= PATIENCE_NANOS) {
        reported = true;
        reportStuck(current);
      }
    }

    private void start(long nowNanos, @Nullable Token token) {
      if (closed) {
        registrations.remove(this);
        return;
      }
      if (token == null || ended) {
        return;
      }
      if (!token.equals(lastToken)) {
        lastToken = token;
        pauseNanos = 0;
      } else if (nowNanos - endedNanos < pauseNanos) {
        return;
      }
      CommanderRun next =
          new CommanderRun(
              task, token, () -> leftNanos(token), closing, CommanderTasks.this.changed);
      run = next;
      ending = false;
      reported = false;
      try {
        threads.execute(next);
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
        failures.record(
            "a commander's task failed; it starts again in "
                + TimeUnit.NANOSECONDS.toSeconds(pauseNanos)
                + " s",
            failure);
      }
      current.end();
    }

    private void reportStuck(CommanderRun current) {
      Thread thread = current.thread();
      LOG.log(
          Level.WARNING,
          "a commander's task has not ended "
              + TimeUnit.NANOSECONDS.toSeconds(PATIENCE_NANOS)
              + " s after its term, and cannot start again before. It must return when it is"
              + " interrupted. It is still at\n  "
              + (thread == null
                  ? "the close method of a resource"
                  : Arrays.stream(thread.getStackTrace())
                      .map(StackTraceElement::toString)
                      .collect(Collectors.joining("\n  "))));
    }

    synchronized boolean runsElsewhere() {
      CommanderRun current = run;
      return current != null && !current.isOver() && !neverReturns(current.thread());
    }

    /** A task that closes the node or calls {@code System.exit} waits for the handover itself. */
    private static boolean neverReturns(@Nullable Thread thread) {
      return Thread.currentThread().equals(thread)
          || (thread != null
              && Arrays.stream(thread.getStackTrace())
                  .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown")));
    }

    @Override
    public void close() {
      closed = true;
      changed.run();
    }
  }
}
