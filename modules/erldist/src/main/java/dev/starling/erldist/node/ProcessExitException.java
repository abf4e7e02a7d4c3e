package dev.starling.erldist.node;

import dev.starling.erldist.term.Term;

/** Thrown when the called process ended before it replied. */
public final class ProcessExitException extends CallException {
  private static final long serialVersionUID = 1L;

  private final transient Term reason;

  ProcessExitException(Term reason) {
    super("the called process ended: " + reason);
    this.reason = reason;
  }

  public Term reason() {
    return reason;
  }
}
