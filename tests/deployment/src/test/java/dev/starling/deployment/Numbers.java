package dev.starling.deployment;

import java.util.BitSet;
import java.util.StringJoiner;

/** Writes a set of numbers as one word of a history, such as {@code 1-3,7} or {@code none}. */
final class Numbers {
  private static final String NONE = "none";

  private Numbers() {}

  static String format(BitSet numbers) {
    StringJoiner ranges = new StringJoiner(",").setEmptyValue(NONE);
    for (int first = numbers.nextSetBit(0); first >= 0; ) {
      int end = numbers.nextClearBit(first);
      ranges.add(end == first + 1 ? Integer.toString(first) : first + "-" + (end - 1));
      first = numbers.nextSetBit(end);
    }
    return ranges.toString();
  }

  static BitSet parse(String word) {
    BitSet numbers = new BitSet();
    if (!word.equals(NONE)) {
      for (String range : word.split(",", -1)) {
        String[] ends = range.split("-", 2);
        numbers.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
      }
    }
    return numbers;
  }
}
