package dev.starling.core.view;

import dev.starling.core.port.Now;

/**
 * Notices when a number of nodes rises quickly. Single nodes that join a large swarm do not count.
 */
final class Growth {
  /** Growth has stopped after this time, unless news reach this node late. */
  static final long QUIET_NANOS = 3_000_000_000L;

  /** Nodes that fail and return within this time do not count again. */
  private static final long FORGET_NANOS = 60_000_000_000L;

  private int size;
  private long grownNanos;

  /** Returns the nanoseconds since the number last rose by a sixteenth. */
  long update(Now now, int nodes) {
    if (nodes > size + size / 16) {
      size = nodes;
      grownNanos = now.nanos();
    }
    if (now.nanos() - grownNanos >= FORGET_NANOS) {
      size = Math.min(size, nodes);
    }
    return now.nanos() - grownNanos;
  }
}
