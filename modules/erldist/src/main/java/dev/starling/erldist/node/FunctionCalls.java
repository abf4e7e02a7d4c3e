package dev.starling.erldist.node;

import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TermMemory;
import dev.starling.erldist.term.TupleTerm;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls registered functions. A call of an unregistered function raises {@code undef}, as on a BEAM
 * node without that function. Must be used on the event loop.
 */
final class FunctionCalls {
  private final NodeContext context;
  private final FunctionTable functions;
  private int activeCalls;

  FunctionCalls(NodeContext context, FunctionTable functions) {
    this.context = context;
    this.functions = functions;
  }

  /**
   * Returns whether {@link NodeLimits#maxFunctionCalls()} is reached, and counts that as an
   * anomaly.
   */
  boolean isFull() {
    int limit = context.limits().maxFunctionCalls();
    if (activeCalls < limit) {
      return false;
    }
    context
        .anomalies()
        .report(Anomaly.LIMIT_REACHED, () -> "maxFunctionCalls of " + limit + " reached");
    return true;
  }

  /**
   * Calls a function. Must not be called while {@link #isFull}. {@code done} runs on the event
   * loop, possibly before this method returns.
   */
  void start(RemoteCall call, Consumer<CallOutcome> done) {
    AsyncTermFunction function =
        functions.find(call.module(), call.function(), call.arguments().size());
    if (function == null) {
      noteUndefined(call);
      done.accept(undefined(call));
      return;
    }
    long bytes = 0;
    for (Term argument : call.arguments()) {
      bytes += TermMemory.bytes(argument);
    }
    if (!context.messageMemory().reserve(bytes)) {
      context
          .anomalies()
          .report(Anomaly.LIMIT_REACHED, () -> "no memory for the arguments of " + name(call));
      done.accept(raised(call, ErrorClass.ERROR, Atoms.SYSTEM_LIMIT));
      return;
    }
    activeCalls++;
    long reserved = bytes;
    Consumer<CallOutcome> finish =
        outcome ->
            context.run(() -> {
              activeCalls--;
              context.messageMemory().release(reserved);
              done.accept(outcome);
            });
    invoke(function, call, finish);
  }

  private void invoke(AsyncTermFunction function, RemoteCall call, Consumer<CallOutcome> finish) {
    CompletionStage<Term> answer;
    try {
      answer = Objects.requireNonNull(function.call(call), "the function returned null");
    } catch (Throwable t) {
      finish.accept(failed(call, t));
      return;
    }
    answer.whenComplete((value, failure) ->
        finish.accept(failure == null ? new CallOutcome.Returned(value) : failed(call, failure)));
  }

  private CallOutcome failed(RemoteCall call, Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof ErlangException raised) {
      return raised(call, raised.errorClass(), raised.reason());
    }
    context.run(() -> noteFailed(call, cause));
    return raised(call, ErrorClass.ERROR, JavaErrors.reason(cause));
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
    return cause == null ? failure : cause;
  }

  private static CallOutcome undefined(RemoteCall call) {
    ListTerm stack = stack(call, new ListTerm(call.arguments()));
    return new CallOutcome.Raised(ErrorClass.ERROR, Atoms.UNDEF, stack);
  }

  private static CallOutcome raised(RemoteCall call, ErrorClass errorClass, Term reason) {
    ListTerm stack = stack(call, IntegerTerm.of(call.arguments().size()));
    return new CallOutcome.Raised(errorClass, reason, stack);
  }

  private static ListTerm stack(RemoteCall call, Term arityOrArguments) {
    return ListTerm.of(
        TupleTerm.of(call.module(), call.function(), arityOrArguments, ListTerm.EMPTY));
  }

  private void noteUndefined(RemoteCall call) {
    context
        .anomalies()
        .report(
            Anomaly.UNDELIVERABLE,
            () -> "call of " + name(call) + ", which is not registered here");
  }

  private void noteFailed(RemoteCall call, @Nullable Throwable cause) {
    context
        .anomalies()
        .report(Anomaly.HANDLER_FAILED, cause, () -> "the function " + name(call) + " threw");
  }

  private static String name(RemoteCall call) {
    return call.module().name()
        + ":"
        + call.function().name()
        + "/"
        + call.arguments().size()
        + " by a process of "
        + call.node();
  }
}
