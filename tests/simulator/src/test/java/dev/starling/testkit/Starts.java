package dev.starling.testkit;

/** Lets scenarios watch a node, and cause faults, while its start waits for the shared data. */
public final class Starts {
  private Starts() {}

  /** Same as {@link VirtualSwarm#start}, but no virtual time passes. */
  public static void begin(VirtualSwarm swarm, String... nodes) {
    swarm.world().start(nodes);
  }
}
