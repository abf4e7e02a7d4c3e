package dev.starling.crdt;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The set of all dots that a replica has seen, live or not. Immutable.
 *
 * <p>A version vector holds the dots of each replica up to the first gap. A dot beyond a gap is
 * kept in a separate set, the dot cloud, and moves into the vector when the gap closes. The size is
 * therefore one entry for each replica, however many dots there were, plus the dots that arrived
 * out of order.
 *
 * <p>Source: P. S. Almeida, A. Shoker and C. Baquero, Delta State Replicated Data Types, 2018,
 * section 7.2.
 */
public final class CausalContext {
  public static final CausalContext EMPTY = of(VersionVector.EMPTY);

  private final VersionVector vector;

  /** The dots beyond the vector. The key of each leaf is its replica. */
  private final DotTrie cloud;

  private CausalContext(VersionVector vector, DotTrie cloud) {
    this.vector = vector;
    this.cloud = cloud;
  }

  public static CausalContext of(VersionVector vector) {
    return new CausalContext(vector, DotTrie.EMPTY);
  }

  public VersionVector vector() {
    return vector;
  }

  /** Returns the number of dots beyond the vector. */
  public int cloudSize() {
    return cloud.dots();
  }

  public boolean isEmpty() {
    return vector.isEmpty() && cloud.dots() == 0;
  }

  public boolean contains(Dot dot) {
    return contains(dot.replica(), dot.counter());
  }

  boolean contains(Replica replica, long counter) {
    return vector.contains(replica, counter) || inCloud(replica, counter);
  }

  private boolean inCloud(Replica replica, long counter) {
    return cloud.dots() > 0
        && Leaf.indexOf(cloud.leavesAt(hash(replica, counter)), replica, counter) >= 0;
  }

  private static int hash(Replica replica, long counter) {
    return (int) Digests.finish(replica.digest() + counter);
  }

  /** Returns the dot of the next change of {@code replica}. */
  public Dot next(Replica replica) {
    return new Dot(replica, nextCounter(replica));
  }

  /** Returns a counter above all dots of {@code replica}, those in the dot cloud included. */
  long nextCounter(Replica replica) {
    long highest = vector.get(replica);
    if (cloud.dots() > 0) {
      LeafIterator leaves = cloud.iterator(0);
      while (leaves.hasNext()) {
        Leaf leaf = leaves.next();
        if (leaf.counter > highest && leaf.replica.equals(replica)) {
          highest = leaf.counter;
        }
      }
    }
    return highest + 1;
  }

  public CausalContext with(Dot dot) {
    return with(dot.replica(), dot.counter());
  }

  CausalContext with(Replica replica, long counter) {
    long known = vector.get(replica);
    if (counter <= known) {
      return this;
    }
    if (counter == known + 1) {
      return new CausalContext(vector.with(replica, counter), cloud).absorbed(replica);
    }
    DotTrie more = cloud.plus(new Leaf(replica, hash(replica, counter), replica, counter));
    return more == cloud ? this : new CausalContext(vector, more);
  }

  /** Moves the dots that follow the vector's entry for {@code replica} into the vector. */
  private CausalContext absorbed(Replica replica) {
    long counter = vector.get(replica);
    DotTrie rest = cloud;
    while (rest.dots() > 0) {
      Leaf[] existing = rest.leavesAt(hash(replica, counter + 1));
      int index = Leaf.indexOf(existing, replica, counter + 1);
      if (index < 0) {
        break;
      }
      counter++;
      Leaf[] others = new Leaf[existing.length - 1];
      System.arraycopy(existing, 0, others, 0, index);
      System.arraycopy(existing, index + 1, others, index, others.length - index);
      rest = rest.with(existing[index].hash, others);
    }
    return rest == cloud ? this : new CausalContext(vector.with(replica, counter), rest);
  }

  /**
   * Returns the union of both contexts; this context itself if it contains all dots of {@code
   * that}.
   */
  public CausalContext join(CausalContext that) {
    if (that.cloud.dots() == 0 && vector.covers(that.vector)) {
      return this;
    }
    if (cloud.dots() == 0 && that.vector.covers(vector)) {
      return that;
    }
    VersionVector joined = vector.join(that.vector);
    DotTrie beyond =
        cloud
            .unseenBy(joined::contains)
            .merge(that.cloud.unseenBy(joined::contains), (r, c) -> false, (r, c) -> false);
    return new CausalContext(joined, beyond).absorbedAll();
  }

  private CausalContext absorbedAll() {
    CausalContext result = this;
    if (cloud.dots() > 0) {
      Set<Replica> replicas = new HashSet<>();
      cloud.forEach(leaf -> replicas.add(leaf.replica));
      for (Replica replica : replicas) {
        result = result.absorbed(replica);
      }
    }
    return result;
  }

  /** Passes each dot beyond the vector to {@code action}, in no particular order. */
  public void forEachInCloud(Consumer<Dot> action) {
    cloud.forEach(leaf -> action.accept(leaf.dot()));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CausalContext that
        && vector.equals(that.vector)
        && cloud.sameDots(that.cloud);
  }

  @Override
  public int hashCode() {
    return 31 * vector.hashCode() + Long.hashCode(cloud.digest());
  }

  @Override
  public String toString() {
    return cloud.dots() == 0 ? vector.toString() : vector + " and " + cloud.dots() + " more";
  }
}
