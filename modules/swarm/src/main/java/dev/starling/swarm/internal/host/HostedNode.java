package dev.starling.swarm.internal.host;

import java.util.function.Predicate;

/** Implemented by a real node. Thread-safe. */
public interface HostedNode {
  /** Returns whether this node has been ready, and now lacks at most a majority or a commander. */
  boolean keepsServing();

  /** Logs a warning if the program reads a collection before its entries have arrived. */
  void reportEarlyReads();

  /**
   * Ends the present tasks and handlers of the program, and waits for the tasks as {@code close}
   * does. The node goes on serving calls, and the jobs of the {@link JobBoard} stay.
   *
   * @param keptTopics selects by name the topics whose subscribers stay
   */
  void endCallbacks(Predicate<String> keptTopics);
}
