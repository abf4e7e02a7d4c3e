package dev.starling.testkit;

import dev.starling.testkit.world.World;

/** Gives the simulator's tests the world of a swarm, which is not part of the test kit's API. */
public final class Worlds {
  private Worlds() {}

  public static World of(VirtualSwarm swarm) {
    return swarm.world();
  }
}
