package dev.starling.swarm.internal.lock;

import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;

/**
 * Notices that nobody can release a lock any more. It only warns, because a program may hold a lock
 * for as long as it runs.
 */
@FunctionalInterface
interface Abandonment {
  /** Returns whether it has warned. */
  boolean warnIfAbandoned(String lock);

  /** Watches a lease until it is unreachable. */
  static Abandonment of(LeaseHandle lease) {
    WeakReference<LeaseHandle> reference = new WeakReference<>(lease);
    return lock ->
        reference.refersTo(null)
            && warn(
                lock,
                "the program has dropped its lease without closing it",
                "Close each lease, also one that is granted just as acquireAsync is canceled. To hold"
                    + " a lock for life, keep its lease in a field");
  }

  /** Watches the thread of {@code asLock} until it has ended. */
  static Abandonment of(Thread thread) {
    return lock ->
        !thread.isAlive()
            && warn(
                lock,
                "the thread \"" + thread.getName() + "\" has ended without unlocking it",
                "Call unlock in a finally block");
  }

  private static boolean warn(String lock, String cause, String cure) {
    Locks.LOG.log(
        Level.WARNING,
        "the lock \"{0}\" stays taken until this node stops, because {1}. {2}. To free it now, use"
            + " \"starling locks release\"",
        lock,
        cause,
        cure);
    return true;
  }
}
