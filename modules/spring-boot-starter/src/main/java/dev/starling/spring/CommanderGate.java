package dev.starling.spring;

import dev.starling.swarm.CommanderTerm;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Gives a {@link CommanderOnly} method its term. */
public final class CommanderGate {
  private static final ThreadLocal<@Nullable CommanderTerm> TERM = new ThreadLocal<>();

  CommanderGate() {}

  /**
   * Returns the term in which the current thread runs a {@link CommanderOnly} method. Its token is
   * for resources that only this job may use.
   *
   * @throws IllegalStateException if this thread runs no such method
   */
  public static CommanderTerm term() {
    CommanderTerm term = TERM.get();
    if (term == null) {
      throw new IllegalStateException(
          "this thread runs no method with @CommanderOnly, or not through the proxy of its bean; a unit test supplies a term with TestTerm.begin()");
    }
    return term;
  }

  static boolean isInTerm() {
    return TERM.get() != null;
  }

  /** Sets the term of this thread, and returns the one that it had. */
  static @Nullable CommanderTerm swap(@Nullable CommanderTerm term) {
    CommanderTerm outer = TERM.get();
    TERM.set(term);
    return outer;
  }

  /** Runs {@code work} so that {@link #term} returns this term. */
  static @Nullable Object callIn(CommanderTerm term, Callable<@Nullable Object> work)
      throws Exception {
    CommanderTerm outer = swap(term);
    try {
      return work.call();
    } finally {
      swap(outer);
    }
  }
}
