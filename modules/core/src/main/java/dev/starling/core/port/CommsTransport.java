package dev.starling.core.port;

import dev.starling.core.api.Value;

/** What messages of users need of connections, beside {@link ProtocolEffects#send}. */
public interface CommsTransport {
  /**
   * Sends {@code {swarm_msg, Body}} to the process {@code swarm_comms} on a plain BEAM node.
   *
   * @param urgent whether the message may overtake larger ones that are not urgent
   */
  void sendPlain(String node, Value body, boolean urgent);

  /** Returns the number of bytes that wait to be sent to a node; 0 without a connection. */
  long pendingBytes(String node);

  /**
   * Returns how many of the pending bytes a message that is sent now cannot overtake. These are all
   * of them if the transport does not fragment large messages.
   */
  default long committedBytes(String node) {
    return pendingBytes(node);
  }

  /** Returns whether a ping that is sent now could overtake a pending urgent message. */
  default boolean holdsUrgent(String node) {
    return pendingBytes(node) > 0;
  }

  /**
   * Requests one call of {@code CommsManager.handleReady}, once so few bytes are pending that
   * further messages do not delay urgent ones. May be called repeatedly.
   */
  void awaitReady(String node);
}
