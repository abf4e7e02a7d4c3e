package dev.starling.crdt;

/** One live dot of a {@link DotTrie}, with the key it was written for. */
class Leaf extends TrieNode {
  final Object key;
  final int hash;
  final Replica replica;
  final long counter;

  /**
   * @param hash determines the position in the trie; equal keys must have the same hash on every
   *     replica
   */
  Leaf(Object key, int hash, Replica replica, long counter) {
    this.key = key;
    this.hash = hash;
    this.replica = replica;
    this.counter = counter;
  }

  final boolean hasDot(Replica dotReplica, long dotCounter) {
    return counter == dotCounter && replica.equals(dotReplica);
  }

  /** Compares the dots of two leaves as {@link Dot#compareTo} does, without allocating them. */
  static int compareDots(Leaf one, Leaf other) {
    int order = one.replica.compareTo(other.replica);
    return order != 0 ? order : Long.compare(one.counter, other.counter);
  }

  /** Returns the index of the leaf with this dot, or -1. */
  static int indexOf(Leaf[] leaves, Replica replica, long counter) {
    for (int i = 0; i < leaves.length; i++) {
      if (leaves[i].hasDot(replica, counter)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns whether one of {@code leaves} has the same dot as {@code leaf}. */
  static boolean contains(Leaf[] leaves, Leaf leaf) {
    return indexOf(leaves, leaf.replica, leaf.counter) >= 0;
  }

  final Dot dot() {
    return new Dot(replica, counter);
  }

  @Override
  final int hash() {
    return hash;
  }

  @Override
  final int keys() {
    return 1;
  }

  @Override
  final int dots() {
    return 1;
  }

  @Override
  long bytes() {
    return 0;
  }

  /** Covers only the dot, since a dot identifies the key and value that were written with it. */
  @Override
  final long sumHigh() {
    return Digests.finish(replica.digest() + counter * Digests.START);
  }

  @Override
  final long sumLow() {
    return Digests.finish((replica.digest() ^ counter) * 0xd6e8_feb8_6659_fd93L + counter);
  }
}
