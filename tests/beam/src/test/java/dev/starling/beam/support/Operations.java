package dev.starling.beam.support;

import java.util.Map;
import java.util.TreeMap;

/** Numbered writes and removals of a test, and the state that results from them. */
public final class Operations {
  static final int MAX_OUTSTANDING = 16;
  private static final int KEYS = 40;

  private Operations() {}

  static long key(long number) {
    return number % KEYS;
  }

  static boolean isRemoval(long number) {
    return number % 7 == 6;
  }

  /** Applies one operation to the expected state. */
  static void apply(long number, Map<String, String> state, String prefix) {
    String id = prefix + key(number);
    if (isRemoval(number)) {
      state.remove(id);
    } else {
      state.put(id, Long.toString(number));
    }
  }

  /**
   * Returns the number of operations that are contained in the state {@code after}, or -1 if no
   * valid number results in it. Operations up to {@code acknowledged} must be contained, and
   * operations above {@code attempted} must not.
   */
  public static long outcome(
      Map<String, String> before,
      Map<String, String> after,
      String prefix,
      long from,
      long acknowledged,
      long attempted) {
    Map<String, String> state = new TreeMap<>(before);
    for (long number = from; number <= attempted + 1; number++) {
      if (number > acknowledged && state.equals(after)) {
        return number - from;
      }
      apply(number, state, prefix);
    }
    return -1;
  }
}
