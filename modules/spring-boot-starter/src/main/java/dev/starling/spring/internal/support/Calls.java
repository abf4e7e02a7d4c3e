package dev.starling.spring.internal.support;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The calls into beans that are in progress, so that the application can wait for them. */
public final class Calls {
  private final List<Object> callers = new ArrayList<>();
  private boolean closed;

  /**
   * Begins a call, unless the application stops.
   *
   * @param caller the current thread, or a resource that outlasts its call
   */
  public synchronized boolean enter(Object caller) {
    return !closed && callers.add(caller);
  }

  public synchronized void leave(Object caller) {
    callers.remove(caller);
    notifyAll();
  }

  /** Refuses further calls, and returns whether those of other threads have ended in time. */
  synchronized boolean close(Duration timeout) throws InterruptedException {
    closed = true;
    long endNanos = System.nanoTime() + timeout.toNanos();
    while (!callers.stream().allMatch(Thread.currentThread()::equals)) {
      if (endNanos - System.nanoTime() <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
    return true;
  }
}
