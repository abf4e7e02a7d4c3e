package dev.starling.spring;

import dev.starling.spring.internal.jobs.ThreadTerm;
import dev.starling.swarm.CommanderTerm;

/** Gives a {@link CommanderOnly} method its term. */
public final class CommanderGate {

  CommanderGate() {}

  /**
   * Returns the term in which the current thread runs a {@link CommanderOnly} method. Its token is
   * for resources that only this job may use.
   *
   * @throws IllegalStateException if this thread runs no such method
   */
  public static CommanderTerm term() {
    CommanderTerm term = ThreadTerm.current();
    if (term == null) {
      throw new IllegalStateException(
          "this thread runs no method with @CommanderOnly, or not through the proxy of its bean; a unit test supplies a term with TestTerm.begin()");
    }
    return term;
  }
}
