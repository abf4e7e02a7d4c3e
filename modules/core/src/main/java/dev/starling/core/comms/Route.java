package dev.starling.core.comms;

/**
 * A route to a node that is not connected.
 *
 * @param via the neighbor that relays messages to the node
 * @param links number of links on the route, at least 2
 * @param costMicros sum of the round-trip times, in microseconds; routes through preferred relays
 *     cost less. 0 if unknown
 * @param sinceNanos since when there has been any route to the node without interruption
 */
public record Route(
    String node,
    long incarnation,
    long creation,
    String via,
    int links,
    long costMicros,
    long sinceNanos) {
  boolean isBetterThan(Route other) {
    return links != other.links ? links < other.links : costMicros < other.costMicros;
  }

  /** Returns whether the route is so much better that switching to it will not cause flapping. */
  boolean isMuchBetterThan(Route other) {
    return links != other.links ? links < other.links : costMicros < other.costMicros / 2;
  }
}
