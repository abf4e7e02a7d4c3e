package dev.starling.core.comms;

import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/** The members of a large swarm that this node connects to only when it has messages for them. */
public interface DistantMembers {
  /** For a node that is connected to all members that it can reach. */
  DistantMembers NONE = new DistantMembers() {};

  /** Returns whether {@link #routeTo} knows the routes to a node, so that relays need not. */
  default boolean contains(String node) {
    return false;
  }

  /** Returns whether many members are joining, whose routes will soon be known. */
  default boolean isGrowing() {
    return false;
  }

  /** Returns the route to a node through other members; null if there is none. */
  default @Nullable Route routeTo(String node) {
    return null;
  }

  /** Returns the first hop of a path that avoids two members; null if there is none. */
  default @Nullable String hopTo(String node, String avoided, String alsoAvoided) {
    return null;
  }

  /** A user sends a message to a member. Opens a connection to it, or keeps that open. */
  default void connect(Now now, String node) {}
}
