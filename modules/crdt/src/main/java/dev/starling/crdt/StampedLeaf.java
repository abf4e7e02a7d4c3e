package dev.starling.crdt;

/** A live write of a {@link CausalStore}. */
final class StampedLeaf extends Leaf {
  final long stamp;
  final Object value;

  /** Stored, since the trie asks for it at each change near this leaf. */
  private final int bytes;

  StampedLeaf(Object key, int hash, Dot dot, long stamp, Object value) {
    super(key, hash, dot.replica(), dot.counter());
    this.stamp = stamp;
    this.value = value;
    this.bytes = (int) Math.min(Sized.of(key) + Sized.of(value), Integer.MAX_VALUE);
  }

  @Override
  long bytes() {
    return bytes;
  }

  /**
   * Returns whether this write takes precedence over {@code other}, a concurrent write of the same
   * key.
   */
  boolean isNewerThan(StampedLeaf other) {
    if (stamp != other.stamp) {
      return stamp > other.stamp;
    }
    return compareDots(this, other) > 0;
  }
}
