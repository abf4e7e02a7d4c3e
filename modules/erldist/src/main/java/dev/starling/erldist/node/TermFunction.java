package dev.starling.erldist.node;

import dev.starling.erldist.term.Term;

/** A function that other nodes can call. */
@FunctionalInterface
public interface TermFunction {
  /**
   * Runs the function and returns its result. Throw an {@link ErlangException} to raise a specific
   * exception at the caller.
   */
  Term call(RemoteCall call) throws Exception;
}
