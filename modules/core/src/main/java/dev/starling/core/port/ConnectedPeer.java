package dev.starling.core.port;

/**
 * The node at the other end of a connection.
 *
 * @param node the full node name
 * @param creation distinguishes processes with the same node name, unsigned 32 bits
 * @param visible false for a hidden node, which other nodes do not list in {@code nodes()}
 * @param dialed whether this node opened the connection
 * @param handshakeNanos how long the handshake took
 */
public record ConnectedPeer(
    String node, long creation, boolean visible, boolean dialed, long handshakeNanos) {
  /**
   * Returns whether the peer may get messages before it has sent a hello. A hidden node that
   * connects may be a tool like {@code erl_call}, which takes the next message for its answer.
   */
  public boolean takesFirstMessage() {
    return visible || dialed;
  }
}
