package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.contract.ConnectFailure;

/** Thrown while a message is handled, to end the handshake. */
public final class HandshakeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ConnectFailure failure;

  public HandshakeException(ConnectFailure failure, String message) {
    super(message);
    this.failure = failure;
  }

  ConnectFailure failure() {
    return failure;
  }
}
