package dev.starling.spring.internal.jobs;

import dev.starling.spring.CommanderGate;
import dev.starling.swarm.CommanderTerm;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Holds the term of each thread, which applications read through {@link CommanderGate}. */
public final class ThreadTerm {
  private static final ThreadLocal<@Nullable CommanderTerm> TERM = new ThreadLocal<>();

  private ThreadTerm() {}

  public static @Nullable CommanderTerm current() {
    return TERM.get();
  }

  public static boolean isInTerm() {
    return TERM.get() != null;
  }

  /** Sets the term of this thread, and returns the one that it had. */
  public static @Nullable CommanderTerm swap(@Nullable CommanderTerm term) {
    CommanderTerm outer = TERM.get();
    TERM.set(term);
    return outer;
  }

  /** Runs {@code work} so that {@link #current} returns this term. */
  public static @Nullable Object callIn(CommanderTerm term, Callable<@Nullable Object> work)
      throws Exception {
    CommanderTerm outer = swap(term);
    try {
      return work.call();
    } finally {
      swap(outer);
    }
  }
}
