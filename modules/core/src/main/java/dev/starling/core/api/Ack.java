package dev.starling.core.api;

/**
 * How many nodes must have a write before it completes. A write takes effect on its own node at
 * once, whatever is chosen here. If too few nodes confirm it in time, it fails with {@link
 * OutcomeUnknownException}.
 *
 * <p>Another node confirms a write when it has stored it in its data directory. Without one, and
 * where {@code SwarmBuilder.durableAcks} is off, it confirms from memory. A leaf counts for the
 * writes of other nodes only with {@link #ONE}.
 */
public enum Ack {
  /** This node has the write, on its disk if it has a data directory. */
  LOCAL,

  /** This node and one other node have the write. It survives the loss of any one node. */
  ONE,

  /**
   * This node and a majority have the write. It survives the loss of any minority.
   *
   * <p>With {@link Quorum#majorityOf}, this is a majority of the voters. Otherwise it is a majority
   * of the most members that this node has seen healthy at one time, less those that have left or
   * were forgotten, and at least {@link Quorum#size} nodes. With {@link Quorum#ONE}, a node that
   * knows no other member is a majority by itself. The write is refused if no quorum is chosen.
   */
  MAJORITY,

  /** The same as {@link #MAJORITY}, and every Starling member that is not down has the write. */
  ALL
}
