package dev.starling.swarm.discovery;

/** Thrown when a strategy cannot start. The message names the setting and the cause. */
public final class DiscoveryException extends Exception {
  private static final long serialVersionUID = 1L;

  public DiscoveryException(String message) {
    super(message);
  }

  public DiscoveryException(String message, Throwable cause) {
    super(message, cause);
  }
}
