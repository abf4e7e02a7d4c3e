package dev.starling.core.topology;

import dev.starling.core.port.Now;

/**
 * Detects that the whole machine was suspended. Many systems stop the monotonic clock meanwhile,
 * while the leases of this node end on other machines. Only the wall clock shows it. A wall clock
 * that is set forward looks the same.
 */
final class MachineSuspension {
  /** Wall clock minus monotonic clock. */
  private long differenceNanos;

  MachineSuspension(Now now) {
    this.differenceNanos = difference(now);
  }

  /**
   * Returns by how much the wall clock has advanced more than the monotonic clock since the last
   * call.
   */
  long advance(Now now) {
    long before = differenceNanos;
    differenceNanos = difference(now);
    return differenceNanos - before;
  }

  private static long difference(Now now) {
    return now.epochMillis() * 1_000_000 - now.nanos();
  }
}
