package dev.starling.swarm.internal.leader;

import dev.starling.core.api.Token;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.LeaseScope;
import dev.starling.swarm.internal.loop.SharedIndex;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One run of a task, from its start until the task has returned and its resources are closed. */
final class CommanderRun implements CommanderTerm, Runnable, LeaseScope.Derived {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  private final CommanderTask task;
  private final Token token;
  private final @Nullable Guard guard;
  private final LongSupplier leftNanos;
  private final Executor closing;
  private final Runnable changed;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  private @Nullable Thread thread;
  private boolean returned;
  private boolean ended;
  private boolean closed;

  /** Whether a reader has seen the lease run out. A renewal just after that must not undo it. */
  private boolean lapsed;

  private @Nullable Throwable failure;

  /** The calls that were open when it was over; null before. Its slot guards this. */
  private @Nullable CompletableFuture<?> calls;

  /**
   * Creates a run that {@link #run} starts.
   *
   * @param leftNanos returns how long the term lasts with {@code token}, or 0
   * @param closing runs the code that closes resources
   * @param changed is called when the task has returned, and when its resources are closed
   */
  CommanderRun(
      CommanderTask task,
      Token token,
      @Nullable Guard guard,
      LongSupplier leftNanos,
      Executor closing,
      Runnable changed) {
    this.task = task;
    this.token = token;
    this.guard = guard;
    this.leftNanos = leftNanos;
    this.closing = closing;
    this.changed = changed;
  }

  @Override
  public void run() {
    synchronized (this) {
      thread = Thread.currentThread();
    }
    Throwable thrown = null;
    LeaseScope scope = LeaseScope.enter(this);
    try {
      if (isCurrent()) {
        task.run(this);
      }
    } catch (Throwable t) {
      thrown = t;
    } finally {
      scope.close();
    }
    synchronized (this) {
      returned = true;
      thread = null;
      // After the end, it is the expected result of the interrupt and of the closed resources.
      failure = ended || !isCurrent() ? null : thrown;
    }
    if (thrown != null && failure() == null) {
      LOG.log(Level.DEBUG, "a task ended with an exception after its term", thrown);
    }
    changed.run();
  }

  @Override
  public @Nullable Guard origin() {
    return guard;
  }

  @Override
  public Token token() {
    return token;
  }

  @Override
  public boolean isCurrent() {
    return !remaining().isZero();
  }

  @Override
  public Duration remaining() {
    synchronized (this) {
      if (ended || lapsed) {
        return Duration.ZERO;
      }
    }
    long left = leftNanos.getAsLong();
    synchronized (this) {
      lapsed |= left == 0;
    }
    return Duration.ofNanos(left);
  }

  @Override
  public <T extends AutoCloseable> T closeAtEnd(T resource) {
    synchronized (this) {
      if (!ended) {
        resources.push(resource);
        return resource;
      }
    }
    close(resource);
    throw new IllegalStateException("the term has ended");
  }

  /** Interrupts the task and closes its resources, without waiting for either. */
  void end() {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      if (thread != null) {
        thread.interrupt();
      }
    }
    closing.execute(this::closeResources);
  }

  private void closeResources() {
    // Nothing is added after the end.
    LeaseScope scope = LeaseScope.enter(this);
    resources.forEach(CommanderRun::close);
    scope.close();
    synchronized (this) {
      closed = true;
    }
    changed.run();
  }

  private static void close(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Throwable t) {
      LOG.log(Level.WARNING, "cannot close a resource at the end of a term", t);
    }
  }

  /** Returns whether the task has failed within its term, or has seen its lease run out. */
  synchronized boolean mustEnd() {
    return failure != null || lapsed;
  }

  /** The task waits for this node to leave. It counts as returned, and is not interrupted. */
  synchronized void excuse() {
    returned = true;
    thread = null;
  }

  synchronized @Nullable Throwable failure() {
    return failure;
  }

  /** Returns whether the task has returned after the end, and all resources are closed. */
  synchronized boolean isOver() {
    return returned && closed;
  }

  /** Returns whether a run that {@link #isOver} has left calls under its lease unfinished. */
  boolean hasOpenCalls() {
    if (calls == null && guard != null && guard.node() instanceof SharedIndex node) {
      calls = node.use().calls().under(guard.writeGuard());
      if (!calls.isDone()) {
        var _ = calls.whenComplete((_, _) -> changed.run());
      }
    }
    return calls != null && !calls.isDone();
  }

  /** Returns the thread that runs the task now; null if there is none. */
  synchronized @Nullable Thread thread() {
    return thread;
  }
}
