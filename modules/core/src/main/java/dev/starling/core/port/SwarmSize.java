package dev.starling.core.port;

/**
 * The size of the largest swarm, from which each table with an entry for a node takes its bound.
 */
public final class SwarmSize {
  /** The members that are no leaves. */
  public static final int ORDINARY = 4_096;

  public static final int LEAVES = 16_384;

  /** All members, and some nodes that have just gone or are about to be refused. */
  public static final int NODES = ORDINARY + LEAVES + 1_024;

  private SwarmSize() {}
}
