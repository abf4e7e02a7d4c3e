package dev.starling.erldist.node;

import dev.starling.erldist.term.Term;

/** Thrown when the function called by {@link ErlNode#rpc} raised an exception. */
public final class RemoteErrorException extends CallException {
  private static final long serialVersionUID = 1L;

  private final transient Term reason;

  RemoteErrorException(ErrorClass errorClass, Term reason) {
    super("the called function raised " + errorClass.atom().name() + ":" + reason);
    this.reason = reason;
  }

  public Term reason() {
    return reason;
  }
}
