package dev.starling.spring.internal.jobs;

import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.internal.guard.LeaseScope;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lets the calls of one job through during its terms, and interrupts them at the end of each. */
final class JobGate {
  private final Set<Thread> working = new HashSet<>();
  private @Nullable CommanderTerm open;
  private Instant openSince = Instant.MAX;
  private @Nullable Runnable whenIdle;

  /** Waits for the calls of the last term. Closing this one waits for its own calls. */
  synchronized void open(CommanderTerm term) throws InterruptedException {
    while (!working.isEmpty() || open != null) {
      wait();
    }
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

  synchronized boolean isOpen() {
    return open != null && open.isCurrent();
  }

  synchronized boolean isIdle() {
    return working.isEmpty();
  }

  /** Returns whether there is no term, and all calls of the last one have returned. */
  synchronized boolean isShut() {
    return open == null && working.isEmpty();
  }

  /** Runs an action, which must not block, as soon as no call runs. */
  synchronized void whenIdle(Runnable action) {
    whenIdle = working.isEmpty() ? null : action;
    if (working.isEmpty()) {
      action.run();
    }
  }

  /** Waits for the work, so that another instance begins only after it has ended. */
  private synchronized void close() throws InterruptedException {
    open = null;
    working.forEach(Thread::interrupt);
    notifyAll();
    while (!working.isEmpty() && open == null) {
      wait();
    }
  }

  /** Runs {@code work} if a term lasts, and returns whether it has. */
  boolean call(Callable<@Nullable Object> work) throws Exception {
    Thread thread = Thread.currentThread();
    CommanderTerm term;
    boolean isOuter;
    synchronized (this) {
      term = open;
      if (term == null || !term.isCurrent()) {
        return false;
      }
      isOuter = working.add(thread);
    }
    LeaseScope writes = LeaseScope.enter(term);
    try {
      ThreadTerm.callIn(term, work);
      return true;
    } finally {
      writes.close();
      if (isOuter) {
        leave(thread);
      }
    }
  }

  private synchronized void leave(Thread thread) {
    working.remove(thread);
    if (open == null && !ThreadTerm.isInTerm()) {
      // The interrupt was meant for the work, and the thread belongs to a pool.
      var unused = Thread.interrupted();
    }
    if (whenIdle != null) {
      whenIdle(whenIdle);
    }
    notifyAll();
  }
}
