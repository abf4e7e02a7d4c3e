package dev.starling.compat.fleets;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One base and its leaves, each on a link of its own.
 *
 * @param overloaded whether the common keys change faster than the links carry them
 */
record Fleet(boolean wide, int leaves, boolean restricted, boolean overloaded) {
  static List<Fleet> all() {
    List<Fleet> all = new ArrayList<>();
    for (boolean wide : List.of(false, true)) {
      for (int leaves : List.of(1, 10, 150)) {
        for (boolean restricted : List.of(true, false)) {
          all.add(new Fleet(wide, leaves, restricted, false));
          all.add(new Fleet(wide, leaves, restricted, true));
        }
      }
    }
    return all;
  }

  /** The largest fleets run briefly, because they take most of the processor time. */
  int seconds() {
    return leaves > 100 ? 40 : 120;
  }

  /** The rates differ by up to a half, so that no two leaves lag alike. */
  long bitsPerSecond(int leaf) {
    long slowest = wide ? 192_000 : 9_600;
    return slowest + slowest / 2 * leaf / leaves;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%-6s %3d %-10s %s",
        wide ? "wide" : "narrow",
        leaves,
        restricted ? "restricted" : "full",
        overloaded ? "above" : "below");
  }
}
