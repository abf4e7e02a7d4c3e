package dev.starling.testkit.world;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Virtual time, and the scheduled actions. Actions with the same time run in the order in which
 * they were scheduled.
 */
public final class EventQueue {
  private final Queue<Long> times = new PriorityQueue<>();
  private final Map<Long, Queue<Runnable>> actions = new HashMap<>();
  private long nowNanos;
  private boolean running;

  /** Returns the virtual time in nanoseconds, starting at 0. */
  public long nowNanos() {
    return nowNanos;
  }

  public void at(long nanos, Runnable action) {
    Long time = Math.max(nanos, nowNanos);
    Queue<Runnable> due = actions.get(time);
    if (due == null) {
      due = new ArrayDeque<>(1);
      actions.put(time, due);
      times.add(time);
    }
    due.add(action);
  }

  public void after(long nanos, Runnable action) {
    at(nowNanos + nanos, action);
  }

  /** Returns whether the caller is one of the scheduled actions. */
  public boolean isRunning() {
    return running;
  }

  public void runUntil(long nanos) {
    running = true;
    try {
      runDue(nanos);
    } finally {
      running = false;
    }
  }

  private void runDue(long nanos) {
    for (Long time = times.peek(); time != null && time <= nanos; time = times.peek()) {
      Queue<Runnable> due = Objects.requireNonNull(actions.get(time));
      Runnable next = due.remove();
      if (due.isEmpty()) {
        actions.remove(times.remove());
      }
      nowNanos = time;
      next.run();
    }
    nowNanos = nanos;
  }
}
