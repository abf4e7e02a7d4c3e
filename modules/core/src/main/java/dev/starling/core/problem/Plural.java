package dev.starling.core.problem;

/** Puts a number before the words that agree with it. */
public final class Plural {
  private Plural() {}

  /** For a noun whose plural ends with an added "s". */
  public static String of(long count, String noun) {
    return of(count, noun, noun + "s");
  }

  public static String of(long count, String one, String many) {
    return count + " " + (count == 1 ? one : many);
  }
}
