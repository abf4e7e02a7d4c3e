package dev.starling.core.restricted.base;

import dev.starling.core.slice.Slices;

/**
 * How much of one kind of work a step of the event loop may do. The same loop renews the leader's
 * lease, so work that grows with the fleet or with an import must leave its rest to later steps.
 * The unit is about what it takes to hash or send one key.
 */
final class Slice {
  /** The rest follows after this time, in which the loop reads its sockets. */
  static final long PAUSE_NANOS = 1_000_000;

  /** The cost of a message to one leaf, without its keys. */
  static final int LEAF = 16;

  /** Where several leaves wait, one gets this many keys before it is the turn of the next. */
  static final int SHARE = 256;

  private int left;

  Slice(Slices slices) {
    this(unitsOf(slices));
  }

  Slice(int units) {
    this.left = units;
  }

  /** A slice has room for messages to twice as many leaves as other protocols visit in a step. */
  static int unitsOf(Slices slices) {
    return 2 * slices.size() * LEAF;
  }

  boolean hasRoom() {
    return left > 0;
  }

  int left() {
    return left;
  }

  void spend(int units) {
    left -= units;
  }
}
