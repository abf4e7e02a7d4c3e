package dev.starling.erldist.node;

import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;

/** The outcome of calling a registered function. */
sealed interface CallOutcome {
  record Returned(Term value) implements CallOutcome {}

  /**
   * The function raised an exception or does not exist.
   *
   * @param stack a stack trace in Erlang's format: {@code {Module, Function, ArityOrArguments, []}}
   */
  record Raised(ErrorClass errorClass, Term reason, ListTerm stack) implements CallOutcome {}
}
