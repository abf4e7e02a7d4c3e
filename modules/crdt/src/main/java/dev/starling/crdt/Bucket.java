package dev.starling.crdt;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Two or more leaves with the same hash: concurrent writes of one key, or keys whose hashes
 * collide. Sorted by dot, so that every replica has the same order.
 */
final class Bucket extends TrieNode {
  final Leaf[] leaves;

  // Stored, since the branch above asks for them at each change.
  private final int keys;
  private final long bytes;
  private final long sumHigh;
  private final long sumLow;

  Bucket(Leaf[] leaves) {
    this.leaves = leaves;
    this.keys = countKeys(leaves);
    long allBytes = 0;
    long high = 0;
    long low = 0;
    for (Leaf leaf : leaves) {
      allBytes += leaf.bytes();
      high += leaf.sumHigh();
      low += leaf.sumLow();
    }
    this.bytes = allBytes;
    this.sumHigh = high;
    this.sumLow = low;
  }

  private static int countKeys(Leaf[] leaves) {
    Object first = leaves[0].key;
    Set<Object> others = Set.of();
    for (Leaf leaf : leaves) {
      if (!leaf.key.equals(first)) {
        others = others.isEmpty() ? new HashSet<>() : others;
        others.add(leaf.key);
      }
    }
    return 1 + others.size();
  }

  /**
   * Returns the canonical node for leaves that have the same hash and are sorted by dot; null for
   * none.
   */
  static @Nullable TrieNode of(Leaf[] leaves) {
    return switch (leaves.length) {
      case 0 -> null;
      case 1 -> leaves[0];
      default -> new Bucket(leaves);
    };
  }

  @Override
  int hash() {
    return leaves[0].hash;
  }

  @Override
  int keys() {
    return keys;
  }

  @Override
  int dots() {
    return leaves.length;
  }

  @Override
  long bytes() {
    return bytes;
  }

  @Override
  long sumHigh() {
    return sumHigh;
  }

  @Override
  long sumLow() {
    return sumLow;
  }
}
