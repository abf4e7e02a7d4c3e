package dev.starling.swarm.discovery;

/**
 * Finds other nodes. A strategy only reports node names. The swarm decides when to connect to them,
 * and a strategy never causes a disconnect.
 *
 * <p>The artifact {@code starling} includes all strategies, through {@code starling-discovery}.
 */
public interface DiscoveryStrategy {
  /** Returns the name of the strategy on the command line and in events, such as {@code gossip}. */
  String name();

  /**
   * Returns how many nodes found by this strategy the swarm keeps as candidates at the same time.
   */
  default int maxCandidates() {
    return 1_024;
  }

  /**
   * Starts the search and returns without waiting for results. The strategy runs on its own threads
   * until it is closed.
   *
   * @throws DiscoveryException if the strategy cannot work with its settings on this machine
   */
  Running start(DiscoveryContext context) throws DiscoveryException;

  /** A running strategy. */
  interface Running extends AutoCloseable {
    /** Stops the strategy. After this method returns, it sends and reports nothing. */
    @Override
    void close();
  }
}
