package dev.starling.crdt;

/**
 * A node of a {@link DotTrie}: a {@link Branch}, a single {@link Leaf}, or a {@link Bucket} of
 * leaves with the same hash.
 */
abstract class TrieNode {
  /** Returns the hash that all keys below share; 0 for a branch. */
  abstract int hash();

  /** Returns the number of distinct keys below this node. */
  abstract int keys();

  /** Returns the number of dots below this node. */
  abstract int dots();

  /** Returns the size of all keys and values below this node, in bytes. */
  abstract long bytes();

  /**
   * Returns the upper half of the digest of all dots below this node. The digest is the sum of the
   * digests of the dots, so it does not depend on the order of updates. Two different sets have the
   * same digest with a probability of about 2<sup>-128</sup>.
   */
  abstract long sumHigh();

  /** Returns the lower half of the digest. */
  abstract long sumLow();

  final boolean sameDots(TrieNode that) {
    if (this == that) {
      return true;
    }
    if (this instanceof Branch one && that instanceof Branch other) {
      return one.sameSums(other);
    }
    if (this instanceof Leaf one && that instanceof Leaf other) {
      return one.hasDot(other.replica, other.counter);
    }
    return sumHigh() == that.sumHigh() && sumLow() == that.sumLow() && dots() == that.dots();
  }
}
