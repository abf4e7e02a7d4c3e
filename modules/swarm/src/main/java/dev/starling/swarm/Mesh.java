package dev.starling.swarm;

/** Which nodes connect to each other. */
public enum Mesh {
  /**
   * Like {@link #FULL} up to 32 nodes. In a larger swarm, each node knows all members, but connects
   * only to about eight Starling nodes, to those that it sends messages to, and to all BEAM nodes.
   */
  AUTO,

  /**
   * Every node connects to every other, as BEAM nodes do. Each node needs to know only one other.
   */
  FULL,
  /** Nodes connect only to those found by discovery or given to {@link Swarm#connect}. */
  PARTIAL
}
