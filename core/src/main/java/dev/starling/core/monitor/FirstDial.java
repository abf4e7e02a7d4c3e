package dev.starling.core.monitor;

import java.util.random.RandomGenerator;

/**
 * Decides when a new candidate is dialed. If many nodes find each other at once, they would
 * otherwise all dial the same node first, and each pair would dial in both directions.
 */
final class FirstDial {

  /** Maximum time to wait for the other node to dial. It may not have discovered this node. */
  static final long WAIT_NANOS = 1_000_000_000;

  private FirstDial() {}

  /**
   * Returns the delay of the dial in nanoseconds. A negative delay is due at once; the lowest is
   * dialed first.
   */
  static long delayNanos(String self, String other, RandomGenerator random) {
    return (dialsFirst(self, other) ? 0 : WAIT_NANOS) - random.nextLong(WAIT_NANOS / 2);
  }

  /** Selects one of two nodes, in the same way on both. Each dials about half of the others. */
  private static boolean dialsFirst(String self, String other) {
    boolean lowerFirst = (self.hashCode() + other.hashCode()) % 2 == 0;
    return lowerFirst == (self.compareTo(other) < 0);
  }
}
