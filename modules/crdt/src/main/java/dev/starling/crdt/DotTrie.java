package dev.starling.crdt;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from keys to the live dots that were written for them. Updates copy the path
 * from the root to the changed leaf and share all other nodes.
 *
 * <p><b>Algorithm.</b> A hash array mapped trie over the hash codes of the keys. Each node stores
 * the sum of the digests of all dots below it, as in a Merkle tree.
 *
 * <p><b>Invariant.</b> The shape depends only on the content, not on the order of updates: no
 * branch has a single child that is a leaf or a bucket, and the leaves of a bucket are sorted by
 * dot. Subtrees with equal digests hold the same dots, except with a probability of about
 * 2<sup>-128</sup>.
 *
 * <p>Two tries that were built independently are therefore merged or compared by visiting only the
 * subtrees in which they differ, and equal tries are recognized at their roots.
 *
 * <p>Sources: P. Bagwell, Ideal Hash Trees, 2001; M. J. Steindorfer and J. J. Vinju, Optimizing
 * Hash-Array Mapped Tries for Fast and Lean Immutable JVM Collections, 2015; R. Merkle, A Digital
 * Signature Based on a Conventional Encryption Function, 1987.
 */
final class DotTrie {
  static final DotTrie EMPTY = new DotTrie(null);

  private static final Leaf[] NONE = new Leaf[0];
  private final @Nullable TrieNode root;

  private DotTrie(@Nullable TrieNode root) {
    this.root = root;
  }

  /** The set of dots that a replica has seen, live or not. */
  interface Seen {
    boolean contains(Replica replica, long counter);
  }

  /**
   * Builds a trie in linear time from leaves with distinct hashes that ascend as unsigned numbers.
   */
  static DotTrie ofAscending(List<? extends Leaf> leaves) {
    return leaves.isEmpty() ? EMPTY : new DotTrie(build(leaves, 0, leaves.size(), 0));
  }

  private static TrieNode build(List<? extends Leaf> leaves, int from, int to, int shift) {
    if (to - from == 1) {
      return leaves.get(from);
    }
    TrieNode[] children = new TrieNode[Math.min(to - from, Integer.SIZE)];
    int bitmap = 0;
    int size = 0;
    int start = from;
    while (start < to) {
      int bit = Branch.bit(leaves.get(start).hash, shift);
      int end = start + 1;
      while (end < to && Branch.bit(leaves.get(end).hash, shift) == bit) {
        end++;
      }
      bitmap |= bit;
      children[size++] = build(leaves, start, end, shift + Branch.BITS);
      start = end;
    }
    return Branch.create(
        bitmap, size == children.length ? children : Arrays.copyOf(children, size));
  }

  /** Passes each leaf that is alone with its hash, and each bucket, to {@code action}. */
  void forEachGroup(Consumer<TrieNode> action) {
    if (root != null) {
      forEachGroup(root, action);
    }
  }

  private static void forEachGroup(TrieNode node, Consumer<TrieNode> action) {
    if (node instanceof Branch branch) {
      for (TrieNode child : branch.children) {
        forEachGroup(child, action);
      }
    } else {
      action.accept(node);
    }
  }

  /**
   * Lines up all leaves by their weight, and visits those at evenly spaced points. Each comes with
   * the weight that it stands for, which is its own if there are at most {@code points} leaves.
   */
  void sample(int points, ToLongFunction<TrieNode> weight, ObjLongConsumer<Leaf> action) {
    if (root != null) {
      long step = root.dots() <= points ? 1 : Math.max(1, weight.applyAsLong(root) / points);
      sample(root, 0, step, weight, action);
    }
  }

  private static void sample(
      TrieNode node,
      long start,
      long step,
      ToLongFunction<TrieNode> weight,
      ObjLongConsumer<Leaf> action) {
    long points = (start + weight.applyAsLong(node)) / step - start / step;
    if (points == 0) {
      return;
    }
    if (node instanceof Leaf leaf) {
      action.accept(leaf, points * step);
      return;
    }
    long next = start;
    for (TrieNode below : node instanceof Branch branch ? branch.children : leaves(node)) {
      sample(below, next, step, weight, action);
      next += weight.applyAsLong(below);
    }
  }

  /** Returns the number of distinct keys. */
  int keys() {
    return root == null ? 0 : root.keys();
  }

  int dots() {
    return root == null ? 0 : root.dots();
  }

  long bytes() {
    return root == null ? 0 : root.bytes();
  }

  /**
   * Returns a digest of all dots. Equal tries have equal digests; different tries almost certainly
   * have different ones.
   */
  long digest() {
    return root == null ? 0 : root.sumHigh();
  }

