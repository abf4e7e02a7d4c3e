package dev.starling.erldist.connection;

/** Thrown while a message is handled, to end the handshake. */
final class HandshakeException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ConnectFailure failure;

  HandshakeException(ConnectFailure failure, String message) {
    super(message);
    this.failure = failure;
  }

  ConnectFailure failure() {
    return failure;
  }
}
