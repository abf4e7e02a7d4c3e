package dev.starling.swarm;

/** Thrown when a node cannot start or a request fails. The message gives the cause. */
public final class SwarmException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SwarmException(String message) {
    super(message);
  }

  public SwarmException(String message, Throwable cause) {
    super(message, cause);
  }
}
