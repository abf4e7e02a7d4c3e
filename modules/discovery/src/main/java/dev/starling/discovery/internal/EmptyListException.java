package dev.starling.discovery.internal;

import java.io.IOException;

/** A service has answered that it knows no such name. That may be a typo, or a new swarm. */
public final class EmptyListException extends IOException {
  private static final long serialVersionUID = 1L;

  public EmptyListException(String message) {
    super(message);
  }
}
