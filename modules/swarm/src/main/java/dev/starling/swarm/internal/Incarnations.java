package dev.starling.swarm.internal;

import java.time.Instant;

/** Creates numbers that distinguish the incarnations of a node. */
final class Incarnations {
  private static final long CREATION_MASK = 0xffff_ffffL;

  private Incarnations() {}

  /**
   * Returns the wall clock time in microseconds since the epoch. It is higher than that of earlier
   * incarnations, unless the clock was set back.
   */
  static long next() {
    Instant now = Instant.now();
    return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
  }

  /** Returns the low 32 bits of the incarnation, but never 0, which means an unknown creation. */
  static long creation(long incarnation) {
    return Math.max(incarnation & CREATION_MASK, 1);
  }
}
