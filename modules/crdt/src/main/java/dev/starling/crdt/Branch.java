package dev.starling.crdt;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An inner node with up to 32 children, selected by five bits of the hash. The root uses the most
 * significant bits.
 */
final class Branch extends TrieNode {
  static final int BITS = 5;

  /** Bit i is set if there is a child for the value i of the five bits. */
  final int bitmap;

  final TrieNode[] children;
  private final int keys;
  private final int dots;
  private final long bytes;
  private final long sumHigh;
  private final long sumLow;

  /** The sum of {@link #weighted} over all children; see {@link #differingChildren}. */
  private final int weightedSum;

  private Branch(
      int bitmap,
      TrieNode[] children,
      int keys,
      int dots,
      long bytes,
      long sumHigh,
      long sumLow,
      int weightedSum) {
    this.bitmap = bitmap;
    this.children = children;
    this.keys = keys;
    this.dots = dots;
    this.bytes = bytes;
    this.sumHigh = sumHigh;
    this.sumLow = sumLow;
    this.weightedSum = weightedSum;
  }

  /**
   * Multiplies 32 bits of the digest of a child by its position, 0 to 31. The product may overflow.
   *
   * @param bits the lowest set bit is the position
   */
  private static int weighted(int bits, long sumHigh) {
    return Integer.numberOfTrailingZeros(bits) * (int) sumHigh;
  }

  /**
   * Returns the canonical node for these children: null for none, the child itself if it is the
   * only one and not a branch, otherwise a branch.
   */
  static @Nullable TrieNode of(int bitmap, TrieNode[] children) {
    if (children.length == 0) {
      return null;
    }
    if (children.length == 1 && !(children[0] instanceof Branch)) {
      return children[0];
    }
    return create(bitmap, children);
  }

  /** Creates a branch even if the canonical node is not one. For intermediate results only. */
  static Branch create(int bitmap, TrieNode... children) {
    int keys = 0;
    int dots = 0;
    long bytes = 0;
    long sumHigh = 0;
    long sumLow = 0;
    int weightedSum = 0;
    int rest = bitmap;
    for (TrieNode child : children) {
      weightedSum += weighted(rest, child.sumHigh());
      rest &= rest - 1;
      keys += child.keys();
      dots += child.dots();
      bytes += child.bytes();
      sumHigh += child.sumHigh();
      sumLow += child.sumLow();
    }
    return new Branch(bitmap, children, keys, dots, bytes, sumHigh, sumLow, weightedSum);
  }

  /**
   * Builds a changed copy of a branch. Updates the sums by the difference of the changed children
   * and does not read the others.
   */
  static final class Edit {
    private final Branch base;
    private final TrieNode[] children;
    private int bitmap;
    private int size;
    private boolean changed;
    private int keys;
    private int dots;
    private long bytes;
    private long sumHigh;
    private long sumLow;
    private int weightedSum;

    /**
     * @param bits the positions that may have a child in the result
     */
    Edit(Branch base, int bits) {
      this.base = base;
      this.children = new TrieNode[Integer.bitCount(bits)];
      this.keys = base.keys;
      this.dots = base.dots;
      this.bytes = base.bytes;
      this.sumHigh = base.sumHigh;
      this.sumLow = base.sumLow;
      this.weightedSum = base.weightedSum;
    }

    /**
     * Appends the next child. Must be called with ascending bits.
     *
     * @param before the child of the original branch at {@code bit}, or null
     * @param after the child that replaces it, or null
     */
    void append(int bit, @Nullable TrieNode before, @Nullable TrieNode after) {
      if (after != null) {
        bitmap |= bit;
        children[size++] = after;
      }
      if (after == before) {
        return;
      }
      changed = true;
      if (before != null) {
        keys -= before.keys();
        dots -= before.dots();
        bytes -= before.bytes();
        sumHigh -= before.sumHigh();
        sumLow -= before.sumLow();
        weightedSum -= weighted(bit, before.sumHigh());
      }
      if (after != null) {
        keys += after.keys();
        dots += after.dots();
        bytes += after.bytes();
        sumHigh += after.sumHigh();
        sumLow += after.sumLow();
        weightedSum += weighted(bit, after.sumHigh());
      }
    }

    /**
     * Returns the canonical node, as {@link Branch#of} does, or the original branch if nothing
     * changed.
     */
    @Nullable TrieNode result() {
      if (!changed) {
        return base;
      }
      if (size == 0) {
        return null;
      }
      if (size == 1 && !(children[0] instanceof Branch)) {
        return children[0];
      }
      TrieNode[] all = size == children.length ? children : Arrays.copyOf(children, size);
      return new Branch(bitmap, all, keys, dots, bytes, sumHigh, sumLow, weightedSum);
    }
  }

