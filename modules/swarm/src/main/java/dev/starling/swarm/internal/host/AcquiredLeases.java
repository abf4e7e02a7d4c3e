package dev.starling.swarm.internal.host;

import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.swarm.internal.host.ThreadLeases.Hold;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ThreadLeases} of one node. They are no thread-local values, through which a lease that
 * nobody closes would keep its node in memory for as long as its thread lives. Thread-safe.
 */
public final class AcquiredLeases {
  /** As many as a node can hold. Beyond that, the oldest lost lease stops guarding. */
  private static final int MAX_LOST = 4_096;

  private final Map<Thread, ThreadLeases> byThread = new ConcurrentHashMap<>();

  /** Of all threads, in the order of their losses. */
  private final Set<Hold> lost = new LinkedHashSet<>();

  /** Returns those of the calling thread; null if it has none. */
  public @Nullable ThreadLeases ofThread() {
    return byThread.isEmpty() ? null : byThread.get(Thread.currentThread());
  }

  /** Guards the calling thread until {@link #close}. */
  public synchronized Hold begin(String lock, WriteGuard writeGuard, Supplier<Now> clock) {
    return byThread
        .computeIfAbsent(Thread.currentThread(), first -> new ThreadLeases(clock))
        .begin(lock, writeGuard);
  }

  /**
   * A thread has got a lock that it has asked for, so its lost lease of that lock has nothing to
   * guard.
   */
  public void handleRetaken(ThreadLeases own, String lock) {
    Hold earlier = own.lostOf(lock);
    if (earlier != null) {
      close(earlier);
    }
  }

  /** The lease has ended, if it had not before. */
  public synchronized void lose(Hold hold) {
    if (hold.owner.lose(hold)) {
      lost.add(hold);
    }
    while (!lost.isEmpty()) {
      Hold oldest = lost.iterator().next();
      if (lost.size() <= MAX_LOST && !oldest.owner.hasExpired(oldest)) {
        return;
      }
      close(oldest);
    }
  }

  public synchronized void close(Hold hold) {
    lost.remove(hold);
    if (hold.owner.end(hold)) {
      byThread.remove(hold.owner.thread, hold.owner);
    }
  }
}
