package dev.starling.core.mapping;

import java.util.List;

/**
 * Tells of maps that were read as a subtype of a sealed interface although none of their fields
 * belongs to it. Values are read without a node, and the core does not log, so the process has one
 * listener.
 */
public final class Guesses {
  /** Runs on the thread that reads. */
  @FunctionalInterface
  public interface Listener {
    /** A map with these fields, and without {@code @type}, was taken for {@code subtype}. */
    void handleGuess(Class<?> sealed, Class<?> subtype, List<String> fields);
  }

  private static volatile Listener listener = (declared, subtype, fields) -> {};

  private Guesses() {}

  /** Replaces the listener. */
  public static void listen(Listener next) {
    listener = next;
  }

  /** Returns the listener. */
  public static Listener listener() {
    return listener;
  }
}
