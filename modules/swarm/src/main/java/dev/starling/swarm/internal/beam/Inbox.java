package dev.starling.swarm.internal.beam;

import dev.starling.erldist.bytes.MemoryBudget;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs the calls of one handler in order, one at a time. Thread-safe. */
final class Inbox {
  /** Further messages also need memory of the budget that all inboxes share. */
  static final int OWN_MESSAGES = 10_000;

  private final Executor executor;
  private final MemoryBudget own;
  private final MemoryBudget common;
  private final Queue<Entry> waiting = new ArrayDeque<>();

  /** The nodes whose messages have arrived since this inbox was last idle. */
  private final Set<String> senders = new HashSet<>();

  private boolean running;
  private long started;

  private record Entry(Runnable task, long ownBytes, long commonBytes) {}

  Inbox(Executor executor, MemoryBudget common) {
    this.executor = executor;
    this.own = new MemoryBudget(common.maxBytes());
    this.common = common;
  }

  /**
   * Adds the call for a message, or returns false if there is no room.
   *
   * @param task must not throw
   */
  synchronized boolean offer(String from, long bytes, Runnable task) {
    senders.add(from);
    long commonBytes = waiting.size() < OWN_MESSAGES ? 0 : bytes;
    if (!own.reserve(bytes)) {
      return false;
    }
    if (!common.reserve(commonBytes)) {
      own.release(bytes);
      return false;
    }
    add(new Entry(task, bytes, commonBytes));
    return true;
  }

  /** Adds a task even if there is no room. The caller limits their number. */
  synchronized void add(Runnable task) {
    add(new Entry(task, 0, 0));
  }

  /** Same as {@link #add}, but only if a message of a node may be unfinished. */
  synchronized boolean addAfter(String node, Runnable task) {
    boolean isBusy = senders.contains(node);
    if (isBusy) {
      add(task);
    }
    return isBusy;
  }

  /** Returns how many tasks have started. */
  synchronized long progress() {
    return started;
  }

  private void add(Entry entry) {
    waiting.add(entry);
    if (!running) {
      running = true;
      try {
        executor.execute(this::runAll);
      } catch (RejectedExecutionException e) {
        // The swarm has closed, so nobody receives its last messages.
      }
    }
  }

  private void runAll() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    Entry entry = waiting.poll();
    if (entry == null) {
      running = false;
      senders.clear();
      return null;
    }
    started++;
    own.release(entry.ownBytes);
    common.release(entry.commonBytes);
    return entry.task;
  }
}
