package dev.starling.core.port;

/** Why this node has no session with another one any more. */
public enum Ending {
  /** The connection broke, or the other node closed it. */
  BROKEN,
  /** This node closed the connection. */
  CLOSED,
  /** This node refused the connection, so no session began. */
  REFUSED,
  /** The other node has left the swarm, or an operator has given it up. */
  LEFT
}
