package dev.starling.erldist.node;

/** Thrown when the called process or registered name does not exist. */
public final class NoProcessException extends CallException {
  private static final long serialVersionUID = 1L;

  NoProcessException(String message) {
    super(message);
  }
}
