package dev.starling.core.port;

import dev.starling.core.message.Vote;

/** Stores votes on disk, so that a later process of this node knows them. */
@FunctionalInterface
public interface VoteStore {
  /**
   * Stores a vote, which replaces the previous one. The {@code TopologyManager} is informed once
   * the vote is on disk, or if it cannot be stored; either may happen within this call.
   */
  void store(Now now, Vote promise);
}
