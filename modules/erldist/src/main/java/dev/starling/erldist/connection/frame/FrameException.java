package dev.starling.erldist.connection.frame;

/** Thrown for a malformed frame. It has no stack trace, because a peer can cause it at any rate. */
public final class FrameException extends Exception {
  private static final long serialVersionUID = 1L;

  FrameException(String message) {
    super(message, null, false, false);
  }
}
