package dev.starling.core.monitor;

import java.util.random.RandomGenerator;

/**
 * Decides when a new candidate is dialed. A node dials a few at a time, and the next one whenever a
 * dial ends. If many nodes start at once, it therefore learns that the swarm is large before it has
 * opened connections that a partial view does not need.
 */
final class FirstDial {
  /** Number of untried candidates that are dialed without a delay. */
  static final int AT_ONCE = 2;

  /** Maximum delay of a first dial, so that dials to dead hosts cannot block it for long. */
  static final long MAX_DELAY_NANOS = 1_000_000_000;

  private FirstDial() {}

  /**
   * Returns the delay in nanoseconds after which a candidate is dialed even if no other dial has
   * ended. It is random, so that nodes do not all dial the same one first. Of two nodes, one has a
   * longer delay, so that they do not dial each other at the same time.
   */
  static long delayNanos(String self, String other, RandomGenerator random) {
    long latestNanos = dialsFirst(self, other) ? MAX_DELAY_NANOS / 2 : MAX_DELAY_NANOS;
    return latestNanos - random.nextLong(MAX_DELAY_NANOS / 4);
  }

  /** Selects one of two nodes, in the same way on both. Each dials about half of the others. */
  private static boolean dialsFirst(String self, String other) {
    boolean lowerFirst = (self.hashCode() + other.hashCode()) % 2 == 0;
    return lowerFirst == (self.compareTo(other) < 0);
  }
}
