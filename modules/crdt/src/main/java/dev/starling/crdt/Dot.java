package dev.starling.crdt;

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
