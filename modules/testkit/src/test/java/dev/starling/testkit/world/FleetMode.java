package dev.starling.testkit.world;

import dev.starling.core.slice.Slices;

/**
 * Lets half of the random fleets take the paths of a large one. Nodes visit more than 128 leaves in
 * slices, and no random history has that many.
 */
public final class FleetMode {
  private FleetMode() {}

  /**
   * Returns the size of steps for a seed: tiny if it has an odd number of bits set. Scenarios
   * choose their shapes by remainders of the seed, so each shape gets both modes.
   */
  public static Slices of(long seed) {
    return Long.bitCount(seed) % 2 == 0
        ? Slices.DEFAULT
        : new Slices(Long.bitCount(seed) / 2 % 2, 1 + Long.bitCount(seed / 5) % 2);
  }
}
