package dev.starling.spring;

import dev.starling.swarm.CommanderTerm;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lets work through while this node commands, and interrupts it at the end of the term. */
public final class CommanderGate {
  private static final ThreadLocal<@Nullable CommanderTerm> TERM = new ThreadLocal<>();

  private final Set<Thread> working = new HashSet<>();
  private @Nullable CommanderTerm open;
  private Instant openSince = Instant.MAX;
  private @Nullable Runnable whenIdle;

  CommanderGate() {}

  /**
   * Returns the term in which the current thread runs a {@link CommanderOnly} method. Its token is
   * for resources that only the commander may use.
   *
   * @throws IllegalStateException if this thread runs no such method
   */
  public static CommanderTerm term() {
    CommanderTerm term = TERM.get();
    if (term == null) {
      throw new IllegalStateException("this thread runs no method with @CommanderOnly");
    }
    return term;
  }

  synchronized void open(CommanderTerm term) {
    open = term;
    openSince = Instant.now();
    notifyAll();
    term.closeAtEnd(this::close);
  }

  /** Returns whether the latest term began before this time. */
  synchronized boolean hasBeenOpenSince(Instant time) {
    return openSince.isBefore(time);
  }

  /** Waits until a term has begun, or the time has passed. */
  synchronized void awaitOpen(Duration timeout) {
    long endNanos = System.nanoTime() + timeout.toNanos();
    try {
      while (open == null && endNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs an action, which must not block, as soon as no work runs. */
  synchronized void whenIdle(Runnable action) {
    whenIdle = working.isEmpty() ? null : action;
    if (working.isEmpty()) {
      action.run();
    }
  }

  /** Waits for the work, so that the node leaves the swarm only after it has ended. */
  private synchronized void close() throws InterruptedException {
    open = null;
    working.forEach(Thread::interrupt);
    while (!working.isEmpty()) {
      wait();
    }
  }

  /** Returns the current term, or null if this node does not command. */
  private synchronized @Nullable CommanderTerm current() {
    CommanderTerm term = open;
    return term != null && term.isCurrent() ? term : null;
  }

  /** Runs {@code work} if this node commands, and otherwise returns null. */
  @Nullable Object call(Callable<@Nullable Object> work) throws Exception {
    Thread thread = Thread.currentThread();
    CommanderTerm term;
    boolean isOuter;
    synchronized (this) {
      term = current();
      if (term == null) {
        return null;
      }
      isOuter = working.add(thread);
    }
    try {
      return callIn(term, work);
    } finally {
      if (isOuter) {
        leave(thread);
      }
    }
  }

  /** Runs {@code work} so that {@link #term} returns this term. */
  static @Nullable Object callIn(CommanderTerm term, Callable<@Nullable Object> work)
      throws Exception {
    CommanderTerm outer = TERM.get();
    TERM.set(term);
    try {
      return work.call();
    } finally {
      TERM.set(outer);
    }
  }

  private synchronized void leave(Thread thread) {
    working.remove(thread);
    if (open == null) {
      // The interrupt was meant for the work, and the thread belongs to a pool.
      var unused = Thread.interrupted();
    }
    if (whenIdle != null) {
      whenIdle(whenIdle);
    }
    notifyAll();
  }
}
