package dev.starling.swarm.internal.loop;

import io.netty.util.concurrent.EventExecutor;
import java.util.function.BooleanSupplier;

/**
 * Limits the memory of what the user's threads write and send, until the event loop or the disk has
 * taken it. A thread that is faster than they are waits.
 */
public final class Backlog {
  /** Approximate size of a call without its values. */
  private static final int CALL_BYTES = 500;

  /** The disk's queue has more space, so that it never overflows because of a fast writer. */
  private static final long MAX_BYTES = Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 32);

  /** A call waits no longer, so that it is refused while the disk does not respond. */
  private static final long MAX_WAIT_NANOS = 6_000_000_000L;

  private static final long CHECK_MILLIS = 100;

  private final long maxBytes;
  private final long maxWaitNanos;
  private final BooleanSupplier neverWaits;
  private long bytes;

  /** The number of waiting threads. Notifying is expensive even if there are none. */
  private int waiters;

  /**
   * Creates an empty backlog.
   *
   * @param neverWaits whether the calling thread must not wait
   */
  Backlog(long maxBytes, long maxWaitNanos, BooleanSupplier neverWaits) {
    this.maxBytes = maxBytes;
    this.maxWaitNanos = maxWaitNanos;
    this.neverWaits = neverWaits;
  }

  /** Returns the backlog of an event loop, which itself never waits. */
  static Backlog of(EventExecutor loop) {
    return new Backlog(
        MAX_BYTES, MAX_WAIT_NANOS, () -> loop.inEventLoop() || loop.isShuttingDown());
  }

  /** Returns a backlog without a limit, for simulations in a single thread. */
  public static Backlog unlimited() {
    return new Backlog(Long.MAX_VALUE, 0, () -> true);
  }

  /** Returns an empty backlog with the same limits. */
  public Backlog another() {
    return new Backlog(maxBytes, maxWaitNanos, neverWaits);
  }

  /** Same as {@link #enter}, but adds nothing and returns false if no space has become free. */
  public synchronized boolean tryEnter(long valueBytes) {
    enter(valueBytes);
    boolean fits = bytes <= Math.max(maxBytes, CALL_BYTES + valueBytes);
    if (!fits) {
      leave(valueBytes);
    }
    return fits;
  }

  /**
   * Adds a call, and first waits for space. A call that is larger than the limit waits until there
   * is no other. An interrupt ends the waiting, but not the call.
   */
  public synchronized void enter(long valueBytes) {
    long callBytes = CALL_BYTES + valueBytes;
    if (bytes + callBytes > maxBytes) {
      try {
        awaitAtMost(Math.max(0, maxBytes - callBytes), maxWaitNanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    bytes += callBytes;
  }

  /**
   * Waits until all writes are stored, and all messages taken.
   *
   * @return false if that was not the case in time
   */
  public synchronized boolean awaitEmpty(long maxNanos) throws InterruptedException {
    awaitAtMost(0, maxNanos);
    return bytes == 0;
  }

  private void awaitAtMost(long limitBytes, long maxNanos) throws InterruptedException {
    long startNanos = System.nanoTime();
    waiters++;
    try {
      while (bytes > limitBytes
          && !neverWaits.getAsBoolean()
          && System.nanoTime() - startNanos < maxNanos) {
        wait(CHECK_MILLIS);
      }
    } finally {
      waiters--;
    }
  }

  /** Returns whether the calling thread may wait for the event loop. */
  public boolean mayWait() {
    return !neverWaits.getAsBoolean();
  }

  /** Removes a call. */
  public void leave(long valueBytes) {
    leave(1, valueBytes);
  }

  /** Removes several calls, with the size of all their values. */
  public synchronized void leave(int calls, long valueBytes) {
    bytes -= (long) calls * CALL_BYTES + valueBytes;
    if (waiters > 0) {
      notifyAll();
    }
  }
}
