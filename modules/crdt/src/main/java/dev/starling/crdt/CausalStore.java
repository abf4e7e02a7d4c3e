package dev.starling.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map: each replica writes and removes without coordination, and replicas that have
 * applied the same changes are equal. Immutable, so a reference to a store is a snapshot.
 *
 * <p><b>Algorithm.</b> Each {@link Change}, removals included, carries the next {@link Dot} of its
 * replica and the dots of the writes that it replaces: all live writes of the key that its writer
 * had applied. Concurrent writes of a key are all kept until a later write or removal replaces
 * them; {@link #get} returns the one with the newest stamp. A write that is concurrent with a
 * removal survives it.
 *
 * <p>A change is applied only after all earlier changes of its replica and after the writes that it
 * replaces ({@link #isReady}). A {@link VersionVector} therefore describes exactly which changes a
 * store has applied.
 *
 * <p><b>Invariant.</b> A write is live if and only if its dot is in the version vector and no
 * change in the version vector replaces it.
 *
 * <p><b>Convergence.</b> By the invariant, the version vector alone determines the live writes:
 * <b>stores with equal version vectors are equal</b>, in whatever order the changes arrived. {@link
 * #merge} joins the version vectors and keeps a write if it is live in both stores, or live in one
 * and not yet seen by the other. That preserves the invariant, and for each dot it is the maximum
 * of absent &lt; live &lt; replaced. Hence merge is commutative, associative and idempotent.
 *
 * <p><b>Consequences.</b> Any replica may forward any change, any number of times. A removed key
 * leaves no tombstone, only the counter of its removal. When no further change of a replica can
 * arrive, {@link #withRetired} replaces its counter by a mark that all of its changes are known.
 *
 * <p><b>Snapshots.</b> A replica that is too far behind to receive every change receives the live
 * writes instead, in ranges ({@link #range}), and merges them only when all have arrived ({@link
 * SnapshotBuilder}). Merging each range on arrival would be wrong: the receiver would hold a write
 * without the changes that precede it, and if a write that it had replaced then arrived from
 * another peer, both would be live.
 *
 * <p>Sources: M. Shapiro et al., A Comprehensive Study of Convergent and Commutative Replicated
 * Data Types, 2011 (multi-value register); P. S. Almeida et al., Delta State Replicated Data Types,
 * 2018 (causal delivery of deltas).
 *
 * @param <K> an immutable type whose {@code hashCode} is the same on every replica
 * @param <V> an immutable type
 */
public final class CausalStore<K, V> {
  /** Largest number of dots at which comparing all is faster than a hash set. */
  private static final int FEW = 8;

  private static final CausalStore<?, ?> EMPTY =
      new CausalStore<>(DotTrie.EMPTY, VersionVector.EMPTY);

  private final DotTrie live;
  private final VersionVector seen;

  private CausalStore(DotTrie live, VersionVector seen) {
    this.live = live;
    this.seen = seen;
  }

  @SuppressWarnings("unchecked") // It holds neither keys nor values.
  public static <K, V> CausalStore<K, V> empty() {
    return (CausalStore<K, V>) EMPTY;
  }

  /** Returns the number of keys that have a value. */
  public int size() {
    return live.keys();
  }

  /**
   * Returns the total size of the keys and values of all live writes that are {@link Sized}, in
   * bytes. Takes constant time.
   */
  public long heapBytes() {
    return live.bytes();
  }

  /** Returns the value with the newest stamp, or null if the key has no value. */
  public @Nullable V get(K key) {
    StampedLeaf newest = newest(key);
    return newest == null ? null : value(newest);
  }

  /** Returns the write with the newest stamp, or null if the key has no value. */
  public @Nullable Write<K, V> write(K key) {
    StampedLeaf newest = newest(key);
    return newest == null ? null : write(newest);
  }

  /**
   * Returns all live writes of a key, ascending by dot. There are several only if they were
   * concurrent.
   */
  public List<Write<K, V>> writes(K key) {
    List<Write<K, V>> writes = new ArrayList<>();
    for (Leaf leaf : live.leavesAt(hash(key))) {
      if (leaf.key.equals(key)) {
        writes.add(write(leaf));
      }
    }
    return writes;
  }

  /**
   * Returns the number of keys with a value whose hash equals that of {@code key}, the key itself
   * included. Usually 0 or 1.
   */
  public int keysWithSameHash(K key) {
    int hash = hash(key);
    Leaf[] existing = live.leavesAt(hash);
    return existing.length < 2 ? existing.length : new Bucket(existing).keys();
  }

  private @Nullable StampedLeaf newest(K key) {
    return newest(live.leavesAt(hash(key)), key);
  }

  private static @Nullable StampedLeaf newest(Leaf[] group, Object key) {
    StampedLeaf newest = null;
    for (Leaf leaf : group) {
      StampedLeaf write = (StampedLeaf) leaf;
      if (write.key.equals(key) && (newest == null || write.isNewerThan(newest))) {
        newest = write;
      }
    }
    return newest;
  }

  /** Returns the version vector of all applied changes. */
  public VersionVector vector() {
    return seen;
  }

  /**
   * Returns a digest of the live writes. Equal stores have equal digests on every machine;
   * different stores almost certainly have different ones. Takes constant time.
   */
  public long digest() {
    return live.digest();
  }

  /**
   * Creates a write by {@code replica}. The caller must {@link #apply(Change) apply} it to this
   * store, too.
   *
   * @param stamp from a {@link HybridClock}
   * @throws IllegalArgumentException if {@code replica} is retired
   */
  public Change<K, V> put(Replica replica, long stamp, K key, V value) {
    return new Change<>(next(replica), stamp, key, value, dots(key));
  }

  /**
   * Creates a removal by {@code replica}, or returns null if the key has no value. The caller must
   * {@link #apply(Change) apply} it to this store, too.
   *
   * @param stamp from a {@link HybridClock}
   * @throws IllegalArgumentException if {@code replica} is retired
   */
  public @Nullable Change<K, V> remove(Replica replica, long stamp, K key) {
    List<Dot> existing = dots(key);
    return existing.isEmpty() ? null : new Change<>(next(replica), stamp, key, null, existing);
  }

  /**
   * Returns the dot of the next change of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code replica} is retired
   */
  public Dot next(Replica replica) {
    long counter = seen.get(replica);
    if (counter == VersionVector.ALL) {
      throw new IllegalArgumentException(replica + " is retired and cannot write");
    }
    return new Dot(replica, counter + 1);
  }

  /**
   * Marks all changes of a node as known, up to and including incarnation {@code through}. Live
   * writes stay. Call this only when no change of these incarnations can arrive that this store has
   * not applied: such a change would be ignored as a duplicate.
   */
  public CausalStore<K, V> withRetired(String node, long through) {
    VersionVector more = seen.withRetired(node, through);
    return more.equals(seen) ? this : new CausalStore<>(live, more);
  }

  /**
   * Removes the mark that {@link #withRetired} set for a node. Call this only when the store has no
   * live write of the retired incarnations and no peer can refer to one any more.
   */
  public CausalStore<K, V> withoutRetired(String node) {
    VersionVector fewer = seen.withoutRetired(node);
    return fewer.equals(seen) ? this : new CausalStore<>(live, fewer);
  }

  private List<Dot> dots(K key) {
    List<Dot> dots = new ArrayList<>(1);
    for (Leaf leaf : live.leavesAt(hash(key))) {
      if (leaf.key.equals(key)) {
        dots.add(leaf.dot());
      }
    }
    return dots;
  }

  /**
   * Returns whether this store has applied all earlier changes of the same replica, and all writes
   * that {@code change} replaces.
   */
  public boolean isReady(Change<K, V> change) {
    Dot dot = change.dot();
    if (seen.get(dot.replica()) < dot.counter() - 1) {
      return false;
    }
    for (Dot replaced : change.replaced()) {
      if (!seen.contains(replaced)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the store with {@code change} applied, or this store if it has applied it already.
   *
   * @throws IllegalArgumentException if the change is not {@link #isReady(Change) ready}
   */
  public CausalStore<K, V> apply(Change<K, V> change) {
    if (seen.contains(change.dot())) {
      return this;
    }
    if (!isReady(change)) {
      throw new IllegalArgumentException(
          change.dot() + " arrived before a change that it depends on; applied: " + seen);
    }
    int hash = hash(change.key());
    Leaf[] existing = live.leavesAt(hash);
    Leaf[] result = new Leaf[existing.length + 1];
    int size = 0;
    Collection<Dot> replaced = searchable(change.replaced());
    for (Leaf leaf : existing) {
      if (!replaced.contains(leaf.dot())) {
        result[size++] = leaf;
      }
    }
    V value = change.value();
    if (value != null) {
      result[size++] = new StampedLeaf(change.key(), hash, change.dot(), change.stamp(), value);
    }
    return new CausalStore<>(
        live.withFirst(hash, result, size),
        seen.with(change.dot().replica(), change.dot().counter()));
  }

  /** Many dots are replaced if many replicas have written a key concurrently. */
  private static Collection<Dot> searchable(List<Dot> dots) {
    return dots.size() > FEW ? new HashSet<>(dots) : dots;
  }

  /** Returns whether this store has applied all changes that {@code delta} depends on. */
  public boolean isReady(Delta<K, V> delta) {
    return delta.vectorAfter(seen) != null && hasSeenReplaced(delta);
  }

  private boolean hasSeenReplaced(Delta<K, V> delta) {
    for (Delta.Entry<K, V> entry : delta.entries()) {
      for (Dot replaced : entry.replaced()) {
        if (!seen.contains(replaced) && !delta.spans(replaced)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Returns the store with all changes of {@code delta} applied. It may have applied some of them
   * before.
   *
   * @throws IllegalArgumentException if the delta is not {@link #isReady(Delta) ready}, or contains
   *     a write outside its spans
   */
  public CausalStore<K, V> apply(Delta<K, V> delta) {
    CausalStore<K, V> after = applyIfReady(delta);
    if (after == null) {
      throw new IllegalArgumentException(
          delta.spans() + " arrived before a change that they depend on; applied: " + seen);
    }
    return after;
  }

  /**
   * Same as {@link #apply(Delta)}, but returns null if the delta is not {@link #isReady(Delta)
   * ready}.
   *
   * @throws IllegalArgumentException if the delta contains a write outside its spans
   */
  public @Nullable CausalStore<K, V> applyIfReady(Delta<K, V> delta) {
    VersionVector after = delta.vectorAfter(seen);
    if (after == null || !hasSeenReplaced(delta)) {
      return null;
    }
    DotTrie result = live;
    for (Delta.Entry<K, V> entry : delta.entries()) {
      result = applied(result, delta, entry);
    }
    return result == live && after.equals(seen) ? this : new CausalStore<>(result, after);
  }

  /**
   * Applies one entry. Of the dots within the delta's spans, only those that the entry lists stay
   * live.
   */
  private DotTrie applied(DotTrie trie, Delta<K, V> delta, Delta.Entry<K, V> entry) {
    int hash = hash(entry.key());
    Leaf[] existing = trie.leavesAt(hash);
    Leaf[] group = new Leaf[existing.length + entry.writes().size()];
    int size = 0;
    Collection<Dot> replaced = searchable(entry.replaced());
    // A key stays the same object, which an index outside of the store may share.
    Object key = entry.key();
    for (Leaf leaf : existing) {
      boolean sameKey = leaf.key.equals(key);
      key = sameKey ? leaf.key : key;
      if (!sameKey || survives(leaf.dot(), delta, entry, replaced)) {
        group[size++] = leaf;
      }
    }
    int kept = size;
    for (Write<K, V> write : entry.writes()) {
      if (!delta.spans(write.dot()) || !write.key().equals(entry.key())) {
        throw new IllegalArgumentException(write.dot() + " is outside the spans " + delta.spans());
      }
      if (!seen.contains(write.dot())) {
        group[size++] = new StampedLeaf(key, hash, write.dot(), write.stamp(), write.value());
      }
    }
    return size == existing.length && kept == size ? trie : trie.withFirst(hash, group, size);
  }

  private boolean survives(
      Dot dot, Delta<K, V> delta, Delta.Entry<K, V> entry, Collection<Dot> replaced) {
    if (!delta.spans(dot)) {
      return !replaced.contains(dot);
    }
    for (Write<K, V> write : entry.writes()) {
      if (write.dot().equals(dot)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the store that has applied all changes of both. */
  public CausalStore<K, V> merge(CausalStore<K, V> that) {
    if (that.seen.isEmpty()) {
      return this;
    }
    if (seen.isEmpty()) {
      return that;
    }
    if (live.sameDots(that.live) && seen.equals(that.seen)) {
      return this;
    }
    DotTrie merged = live.merge(that.live, seen::contains, that.seen::contains);
    VersionVector joined = seen.join(that.seen);
    return merged == live && joined.equals(seen) ? this : new CausalStore<>(merged, joined);
  }

  /**
   * Returns live writes, ascending by the {@link #hash} of their keys as an unsigned number and
   * starting at {@code fromHash}. Returns at least {@code limit} writes unless the store ends
   * earlier, and never splits the writes of one hash.
   */
  public List<Write<K, V>> range(int fromHash, int limit) {
    List<Write<K, V>> range = new ArrayList<>();
    LeafIterator leaves = live.iterator(fromHash);
    int lastHash = 0;
    while (leaves.hasNext()) {
      Leaf leaf = leaves.next();
      if (range.size() >= limit && leaf.hash != lastHash) {
        break;
      }
      lastHash = leaf.hash;
      range.add(write(leaf));
    }
    return range;
  }

  /**
   * Passes the keys of at most twice {@code samples} live writes to {@code action}, each with the
   * part of the store that it stands for. The sum for any group of keys estimates its size, and is
   * exact in a store of at most that many writes. The time does not grow with the store.
   *
   * @param inBytes whether sizes are {@link #heapBytes}, or numbers of writes
   */
  @SuppressWarnings("unchecked") // Leaves are made of keys of this type only.
  public void sample(int samples, boolean inBytes, ObjLongConsumer<K> action) {
    live.sample(
        samples,
        inBytes ? TrieNode::bytes : TrieNode::dots,
        (leaf, share) -> action.accept((K) leaf.key, share));
  }

  /** Returns the position of a key in {@link #range}. It is the same on every machine. */
  public static int hash(Object key) {
    return Digests.spread(key.hashCode());
  }

  /** Passes the newest write of each key to {@code action}, in no particular order. */
  public void forEach(Consumer<Write<K, V>> action) {
    live.forEachGroup(group -> {
      if (group instanceof Bucket bucket) {
        for (Leaf leaf : bucket.leaves) {
          if (newest(bucket.leaves, leaf.key) == leaf) {
            action.accept(write(leaf));
          }
        }
      } else {
        action.accept(write((Leaf) group));
      }
    });
  }

  /**
   * Passes the key of each live write to {@code action}, so a key with concurrent writes several
   * times.
   */
  @SuppressWarnings("unchecked") // Leaves are made of keys of this type only.
  public void forEachKey(Consumer<K> action) {
    live.forEach(leaf -> action.accept((K) leaf.key));
  }

  /**
   * Passes each key whose live writes differ between the two stores to {@code action}. Skips
   * subtrees with equal digests.
   */
  @SuppressWarnings("unchecked") // Both hold keys of this type only.
  public void forEachDifference(CausalStore<K, V> that, Consumer<K> action) {
    // The leaves of one hash follow each other.
    List<Leaf> sameHash = new ArrayList<>();
    live.differences(
        that.live,
        leaf -> {
          if (!sameHash.isEmpty() && sameHash.get(0).hash != leaf.hash) {
            sameHash.clear();
          }
          for (Leaf earlier : sameHash) {
            if (earlier.key.equals(leaf.key)) {
              return;
            }
          }
          sameHash.add(leaf);
          action.accept((K) leaf.key);
        });
  }

  @SuppressWarnings("unchecked") // Leaves are made of keys and values of these types only.
  private Write<K, V> write(Leaf leaf) {
    return new Write<>(leaf.dot(), ((StampedLeaf) leaf).stamp, (K) leaf.key, value(leaf));
  }

  @SuppressWarnings("unchecked")
  private V value(Leaf leaf) {
    return (V) ((StampedLeaf) leaf).value;
  }

  /** Returns whether both stores have the same live writes and the same version vector. */
  @Override
  public boolean equals(Object other) {
    return other instanceof CausalStore<?, ?> that
        && live.sameDots(that.live)
        && seen.equals(that.seen);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(live.digest());
  }

  @Override
  public String toString() {
    return size() + " keys, seen " + seen;
  }

  /**
   * Builds a store from a snapshot that another replica sends in ranges. Mutable, for a single use.
   */
  public static final class SnapshotBuilder<K, V> {
    private final VersionVector seen;

    /** Writes with strictly ascending hashes, as ranges deliver nearly all of them. */
    private final List<StampedLeaf> ascending = new ArrayList<>();

    private long ascendingBytes;

    /** All other writes. */
    private DotTrie others = DotTrie.EMPTY;

    /**
     * @param seen the version vector of the snapshot
     */
    public SnapshotBuilder(VersionVector seen) {
      this.seen = seen;
    }

    /**
     * Adds one live write of the snapshot. Adding it again has no effect.
     *
     * @throws IllegalArgumentException if the version vector of the snapshot does not contain the
     *     write
     */
    public void add(Write<K, V> write) {
      if (!seen.contains(write.dot())) {
        throw new IllegalArgumentException(write.dot() + " is not in the version vector " + seen);
      }
      StampedLeaf leaf =
          new StampedLeaf(
              write.key(), hash(write.key()), write.dot(), write.stamp(), write.value());
      if (ascending.isEmpty() || compareHashes(ascending.get(ascending.size() - 1), leaf) < 0) {
        ascending.add(leaf);
        ascendingBytes += leaf.bytes();
        return;
      }
      int index = Collections.binarySearch(ascending, leaf, SnapshotBuilder::compareHashes);
      if (index < 0 || !ascending.get(index).hasDot(leaf.replica, leaf.counter)) {
        others = others.plus(leaf);
      }
    }

    private static int compareHashes(Leaf one, Leaf other) {
      return Integer.compareUnsigned(one.hash, other.hash);
    }

    /** Returns the number of writes added so far. */
    public int size() {
      return ascending.size() + others.dots();
    }

    /** Returns the same as {@link CausalStore#heapBytes} for the writes added so far. */
    public long heapBytes() {
      return ascendingBytes + others.bytes();
    }

    /** Returns the store. Call this only after all live writes of the snapshot were added. */
    public CausalStore<K, V> toStore() {
      DotTrie.Seen none = (replica, counter) -> false;
      return new CausalStore<>(DotTrie.ofAscending(ascending).merge(others, none, none), seen);
    }
  }
}
