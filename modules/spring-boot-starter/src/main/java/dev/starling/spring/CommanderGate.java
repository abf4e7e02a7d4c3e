package dev.starling.spring;

import dev.starling.swarm.CommanderTerm;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Lets work through while this node commands, and interrupts it at the end of the term. */
public final class CommanderGate {
  private static final ThreadLocal<@Nullable CommanderTerm> TERM = new ThreadLocal<>();

  private final Set<Thread> working = new HashSet<>();
  private @Nullable CommanderTerm open;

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
      throw new IllegalStateException(
          "this thread runs no method with @CommanderOnly, or starling.enabled is false");
    }
    return term;
  }

  synchronized void open(CommanderTerm term) {
    open = term;
    term.closeAtEnd(this::close);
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
  synchronized @Nullable CommanderTerm current() {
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
    TERM.set(term);
    try {
      return work.call();
    } finally {
      if (isOuter) {
        TERM.remove();
        leave(thread);
      }
    }
  }

  private synchronized void leave(Thread thread) {
    working.remove(thread);
    if (open == null) {
      // The interrupt was meant for the work, and the thread belongs to a pool.
      var unused = Thread.interrupted();
    }
    notifyAll();
  }
}
