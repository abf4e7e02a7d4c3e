package dev.starling.testkit;

import dev.starling.testkit.world.World;

/** Lets scenarios watch a node, and cause faults, while its start waits for the shared data. */
public final class Starts {
  private Starts() {}

  /** Returns the disks and processes of a swarm. */
  public static World worldOf(VirtualSwarm swarm) {
    return swarm.world();
  }

  /** Same as {@link VirtualSwarm#start}, but no virtual time passes. */
  public static void begin(VirtualSwarm swarm, String... nodes) {
    swarm.world().start(nodes);
  }
}
