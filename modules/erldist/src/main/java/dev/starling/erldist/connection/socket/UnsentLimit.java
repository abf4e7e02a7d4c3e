package dev.starling.erldist.connection.socket;

import java.util.function.LongConsumer;

/**
 * Limits the unsent bytes that the kernel buffers for one connection. Later messages cannot
 * overtake these bytes, but if there are too few, a fast link idles until this process runs again.
 * The limit is therefore the amount that the link carries in ten milliseconds, measured while the
 * kernel accepts less than there is to send.
 */
public final class UnsentLimit {
  static final long INITIAL_BYTES = 16 * 1024;
  static final long MIN_BYTES = 8 * 1024;
  static final long MAX_BYTES = 64 * 1024;

  private static final long BUDGET_NANOS = 10_000_000;

  /** With a shorter sample, a few fragments would determine the result. */
  private static final long SAMPLE_NANOS = 20_000_000;

  private final LongConsumer limit;
  private long bytes = INITIAL_BYTES;
  private boolean sampling;
  private long startNanos;
  private long startBytes;

  /**
   * Creates the limit of a new connection, which starts with {@link #INITIAL_BYTES}.
   *
   * @param limit receives each new limit, in bytes
   */
  public UnsentLimit(LongConsumer limit) {
    this.limit = limit;
  }

  /**
   * Must be called after each flush.
   *
   * @param takenBytes number of bytes that the kernel has accepted since the connection began
   * @param full whether the kernel accepted less than there was to send
   */
  public void flushed(long nowNanos, long takenBytes, boolean full) {
    if (!full) {
      sampling = false;
      return;
    }
    long tookNanos = nowNanos - startNanos;
    if (sampling && tookNanos < SAMPLE_NANOS) {
      return;
    }
    if (sampling) {
      adapt((takenBytes - startBytes) * BUDGET_NANOS / tookNanos);
    }
    sampling = true;
    startNanos = nowNanos;
    startBytes = takenBytes;
  }

  /**
   * Lowers the limit at once, but at most doubles it per sample: a link seems fast at first,
   * because the buffers along the path fill up.
   */
  private void adapt(long budgetBytes) {
    long target = MIN_BYTES;
    while (2 * target <= budgetBytes && target < MAX_BYTES) {
      target *= 2;
    }
    target = Math.min(target, 2 * bytes);
    if (target != bytes) {
      bytes = target;
      limit.accept(target);
    }
  }
}
