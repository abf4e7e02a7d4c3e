package dev.starling.swarm.internal.host;

/** A restricted leaf lacks the grant for a call that has no exception with reasons of its own. */
public final class NotGrantedException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public NotGrantedException(String message) {
    super(message);
  }
}
