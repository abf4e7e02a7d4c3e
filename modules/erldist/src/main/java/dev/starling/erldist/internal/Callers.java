package dev.starling.erldist.internal;

/** Describes a crowd of peers that may all dial a node at once. Called on the event loop. */
public interface Callers {
  /** Returns whether a name belongs to the crowd. The handshakes of other nodes come first. */
  boolean includes(String node);

  /** Returns how many handshakes beyond the usual limit may finish, whoever dials meanwhile. */
  int sparedHandshakes();

  /** Returns how many connections and inbound handshakes the process has files for. */
  int maxSockets();

  /** Returns whether the node is so young that its code is still slow. */
  default boolean hasJustStarted() {
    return false;
  }
}
