package dev.starling.core.port;

import dev.starling.core.message.Message;

/**
 * Connections to other nodes. Calls return immediately. Their results are later inputs to the core,
 * never made within the call.
 */
public interface Transport extends CommsTransport {
  /**
   * Connects to a node. The result is exactly one call of {@code SessionManager.handleConnected} or
   * {@code handleDialFailed}.
   */
  void dial(String node);

  /** Closes the connection to a node, if there is one. */
  void disconnect(String node);

  /** Sends to a Starling node. Without a connection the message is dropped. */
  void send(String node, Message message);

  /**
   * Returns the nanoseconds since anything was received from a node, including parts of a message;
   * {@link Long#MAX_VALUE} without a connection, or if that is not known.
   */
  default long silentNanos(String node) {
    return Long.MAX_VALUE;
  }

  /** Pings a plain BEAM node, as {@code net_adm:ping} does. */
  void pingBeam(String node, long sequence);
}
