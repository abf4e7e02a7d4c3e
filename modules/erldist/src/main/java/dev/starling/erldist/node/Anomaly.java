package dev.starling.erldist.node;

/** Problems that a node counts and occasionally logs, and that do not stop it. */
enum Anomaly {
  /** A control operation that this node does not support. */
  UNKNOWN_OPERATION,
  /** A known control operation with invalid arguments. */
  MALFORMED_OPERATION,
  /** A message to a process, name, alias or node that does not exist. */
  UNDELIVERABLE,
  /** An inbound message that was too large, nested too deeply, or not a valid term. */
  LOST,
  /** A request that was refused because a table or queue was full. */
  LIMIT_REACHED,
  /** An exception from a user's handler, listener or function. */
  HANDLER_FAILED,
  /** A process that the node requires has ended and was restarted. */
  RESTARTED
}
