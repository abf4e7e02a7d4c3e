package dev.starling.erldist.connection;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits how many event loops run concurrently. The others wait in FIFO order. Thread-safe.
 *
 * <p>The operating system gives each busy thread the same share of the processors. Among a hundred
 * busy loops, that leaves too little for the JIT compilers, and for a loop that all others wait
 * for, such as the one that serves EPMD.
 */
final class TurnQueue {
  private final int maxRunning;
  private final long maxTurnNanos;
  private final Lock head = new ReentrantLock(true);

  /** When each running loop began its turn, oldest first. */
  private final Map<Object, Long> running = new LinkedHashMap<>();

  /**
   * @param maxTurnNanos a loop loses its slot after this time, so a blocked loop cannot stop others
   */
  TurnQueue(int maxRunning, long maxTurnNanos) {
    this.maxRunning = maxRunning;
    this.maxTurnNanos = maxTurnNanos;
  }

  /** Blocks until the event loop may run. */
  void begin(Object loop) throws InterruptedException {
    head.lock();
    try {
      awaitRoom(loop);
    } finally {
      head.unlock();
    }
  }

  private synchronized void awaitRoom(Object loop) throws InterruptedException {
    while (running.size() >= maxRunning) {
      Map.Entry<Object, Long> oldest = running.entrySet().iterator().next();
      long leftNanos = oldest.getValue() + maxTurnNanos - System.nanoTime();
      if (leftNanos > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      } else {
        running.remove(oldest.getKey());
      }
    }
    running.put(loop, System.nanoTime());
  }

  synchronized void end(Object loop) {
    if (running.remove(loop) != null) {
      notifyAll();
    }
  }
}
