package dev.starling.core.session;

import dev.starling.core.message.Message;
import dev.starling.core.port.Transport;

/** The one place through which the messages of all protocols and sessions leave a node. */
public final class Outbox {
  private final Sessions sessions;
  private final Transport transport;

  /** Creates the outbox for the peers of these sessions. */
  public Outbox(Sessions sessions, Transport transport) {
    this.sessions = sessions;
    this.transport = transport;
  }

  /**
   * Sends a message in the shortest form that the node can read. It is dropped if there is no
   * connection, or if the node lacks the feature for it.
   */
  public void send(String node, Message message) {
    Session session = sessions.get(node);
    if (session == null || session.understands(message)) {
      transport.send(node, session == null ? message : session.shortened(message));
    }
  }

  /** Pings a plain BEAM node. */
  public void pingBeam(String node, long sequence) {
    transport.pingBeam(node, sequence);
  }

  /** Closes the connection to a node, if there is one. */
  public void disconnect(String node) {
    transport.disconnect(node);
  }
}
