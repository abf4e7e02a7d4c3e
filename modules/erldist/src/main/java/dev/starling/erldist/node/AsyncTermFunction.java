package dev.starling.erldist.node;

import dev.starling.erldist.term.Term;
import java.util.concurrent.CompletionStage;

/** A function that other nodes can call and that returns its result asynchronously. */
@FunctionalInterface
public interface AsyncTermFunction {
  /**
   * Runs the function. The returned stage may complete on any thread. If it fails with an {@link
   * ErlangException}, the caller gets the exception that it describes.
   */
  CompletionStage<Term> call(RemoteCall call) throws Exception;
}
