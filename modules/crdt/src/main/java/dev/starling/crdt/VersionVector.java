package dev.starling.crdt;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A version vector: for each replica, the number of its changes that are known. A counter of n
 * stands for the changes 1 to n, without a gap. Immutable.
 *
 * <p><b>Retired incarnations.</b> Each restart of a node may add a replica, so a plain vector would
 * grow forever. Once no further change of an old incarnation can arrive, it may be <b>retired</b>:
 * one entry with the counter {@link #ALL} states that all changes of this node are known, up to and
 * including that incarnation. It replaces the entries of these incarnations.
 *
 * <p><b>Invariant.</b> A vector is a function from replicas to counters. Entries ascend by replica,
 * each counter is above 0, and an entry of {@link #ALL} is the first one of its node. Equal
 * functions therefore have equal representations.
 *
 * <p><b>Convergence.</b> {@link #join} is the maximum for each replica, with {@link #ALL} above
 * every counter. It is commutative, associative and idempotent.
 *
 * <p>Source: D. S. Parker et al., Detection of Mutual Inconsistency in Distributed Systems, 1983.
 */
public final class VersionVector {
  public static final VersionVector EMPTY = new VersionVector(new Replica[0], new long[0]);

  /**
   * The counter of a retired incarnation: all of its changes are known. Above every other counter.
   */
  public static final long ALL = Long.MAX_VALUE;

  /** Largest size at which linear search is faster than binary search. */
  private static final int SMALL = 16;

  private final Replica[] replicas;

  /**
   * The counter of the replica at the same index, above 0. {@link #ALL} also covers all earlier
   * incarnations of the node, which then have no entries.
   */
  private final long[] counters;

  /** 0 until it is known. */
  private volatile long digest;

  private VersionVector(Replica[] replicas, long[] counters) {
    this.replicas = replicas;
    this.counters = counters;
  }

  /** Same as {@link #of(Map, Map)}, without retired incarnations. */
  public static VersionVector of(Map<Replica, Long> counters) {
    return of(counters, Map.of());
  }

  /**
   * Returns a vector with these counters. Counters of 0 are left out.
   *
   * @param retired the last retired incarnation of each node
   * @throws IllegalArgumentException if a counter is negative or {@link #ALL}
   */
  public static VersionVector of(Map<Replica, Long> counters, Map<String, Long> retired) {
    if (counters.isEmpty() && retired.isEmpty()) {
      return EMPTY;
    }
    Replica[] given = new Replica[counters.size()];
    int size = 0;
    for (Map.Entry<Replica, Long> entry : counters.entrySet()) {
      if (entry.getValue() < 0 || entry.getValue() == ALL) {
        throw new IllegalArgumentException(
            "a counter must be at least 0 and below " + ALL + ", got " + entry);
      }
      if (entry.getValue() > 0) {
        given[size++] = entry.getKey();
      }
    }
    Replica[] known = Arrays.copyOf(given, size);
    Arrays.sort(known);
    long[] sorted = new long[size];
    Arrays.setAll(sorted, i -> counters.getOrDefault(known[i], 0L));
    VersionVector result = new VersionVector(known, sorted);
    if (retired.isEmpty()) {
      return result;
    }
    Replica[] last =
        retired.entrySet().stream()
            .map(entry -> Replica.of(entry.getKey(), entry.getValue()))
            .sorted()
            .toArray(Replica[]::new);
    long[] all = new long[last.length];
    Arrays.fill(all, ALL);
    return result.join(new VersionVector(last, all));
  }

  /**
   * Returns the number of changes of {@code replica} that are known: 0 if the vector has no entry
   * for it, {@link #ALL} if it is retired.
   */
  public long get(Replica replica) {
    int index = indexOf(replica);
    return index >= 0 ? counters[index] : counterOfAbsent(-index - 1, replica);
  }

  /**
   * Returns whether {@code replica}, which has no entry, is retired.
   *
   * @param index of the first entry after {@code replica}
   */
  private boolean isRetiredAt(int index, Replica replica) {
    return index < replicas.length
        && counters[index] == ALL
        && replicas[index].node().equals(replica.node());
  }

  public boolean contains(Dot dot) {
    return contains(dot.replica(), dot.counter());
  }

  boolean contains(Replica replica, long counter) {
    return counter <= get(replica);
  }

  /**
   * Returns the number of entries: one for each replica, and one for all retired incarnations of a
   * node.
   */
  public int size() {
    return replicas.length;
  }

  public boolean isEmpty() {
    return replicas.length == 0;
  }

  /**
   * Returns a vector in which the counter of {@code replica} is at least {@code counter}.
   *
   * @throws IllegalArgumentException if {@code counter} is {@link #ALL}
   */
  public VersionVector with(Replica replica, long counter) {
    if (counter == ALL) {
      throw new IllegalArgumentException("the counter of " + replica + " must be below " + ALL);
    }
    int index = indexOf(replica);
    if (index >= 0) {
      if (counters[index] >= counter) {
        return this;
      }
      long[] raised = Arrays.copyOf(counters, counters.length);
      raised[index] = counter;
      return new VersionVector(replicas, raised);
    }
    int at = -index - 1;
    if (counter <= 0 || isRetiredAt(at, replica)) {
      return this;
    }
    Replica[] more = Arrays.copyOf(replicas, replicas.length + 1);
    System.arraycopy(replicas, at, more, at + 1, replicas.length - at);
    more[at] = replica;
    long[] moreCounters = Arrays.copyOf(counters, counters.length + 1);
    System.arraycopy(counters, at, moreCounters, at + 1, counters.length - at);
    moreCounters[at] = counter;
    return new VersionVector(more, moreCounters);
  }

  /** Retires all incarnations of {@code node} up to and including {@code through}. */
  public VersionVector withRetired(String node, long through) {
    Replica last = Replica.of(node, through);
    return get(last) == ALL
        ? this
        : join(new VersionVector(new Replica[] {last}, new long[] {ALL}));
  }

  /** Returns a vector without the entry of {@code replica}. Has no effect on a retired replica. */
  public VersionVector without(Replica replica) {
    int index = indexOf(replica);
    return index < 0 || counters[index] == ALL ? this : withoutAt(index);
  }

  /** Returns a vector in which no incarnation of {@code node} is retired. */
  public VersionVector withoutRetired(String node) {
    int index = firstOf(node);
    boolean found = isUpTo(index, node, Long.MAX_VALUE) && counters[index] == ALL;
    return found ? withoutAt(index) : this;
  }

  private VersionVector withoutAt(int index) {
    Replica[] others = new Replica[replicas.length - 1];
    System.arraycopy(replicas, 0, others, 0, index);
    System.arraycopy(replicas, index + 1, others, index, others.length - index);
    long[] theirCounters = new long[others.length];
    System.arraycopy(counters, 0, theirCounters, 0, index);
    System.arraycopy(counters, index + 1, theirCounters, index, others.length - index);
    return new VersionVector(others, theirCounters);
  }

  /** Returns the last retired incarnation of each node that has one. A copy, ascending by node. */
  public Map<String, Long> retired() {
    Map<String, Long> retired = new TreeMap<>();
    for (int i = 0; i < replicas.length; i++) {
      if (counters[i] == ALL) {
        retired.put(replicas[i].node(), replicas[i].incarnation());
      }
    }
    return retired;
  }

  /** Returns the latest incarnation of a node that has an entry, retired ones included. */
  public OptionalLong latestIncarnation(String node) {
    int index = Arrays.binarySearch(replicas, Replica.of(node, Long.MAX_VALUE));
    int last = index >= 0 ? index : -index - 2;
    return last >= 0 && replicas[last].node().equals(node)
        ? OptionalLong.of(replicas[last].incarnation())
        : OptionalLong.empty();
  }

  /** Returns the index of the first entry of a node, or the index at which it would be inserted. */
  private int firstOf(String node) {
    int index = Arrays.binarySearch(replicas, Replica.of(node, Long.MIN_VALUE));
    return index >= 0 ? index : -index - 1;
  }

  /** Returns whether every incarnation that is retired in {@code that} is also retired here. */
  public boolean coversRetired(VersionVector that) {
    for (int i = 0; i < that.replicas.length; i++) {
      if (that.counters[i] == ALL && get(that.replicas[i]) != ALL) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether both vectors have the same counters for the incarnations of {@code node} up to
   * and including {@code through}. Ignores the counters of incarnations that are retired here.
   */
  public boolean isSameUpTo(VersionVector that, String node, long through) {
    Replica last = Replica.of(node, through);
    if (that.get(last) == ALL && get(last) != ALL) {
      return false;
    }
    for (int i = firstOf(node); isUpTo(i, node, through); i++) {
      if (counters[i] != ALL && counters[i] != that.get(replicas[i])) {
        return false;
      }
    }
    for (int i = that.firstOf(node); that.isUpTo(i, node, through); i++) {
      long ours = get(that.replicas[i]);
      if (ours != ALL && ours != that.counters[i]) {
        return false;
      }
    }
    return true;
  }

  private boolean isUpTo(int index, String node, long through) {
    return index < replicas.length
        && replicas[index].node().equals(node)
        && replicas[index].incarnation() <= through;
  }

  /**
   * Returns the least upper bound of both vectors: the maximum for each replica. Returns one of the
   * two if it covers the other.
   */
  public VersionVector join(VersionVector that) {
    if (covers(that)) {
      return this;
    }
    if (that.covers(this)) {
      return that;
    }
    Replica[] all = new Replica[replicas.length + that.replicas.length];
    long[] highest = new long[all.length];
    int size = 0;
    int ours = 0;
    int theirs = 0;
    while (ours < replicas.length || theirs < that.replicas.length) {
      int order = order(ours, that, theirs);
      long counter = order <= 0 ? counters[ours] : 0;
      if (order >= 0) {
        counter = Math.max(counter, that.counters[theirs]);
      }
      Replica replica = order <= 0 ? replicas[ours] : that.replicas[theirs];
      while (counter == ALL && size > 0 && all[size - 1].node().equals(replica.node())) {
        size--;
      }
      all[size] = replica;
      highest[size++] = counter;
      ours += order <= 0 ? 1 : 0;
      theirs += order >= 0 ? 1 : 0;
    }
    return new VersionVector(Arrays.copyOf(all, size), Arrays.copyOf(highest, size));
  }

  /** Compares two entries by replica. An index past the end compares as greatest. */
  private int order(int ours, VersionVector that, int theirs) {
    if (ours == replicas.length) {
      return 1;
    }
    if (theirs == that.replicas.length) {
      return -1;
    }
    return replicas[ours].compareTo(that.replicas[theirs]);
  }

  /** Returns whether this vector knows every change that {@code that} knows. */
  public boolean covers(VersionVector that) {
    // Vectors share their counters only if they have equal replicas, too.
    if (counters == that.counters) {
      return true;
    }
    for (int i = 0, ours = 0; i < that.replicas.length; i++) {
      Replica replica = that.replicas[i];
      ours = nextFrom(ours, replica);
      long known = isAt(ours, replica) ? counters[ours++] : counterOfAbsent(ours, replica);
      if (known < that.counters[i]) {
        return false;
      }
    }
    return true;
  }

  /** Receives the changes of one replica that one vector knows and another does not. */
  @FunctionalInterface
  public interface NewerChanges {
    void accept(Replica replica, long after, long upTo);
  }

  /**
   * Passes to {@code action} each replica of which this vector knows more changes than {@code
   * that}, ascending. Skips replicas that are retired here; for those see {@link #coversRetired}.
   */
  public void forEachNewerThan(VersionVector that, NewerChanges action) {
    for (int i = 0, theirs = 0; i < replicas.length; i++) {
      theirs = that.nextFrom(theirs, replicas[i]);
      long known =
          that.isAt(theirs, replicas[i])
              ? that.counters[theirs++]
              : that.counterOfAbsent(theirs, replicas[i]);
      if (known < counters[i] && counters[i] != ALL) {
        action.accept(replicas[i], known, counters[i]);
      }
    }
  }

  /**
   * Returns the entries of this vector that exceed those of {@code that}. Joined with {@code that},
   * they give the join of both vectors.
   */
  public VersionVector newerThan(VersionVector that) {
    Replica[] more = new Replica[replicas.length];
    long[] moreCounters = new long[replicas.length];
    int size = 0;
    for (int i = 0, theirs = 0; i < replicas.length; i++) {
      theirs = that.nextFrom(theirs, replicas[i]);
      long known =
          that.isAt(theirs, replicas[i])
              ? that.counters[theirs++]
              : that.counterOfAbsent(theirs, replicas[i]);
      if (known < counters[i]) {
        more[size] = replicas[i];
        moreCounters[size++] = counters[i];
      }
    }
    return new VersionVector(Arrays.copyOf(more, size), Arrays.copyOf(moreCounters, size));
  }

  /**
   * Returns the first index, from {@code index} on, whose replica is not less than {@code replica}.
   */
  private int nextFrom(int index, Replica replica) {
    int next = index;
    while (next < replicas.length && replicas[next].compareTo(replica) < 0) {
      next++;
    }
    return next;
  }

  private boolean isAt(int index, Replica replica) {
    return index < replicas.length && replicas[index].equals(replica);
  }

  /** Returns the counter of a replica without an entry, given the index of the next entry. */
  private long counterOfAbsent(int index, Replica replica) {
    return isRetiredAt(index, replica) ? ALL : 0;
  }

  /**
   * Returns an equal vector that shares the objects of {@code that} where they are equal, to save
   * memory.
   */
  public VersionVector sharing(VersionVector that) {
    if (Arrays.equals(replicas, that.replicas)) {
      return Arrays.equals(counters, that.counters)
          ? that
          : new VersionVector(that.replicas, counters);
    }
    Replica[] shared = replicas.clone();
    int theirs = 0;
    for (int i = 0; i < shared.length; i++) {
      theirs = that.nextFrom(theirs, shared[i]);
      if (that.isAt(theirs, shared[i])) {
        shared[i] = that.replicas[theirs++];
      }
    }
    return new VersionVector(shared, counters);
  }

  /**
   * Returns a digest. Equal vectors have equal digests on every machine; different vectors almost
   * certainly have different ones.
   */
  public long digest() {
    long sum = digest;
    if (sum == 0) {
      for (int i = 0; i < replicas.length; i++) {
        sum += Digests.finish(Digests.step(replicas[i].digest(), counters[i]));
      }
      digest = sum;
    }
    return sum;
  }

  /** Returns the counters of all replicas that are not {@link #retired}. A copy, ascending. */
  public Map<Replica, Long> toMap() {
    Map<Replica, Long> map = new LinkedHashMap<>();
    for (int i = 0; i < replicas.length; i++) {
      if (counters[i] != ALL) {
        map.put(replicas[i], counters[i]);
      }
    }
    return map;
  }

  /** Returns the index of {@code replica}, or (-(insertion point) - 1) if it has no entry. */
  private int indexOf(Replica replica) {
    if (replicas.length <= SMALL) {
      for (int i = 0; i < replicas.length; i++) {
        if (replicas[i].equals(replica)) {
          return i;
        }
      }
    }
    return Arrays.binarySearch(replicas, replica);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof VersionVector that
            && Arrays.equals(counters, that.counters)
            && Arrays.equals(replicas, that.replicas));
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(replicas) + Arrays.hashCode(counters);
  }

  @Override
  public String toString() {
    Map<String, Long> retired = retired();
    return retired.isEmpty() ? toMap().toString() : toMap() + ", all up to " + retired;
  }
}
