package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.contract.ConnectFailure;
import io.netty.buffer.ByteBuf;

/** An action that a {@link Handshake} requests. Messages come before the result. */
sealed interface HandshakeEffect {
  /** Send these bytes, which are one message with its length prefix. */
  record Send(ByteBuf message) implements HandshakeEffect {}

  /** The handshake has succeeded. All further bytes on the socket are frames of the connection. */
  record Established(HandshakePeer peer) implements HandshakeEffect {}

  /**
   * The handshake has failed. Close the socket when all messages are sent. For the dialing side,
   * {@link ConnectFailure#ALREADY_CONNECTED} means that the peer's own dial takes precedence and
   * will establish the connection.
   */
  record Failed(ConnectFailure failure, String message) implements HandshakeEffect {}
}
