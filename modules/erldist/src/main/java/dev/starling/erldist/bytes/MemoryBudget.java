package dev.starling.erldist.bytes;

import java.util.concurrent.atomic.AtomicLong;

/** A limit in bytes that several users share. Thread-safe. */
public final class MemoryBudget {
  private final long maxBytes;
  private final AtomicLong used = new AtomicLong();

  public MemoryBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Reserves {@code bytes}, or returns false if fewer are available. While nothing is reserved, any
   * amount is granted, so that an item larger than the whole budget can still pass.
   */
  public boolean reserve(long bytes) {
    long before = used.getAndAdd(bytes);
    if (bytes > 0 && before > 0 && before + bytes > maxBytes) {
      used.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  /** Returns reserved bytes to the budget. */
  public void release(long bytes) {
    used.addAndGet(-bytes);
  }

  /** Returns the number of bytes that are currently reserved. */
  public long usedBytes() {
    return used.get();
  }

  public long maxBytes() {
    return maxBytes;
  }
}
