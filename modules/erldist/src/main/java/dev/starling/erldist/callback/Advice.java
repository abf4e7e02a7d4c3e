package dev.starling.erldist.callback;

import java.util.function.UnaryOperator;

/**
 * Advice in the log names the options of the command line. A framework that has its own names for
 * the settings replaces them here, for the whole process.
 */
public final class Advice {
  private static volatile UnaryOperator<String> wording = UnaryOperator.identity();

  private Advice() {}

  /** Sets a function that is quick, and adds no quotes or braces, which formats would interpret. */
  public static void reword(UnaryOperator<String> next) {
    wording = next;
  }

  /** Returns a text in the words of the user. */
  public static String of(String text) {
    return wording.apply(text);
  }
}
