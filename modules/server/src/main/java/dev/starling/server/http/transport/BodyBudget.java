package dev.starling.server.http.transport;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The heap that all bodies in progress share, with the values that are made of them. Thread-safe.
 *
 * <p>A body grows while it arrives, so requests that each hold a part could wait for each other for
 * ever. Therefore one request at a time may exceed the budget, and so finish. The others wait for
 * room. Small bodies never wait, so that large ones delay no renewal of a lock. A body whose client
 * has stalled {@linkplain RequestBody gives way} to those that wait.
 */
public final class BodyBudget {
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  static final BodyBudget OF_PROCESS =
      new BodyBudget(HEAP_BYTES / 16, HEAP_BYTES / 3, Duration.ofSeconds(10));

  /** What each request has beside the budget. The number of requests bounds the sum. */
  static final int FREE_BYTES = 1 << 14;

  /** The same for a small body that has arrived whole. No client can make it keep that for long. */
  static final int FREE_BYTES_OF_SMALL = 8 * RequestBody.SMALL_BYTES;

  private final long limitBytes;
  private final long maxShareBytes;
  private final Duration patience;
  private long usedBytes;
  private int waiters;
  private @Nullable Share exceeding;

  BodyBudget(long limitBytes, long maxShareBytes, Duration patience) {
    this.limitBytes = limitBytes;
    this.maxShareBytes = maxShareBytes;
    this.patience = patience;
  }

  Share newShare() {
    return new Share();
  }

  private synchronized void take(Share share, long bytes) throws InterruptedException {
    long endNanos = System.nanoTime() + patience.toNanos();
    while (usedBytes + bytes > limitBytes && exceeding != null && !exceeding.equals(share)) {
      long leftNanos = endNanos - System.nanoTime();
      if (leftNanos <= 0) {
        throw new ApiError(
            HttpStatus.SERVICE_UNAVAILABLE,
            "Other large requests take all memory for bodies; try again. Nothing was changed.");
      }
      waiters++;
      try {
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      } finally {
        waiters--;
      }
    }
    usedBytes += bytes;
    if (usedBytes > limitBytes) {
      exceeding = share;
    }
  }

  private synchronized boolean hasWaiters() {
    return waiters > 0;
  }

  private synchronized void giveBack(long bytes) {
    usedBytes -= bytes;
    if (usedBytes <= limitBytes) {
      exceeding = null;
    }
    notifyAll();
  }

  /** The part of one request. Used by one thread at a time. */
  public final class Share {
    private long freeBytes = FREE_BYTES;
    private long chargedBytes;

    private Share() {}

    /** The body is small, and has arrived. Call it before all else. */
    void markAsSmall() {
      freeBytes = FREE_BYTES_OF_SMALL;
    }

    /** Returns whether others wait for room, of which this share has some. */
    boolean isInTheWay() {
      return chargedBytes > 0 && hasWaiters();
    }

    /**
     * Makes room for this many bytes in all. Blocks while other bodies have it.
     *
     * @throws ApiError if they are too many for this heap, or there is no room in time
     */
    public void growTo(long bytes) throws InterruptedException {
      if (bytes > maxShareBytes) {
        throw new ApiError(
            HttpStatus.CONTENT_TOO_LARGE,
            "The body has too many values for the memory of this node; send fewer, or give the node more heap (-Xmx).");
      }
      long more = bytes - freeBytes - chargedBytes;
      if (more > 0) {
        take(this, more);
        chargedBytes += more;
      }
    }

    /** Gives back all but this many bytes. */
    public void reduceTo(long bytes) {
      long less = chargedBytes - Math.max(0, bytes - freeBytes);
      if (less > 0) {
        chargedBytes -= less;
        giveBack(less);
      }
    }
  }
}
