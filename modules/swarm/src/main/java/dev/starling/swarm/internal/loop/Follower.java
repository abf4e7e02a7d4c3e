package dev.starling.swarm.internal.loop;

/**
 * Is told which entries of a map or set it must read again from its {@link SharedIndex}.
 *
 * <p>The methods that take news run with the monitor of the index, so they must be quick.
 */
public interface Follower {
  /** Returns the start of the ids of the collection. */
  String prefix();

  /** The stored value of an entry may have changed. */
  void mark(String id, boolean exists);

  /** The writes that {@link SharedIndex#awaitDrafts} has found are stored or refused. */
  void handleSettled();

  /** An input has ended that may have brought news. Runs on the event loop, without the monitor. */
  void afterNews();
}
