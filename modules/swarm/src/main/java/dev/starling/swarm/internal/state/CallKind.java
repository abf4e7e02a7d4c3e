package dev.starling.swarm.internal.state;

/** What decides an atomic call. */
enum CallKind {
  /** It writes nothing. */
  READ,
  /** A rule of Starling's own, such as that of {@code putIfAbsent}. */
  RULE,
  /** The function of an update. */
  UPDATE,
  /** A function of {@code asMap()}. */
  COMPUTE,
  TRANSACTION;

  /** Returns whether the call may decide more than once. */
  boolean isRepeatable() {
    return this != UPDATE && this != COMPUTE;
  }
}
