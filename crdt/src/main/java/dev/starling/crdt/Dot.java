package dev.starling.crdt;

import org.jspecify.annotations.Nullable;

/**
 * The identity of one change: a replica and the number of the change on that replica, counted from
 * 1. A dot is never reused.
 */
public record Dot(Replica replica, long counter) implements Comparable<Dot> {
  public Dot {
    if (counter < 1) {
      throw new IllegalArgumentException("a counter is at least 1, got " + counter);
    }
  }

  /** Written by hand, since the generated method is slow until the JVM has compiled it. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Dot that && counter == that.counter && replica.equals(that.replica);
  }

  @Override
  public int hashCode() {
    return 31 * replica.hashCode() + Long.hashCode(counter);
  }

  /** By replica, then by counter. */
  @Override
  public int compareTo(Dot that) {
    int order = replica.compareTo(that.replica);
    return order != 0 ? order : Long.compare(counter, that.counter);
  }

  @Override
  public String toString() {
    return replica + ":" + counter;
  }
}
