package dev.starling.swarm.internal.host;

/** Implemented by a real node. Thread-safe. */
public interface HostedNode {
  /** Returns whether this node has been ready, and now lacks at most a majority or a commander. */
  boolean keepsServing();

  /** Logs a warning if the program reads a collection before its entries have arrived. */
  void reportEarlyReads();
}