  boolean sameDots(DotTrie that) {
    return root == that.root || (root != null && that.root != null && root.sameDots(that.root));
  }

  /**
   * Returns the leaves of all keys with this hash, ascending by dot. The caller must not change the
   * array.
   */
  Leaf[] leavesAt(int hash) {
    TrieNode node = root;
    int shift = 0;
    while (node instanceof Branch branch) {
      node = branch.childOrNull(Branch.bit(hash, shift));
      shift += Branch.BITS;
    }
    return node == null || node.hash() != hash ? NONE : leaves(node);
  }

  private static Leaf[] leaves(TrieNode group) {
    return group instanceof Bucket bucket ? bucket.leaves : new Leaf[] {(Leaf) group};
  }

  /**
   * Replaces all leaves of a hash.
   *
   * @param leaves in any order; this method takes ownership of the array
   */
  DotTrie with(int hash, Leaf... leaves) {
    if (leaves.length > 1) {
      Arrays.sort(leaves, Leaf::compareDots);
    }
    return of(with(root, 0, hash, Bucket.of(leaves)));
  }

  /** Same as {@link #with(int, Leaf...)} for the first {@code size} leaves of an array. */
  DotTrie withFirst(int hash, Leaf[] leaves, int size) {
    return size == 1 ? of(with(root, 0, hash, leaves[0])) : with(hash, Arrays.copyOf(leaves, size));
  }

  private DotTrie of(@Nullable TrieNode newRoot) {
    return newRoot == root ? this : newRoot == null ? EMPTY : new DotTrie(newRoot);
  }

  private static @Nullable TrieNode with(
      @Nullable TrieNode node, int shift, int hash, @Nullable TrieNode group) {
    if (node == null) {
      return group;
    }
    if (node instanceof Branch branch) {
      int bit = Branch.bit(hash, shift);
      return branch.with(bit, with(branch.childOrNull(bit), shift + Branch.BITS, hash, group));
    }
    if (node.hash() == hash) {
      return group;
    }
    return group == null ? node : Branch.pair(node, group, shift);
  }

  /** Adds a leaf. Returns this trie if it already has a leaf with the same hash and dot. */
  DotTrie plus(Leaf leaf) {
    Leaf[] existing = leavesAt(leaf.hash);
    if (Leaf.contains(existing, leaf)) {
      return this;
    }
    Leaf[] more = Arrays.copyOf(existing, existing.length + 1);
    more[existing.length] = leaf;
    return with(leaf.hash, more);
  }

  /**
   * Returns the dots that are in both tries, and those that are in one and that the other replica
   * has not seen. Returns this trie if it equals the result.
   */
  DotTrie merge(DotTrie that, Seen seenByThis, Seen seenByThat) {
    return sameDots(that) ? this : of(new Merge(seenByThis, seenByThat).merge(root, that.root, 0));
  }

  /** Returns the dots that {@code other} has not seen. */
  DotTrie unseenBy(Seen other) {
    return of(unseen(root, other));
  }

  /** Passes each leaf that only one of the two tries has to {@code action}. */
  void differences(DotTrie that, Consumer<? super Leaf> action) {
    differences(root, that.root, 0, action);
  }

  private static void differences(
      @Nullable TrieNode left, @Nullable TrieNode right, int shift, Consumer<? super Leaf> action) {
    if (left == right) {
      return;
    }
    if (left == null || right == null) {
      forEach(left == null ? right : left, action);
    } else if (left instanceof Branch || right instanceof Branch) {
      Branch leftBranch = Merge.asBranch(left, shift);
      Branch rightBranch = Merge.asBranch(right, shift);
      for (int rest = leftBranch.differingChildren(rightBranch); rest != 0; rest &= rest - 1) {
        int bit = Integer.lowestOneBit(rest);
        differences(
            leftBranch.childOrNull(bit), rightBranch.childOrNull(bit), shift + Branch.BITS, action);
      }
    } else {
      onlyIn(leaves(left), leaves(right), action);
      onlyIn(leaves(right), leaves(left), action);
    }
  }

  private static void onlyIn(Leaf[] these, Leaf[] those, Consumer<? super Leaf> action) {
    for (Leaf leaf : these) {
      if (!Leaf.contains(those, leaf)) {
        action.accept(leaf);
      }
    }
  }

  void forEach(Consumer<? super Leaf> action) {
    forEach(root, action);
  }

  private static void forEach(@Nullable TrieNode node, Consumer<? super Leaf> action) {
    if (node instanceof Leaf leaf) {
      action.accept(leaf);
    } else if (node != null) {
      for (TrieNode below : node instanceof Branch branch ? branch.children : leaves(node)) {
        forEach(below, action);
      }
    }
  }