  /**
   * Joins two nodes with different hashes, neither of them a branch, at the level of {@code shift}.
   */
  static Branch pair(TrieNode one, TrieNode other, int shift) {
    int bitOfOne = bit(one.hash(), shift);
    int bitOfOther = bit(other.hash(), shift);
    if (bitOfOne == bitOfOther) {
      return create(bitOfOne, pair(one, other, shift + BITS));
    }
    boolean inOrder = Integer.compareUnsigned(bitOfOne, bitOfOther) < 0;
    return inOrder
        ? create(bitOfOne | bitOfOther, one, other)
        : create(bitOfOne | bitOfOther, other, one);
  }

  /**
   * Returns the bit that selects the child for {@code hash}. The {@code shift} is 0 at the root.
   */
  static int bit(int hash, int shift) {
    return 1 << ((hash << shift) >>> (Integer.SIZE - BITS));
  }

  /** Returns the child at {@code bit}, which must be set in {@link #bitmap}. */
  TrieNode child(int bit) {
    return children[index(bit)];
  }

  @Nullable TrieNode childOrNull(int bit) {
    return (bitmap & bit) == 0 ? null : child(bit);
  }

  /**
   * Returns a bitmap of the positions at which the two branches have different children.
   *
   * <p>Reading a child usually causes a cache miss, so this method reads as few as possible. The
   * digest of a branch is the sum of the digests of its children. The method starts with the
   * difference between the two sums, subtracts the difference of each changed child, and stops at
   * zero. If only one changed child is left, the weighted sums give its position. A wrong guess
   * costs time, but does not change the result.
   */
  int differingChildren(Branch that) {
    long high = sumHigh - that.sumHigh;
    long low = sumLow - that.sumLow;
    int weighted = weightedSum - that.weightedSum;
    int unread = bitmap | that.bitmap;
    int differing = 0;
    int guessed = guess(unread, high, weighted);
    while ((high | low) != 0 && unread != 0) {
      int bit = guessed != 0 ? guessed : Integer.lowestOneBit(unread);
      unread &= ~bit;
      guessed = 0;
      TrieNode one = childOrNull(bit);
      TrieNode other = that.childOrNull(bit);
      if (one == null || other == null || !one.sameDots(other)) {
        differing |= bit;
        long childHigh = (one == null ? 0 : one.sumHigh()) - (other == null ? 0 : other.sumHigh());
        high -= childHigh;
        low -= (one == null ? 0 : one.sumLow()) - (other == null ? 0 : other.sumLow());
        weighted -= weighted(bit, childHigh);
        guessed = guess(unread, high, weighted);
      }
    }
    return differing;
  }

  /** Returns the bit of the changed child, assuming that there is only one; 0 if none matches. */
  private static int guess(int bits, long high, int weighted) {
    for (int rest = bits; rest != 0; rest &= rest - 1) {
      if (weighted(rest, high) == weighted) {
        return Integer.lowestOneBit(rest);
      }
    }
    return 0;
  }

  private int index(int bit) {
    return Integer.bitCount(bitmap & (bit - 1));
  }

  /** Replaces, adds or (if {@code child} is null) removes the child at {@code bit}. */
  @Nullable TrieNode with(int bit, @Nullable TrieNode child) {
    int index = index(bit);
    if ((bitmap & bit) == 0) {
      return child == null ? this : inserted(bit, index, child);
    }
    if (child == null) {
      return removed(bit, index);
    }
    TrieNode old = children[index];
    if (old == child) {
      return this;
    }
    if (children.length == 1 && !(child instanceof Branch)) {
      return child;
    }
    // Until the optimizing compiler has run, clone() is a slow call into the JVM.
    TrieNode[] next = new TrieNode[children.length];
    System.arraycopy(children, 0, next, 0, next.length);
    next[index] = child;
    long moreHigh = child.sumHigh() - old.sumHigh();
    return new Branch(
        bitmap,
        next,
        keys - old.keys() + child.keys(),
        dots - old.dots() + child.dots(),
        bytes - old.bytes() + child.bytes(),
        sumHigh + moreHigh,
        sumLow - old.sumLow() + child.sumLow(),
        weightedSum + weighted(bit, moreHigh));
  }

  private Branch inserted(int bit, int index, TrieNode child) {
    TrieNode[] next = new TrieNode[children.length + 1];
    System.arraycopy(children, 0, next, 0, index);
    next[index] = child;
    System.arraycopy(children, index, next, index + 1, children.length - index);
    return new Branch(
        bitmap | bit,
        next,
        keys + child.keys(),
        dots + child.dots(),
        bytes + child.bytes(),
        sumHigh + child.sumHigh(),
        sumLow + child.sumLow(),
        weightedSum + weighted(bit, child.sumHigh()));
  }

  private @Nullable TrieNode removed(int bit, int index) {
    TrieNode[] next = new TrieNode[children.length - 1];
    System.arraycopy(children, 0, next, 0, index);
    System.arraycopy(children, index + 1, next, index, next.length - index);
    return of(bitmap & ~bit, next);
  }

  boolean sameSums(Branch that) {
    return sumHigh == that.sumHigh && sumLow == that.sumLow && dots == that.dots;
  }

  @Override
  int hash() {
    return 0;
  }

  @Override
  int keys() {
    return keys;
  }

  @Override
  int dots() {
    return dots;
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
