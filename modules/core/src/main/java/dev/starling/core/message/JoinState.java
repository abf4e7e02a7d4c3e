package dev.starling.core.message;

/**
 * Whether a node has its final birth. The birth is a number that defines the node's position in the
 * join order.
 */
public enum JoinState {
  /** It has not met another member yet. Its birth is provisional. */
  LONE,
  /** It founded the swarm with other nodes whose births were provisional. Its birth is final. */
  FOUNDED,
  /** It joined an existing swarm, and took a position after all members. Its birth is final. */
  JOINED
}
