package dev.starling.core.overlay.store;

import dev.starling.core.port.Now;
import dev.starling.crdt.HybridClock;

/**
 * The timestamps that a lease allows since its last renewal.
 *
 * @param floor see {@link dev.starling.core.message.Stamps}, also for the ceiling
 * @param time the time of the grantor at {@code nanos} of {@link Now#elapsedNanos}, or a little
 *     more
 */
public record Allowance(long floor, long ceiling, long time, long nanos) {
  long timeAt(Now now) {
    return time + HybridClock.stamp((now.elapsedNanos() - nanos) / 1_000_000, 0);
  }
}