  /**
   * Returns an iterator over the leaves, ascending by hash as an unsigned number and starting at
   * {@code fromHash}.
   */
  LeafIterator iterator(int fromHash) {
    return new LeafIterator(root, fromHash);
  }

  private static @Nullable TrieNode unseen(@Nullable TrieNode node, Seen seen) {
    if (node instanceof Branch branch) {
      return unseen(branch, seen);
    }
    if (node instanceof Leaf leaf) {
      return seen.contains(leaf.replica, leaf.counter) ? null : leaf;
    }
    if (node instanceof Bucket bucket) {
      Leaf[] kept = new Leaf[bucket.leaves.length];
      int size = 0;
      for (Leaf leaf : bucket.leaves) {
        if (!seen.contains(leaf.replica, leaf.counter)) {
          kept[size++] = leaf;
        }
      }
      return size == kept.length ? bucket : Bucket.of(Arrays.copyOf(kept, size));
    }
    return null;
  }

  private static @Nullable TrieNode unseen(Branch branch, Seen seen) {
    Branch.Edit kept = new Branch.Edit(branch, branch.bitmap);
    for (int rest = branch.bitmap; rest != 0; rest &= rest - 1) {
      int bit = Integer.lowestOneBit(rest);
      TrieNode child = branch.child(bit);
      kept.append(bit, child, unseen(child, seen));
    }
    return kept.result();
  }

  private record Merge(Seen seenLeft, Seen seenRight) {
    @Nullable TrieNode merge(@Nullable TrieNode left, @Nullable TrieNode right, int shift) {
      if (left == null) {
        return unseen(right, seenLeft);
      }
      if (right == null) {
        return unseen(left, seenRight);
      }
      if (left instanceof Branch || right instanceof Branch) {
        return branches(asBranch(left, shift), asBranch(right, shift), left, shift);
      }
      return left.hash() == right.hash()
          ? groups(left, right)
          : apart(unseen(left, seenRight), unseen(right, seenLeft), shift);
    }

    private static Branch asBranch(TrieNode node, int shift) {
      return node instanceof Branch branch
          ? branch
          : Branch.create(Branch.bit(node.hash(), shift), node);
    }

    private @Nullable TrieNode branches(Branch left, Branch right, TrieNode result, int shift) {
      int bits = left.bitmap | right.bitmap;
      int differing = left.differingChildren(right);
      Branch.Edit merged = new Branch.Edit(left, bits);
      for (int rest = bits; rest != 0; rest &= rest - 1) {
        int bit = Integer.lowestOneBit(rest);
        TrieNode child = left.childOrNull(bit);
        boolean same = (differing & bit) == 0;
        merged.append(
            bit, child, same ? child : merge(child, right.childOrNull(bit), shift + Branch.BITS));
      }
      TrieNode all = merged.result();
      return all == left ? result : all;
    }

    private static @Nullable TrieNode apart(
        @Nullable TrieNode one, @Nullable TrieNode other, int shift) {
      if (one == null) {
        return other;
      }
      return other == null ? one : Branch.pair(one, other, shift);
    }

    private @Nullable TrieNode groups(TrieNode left, TrieNode right) {
      if (left.sameDots(right)) {
        return left;
      }
      Leaf[] leftLeaves = leaves(left);
      Leaf[] rightLeaves = leaves(right);
      Leaf[] kept = new Leaf[leftLeaves.length + rightLeaves.length];
      int size = 0;
      for (Leaf leaf : leftLeaves) {
        if (Leaf.contains(rightLeaves, leaf) || !seenRight.contains(leaf.replica, leaf.counter)) {
          kept[size++] = leaf;
        }
      }
      if (size == leftLeaves.length && addsNothing(leftLeaves, rightLeaves)) {
        return left;
      }
      for (Leaf leaf : rightLeaves) {
        if (!Leaf.contains(leftLeaves, leaf) && !seenLeft.contains(leaf.replica, leaf.counter)) {
          kept[size++] = leaf;
        }
      }
      Arrays.sort(kept, 0, size, Leaf::compareDots);
      return Bucket.of(Arrays.copyOf(kept, size));
    }

    private boolean addsNothing(Leaf[] leftLeaves, Leaf[] rightLeaves) {
      for (Leaf leaf : rightLeaves) {
        if (!Leaf.contains(leftLeaves, leaf) && !seenLeft.contains(leaf.replica, leaf.counter)) {
          return false;
        }
      }
      return true;
    }
  }
}
