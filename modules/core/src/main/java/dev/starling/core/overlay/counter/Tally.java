package dev.starling.core.overlay.counter;

import dev.starling.crdt.Replica;
import org.jspecify.annotations.Nullable;

/**
 * The name under which one process counts: {@code NODE#INCARNATION}, or {@code NODE#INCARNATION.N}
 * after it has passed on N earlier ones. No other process adds under this name.
 */
record Tally(String node, long incarnation, int number) {
  static final char SEPARATOR = '#';

  /** Returns the first tally of a process. */
  static Tally of(Replica process) {
    return new Tally(process.node(), process.incarnation(), 0);
  }

  /** Returns null if the text is no tally, such as the bare name of a node. */
  static @Nullable Tally parse(String text) {
    int separator = text.indexOf(SEPARATOR);
    if (separator < 0) {
      return null;
    }
    int dot = text.indexOf('.', separator);
    try {
      return new Tally(
          text.substring(0, separator),
          Long.parseLong(text.substring(separator + 1, dot < 0 ? text.length() : dot)),
          dot < 0 ? 0 : Integer.parseInt(text.substring(dot + 1)));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Returns the 64-bit digest that stands for a tally in pages. */
  static long id(String tally) {
    return Replica.of(tally).digest();
  }

  Replica process() {
    return Replica.of(node, incarnation);
  }

  Tally next() {
    return new Tally(node, incarnation, number + 1);
  }

  @Override
  public String toString() {
    return node + SEPARATOR + incarnation + (number == 0 ? "" : "." + number);
  }
}
