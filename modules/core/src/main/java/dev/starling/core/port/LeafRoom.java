package dev.starling.core.port;

import org.jspecify.annotations.Nullable;

/** Tells whether the process of a base can afford the connection of one more leaf. */
@FunctionalInterface
public interface LeafRoom {
  /** Returns what is lacking, and how to get more of it, in a few words; null if nothing is. */
  @Nullable String lack(int connectedLeaves);
}
