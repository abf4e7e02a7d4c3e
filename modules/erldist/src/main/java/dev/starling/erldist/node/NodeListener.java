package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.PeerInfo;

/** Notified when nodes connect and disconnect. Called on the event loop, so it must not block. */
public interface NodeListener {
  /** A connection was established. Messages can be sent from now on. */
  void up(PeerInfo peer);

  /** A connection has ended. Its monitors have fired and its links are broken already. */
  void down(PeerInfo peer, CloseReason reason);

  /**
   * A node dialed this one, and the handshake failed. The name is what it said, and not proven.
   *
   * @param detail why, and from which address
   */
  default void turnedAway(String node, ConnectFailure failure, String detail) {}

  /**
   * A process that the node needs was ended by a peer or an error, and restarted.
   *
   * @param process its registered name, or else its pid
   * @param reason the exit reason
   */
  default void restarted(String process, String reason) {}

  /**
   * A message to a registered process was dropped, because it is too large or cannot be decoded.
   *
   * @param from the node that sent it
   * @param process the registered name
   */
  default void messageLost(String from, String process) {}
}
