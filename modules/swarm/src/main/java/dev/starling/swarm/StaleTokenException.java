package dev.starling.swarm;

import dev.starling.core.api.StarlingException;
import dev.starling.core.api.Token;

/** Thrown when a {@link Fence} refuses the token of an earlier commander. */
public final class StaleTokenException extends StarlingException {
  private static final long serialVersionUID = 1L;

  private final transient Token highest;

  public StaleTokenException(Token token, Token highest) {
    super("the token " + token + " is refused, because " + highest + " was already used");
    this.highest = highest;
  }

  /** Returns the highest token that the resource has accepted. */
  public Token highest() {
    return highest;
  }
}
