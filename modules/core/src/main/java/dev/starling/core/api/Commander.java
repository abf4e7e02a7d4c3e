package dev.starling.core.api;

/**
 * The node that commands the swarm, as this node sees it.
 *
 * @param incarnation distinguishes the commander's process from earlier ones with the same node
 *     name; usually its start time in microseconds since the epoch
 * @param token the fencing token of this command; attach it to each request to a resource that only
 *     the commander may use
 */
public record Commander(long incarnation, Token token) {
  /** The full node name of the commander. */
  public String node() {
    return token.node();
  }
}
