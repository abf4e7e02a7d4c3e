package dev.starling.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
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
 * <p><b>Cost.</b> Time and memory follow the number of nodes, and the entries in which two vectors
 * differ. Vectors share the entries of earlier incarnations, and compare them by a 64-bit digest.
 *
 * <p>Source: D. S. Parker et al., Detection of Mutual Inconsistency in Distributed Systems, 1983.
 */
@SuppressWarnings("InconsistentHashCode") // The digest only caches a function of the entries.
public final class VersionVector {
  public static final VersionVector EMPTY =
      new VersionVector(new Replica[0], new long[0], new History[0], 0);

  /**
   * The counter of a retired incarnation: all of its changes are known. Above every other counter.
   */
  public static final long ALL = Long.MAX_VALUE;

  /** The latest incarnation of each node, ascending by node. */
  private final Replica[] replicas;

  /**
   * The counter of the replica at the same index, above 0. {@link #ALL} also covers all earlier
   * incarnations of the node, which then have no entries.
   */
  private final long[] counters;

  /** The other entries of the node at the same index. */
  private final History[] earlier;

  private final int size;

  /** 0 until it is known. */
  private volatile long digest;

  private VersionVector(Replica[] replicas, long[] counters, History[] earlier, int size) {
    this.replicas = replicas;
    this.counters = counters;
    this.earlier = earlier;
    this.size = size;
  }

  private static VersionVector single(Replica latest, long counter, History before) {
    return new VersionVector(
        new Replica[] {latest}, new long[] {counter}, new History[] {before}, 1 + before.size);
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
    Arrays.sort(given, 0, size);
    Rows known = new Rows(0);
    for (int i = 0; i < size; i++) {
      known.add(given[i], counters.getOrDefault(given[i], 0L), History.NONE);
    }
    Rows ended = new Rows(retired.size());
    new TreeMap<String, Long>(retired)
        .forEach((node, last) -> ended.add(Replica.of(node, last), ALL, History.NONE));
    return known.toVector().join(ended.toVector());
  }

  /**
   * Returns the number of changes of {@code replica} that are known: 0 if the vector has no entry
   * for it, {@link #ALL} if it is retired.
   */
  public long get(Replica replica) {
    int index = indexOf(replica.node());
    if (index < 0) {
      return 0;
    }
    long latest = replicas[index].incarnation();
    if (replica.incarnation() > latest) {
      return 0;
    }
    return replica.incarnation() == latest || counters[index] == ALL
        ? counters[index]
        : earlier[index].get(replica.incarnation());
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
    return size;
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
    int index = indexOf(replica.node());
    if (index < 0 || !replicas[index].equals(replica)) {
      return counter <= get(replica) ? this : join(single(replica, counter, History.NONE));
    } else if (counters[index] >= counter) {
      return this;
    }
    long[] raised = counters.clone();
    raised[index] = counter;
    return new VersionVector(replicas, raised, earlier, size);
  }

  /** Same as {@link #with} for the end of each span, without a vector for each step. */
  public VersionVector withAll(List<Delta.Span> spans) {
    long[] raised = counters;
    List<VersionVector> others = null;
    for (Delta.Span span : spans) {
      int index = indexOf(span.replica().node());
      if (index >= 0 && replicas[index].equals(span.replica())) {
        if (raised[index] < span.upTo()) {
          raised = raised == counters ? counters.clone() : raised;
          raised[index] = span.upTo();
        }
      } else if (get(span.replica()) < span.upTo()) {
        others = others == null ? new ArrayList<>() : others;
        others.add(single(span.replica(), span.upTo(), History.NONE));
      }
    }
    VersionVector result =
        raised == counters ? this : new VersionVector(replicas, raised, earlier, size);
    return others == null ? result : result.join(joinAll(others));
  }

  /** Retires all incarnations of {@code node} up to and including {@code through}. */
  public VersionVector withRetired(String node, long through) {
    return join(single(Replica.of(node, through), ALL, History.NONE));
  }

  /** Returns a vector without the entry of {@code replica}. Has no effect on a retired replica. */
  public VersionVector without(Replica replica) {
    long counter = get(replica);
    return counter == 0 || counter == ALL
        ? this
        : withoutEntry(replica.node(), replica.incarnation());
  }

  /** Returns a vector in which no incarnation of {@code node} is retired. */
  public VersionVector withoutRetired(String node) {
    History oldest = historyOf(node).oldest;
    return oldest.counter == ALL ? withoutEntry(node, oldest.incarnation) : this;
  }

  private VersionVector withoutEntry(String node, long incarnation) {
    Rows rows = new Rows(replicas.length);
    for (int i = 0; i < replicas.length; i++) {
      if (replicas[i].node().equals(node)) {
        rows.add(replicas[i], history(i).without(incarnation));
      } else {
        rows.copy(this, i);
      }
    }
    return rows.toVector();
  }

  /** Returns a vector for each node with only its entries, ascending by node. A copy. */
  public Map<String, VersionVector> byNode() {
    Map<String, VersionVector> parts = new LinkedHashMap<>();
    for (int i = 0; i < replicas.length; i++) {
      parts.put(replicas[i].node(), single(replicas[i], counters[i], earlier[i]));
    }
    return parts;
  }

  /**
   * Returns a vector with at most {@code count} entries of each node: those of its oldest
   * incarnations.
   */
  public VersionVector oldest(int count) {
    Rows rows = new Rows(replicas.length);
    for (int i = 0; i < replicas.length && count > 0; i++) {
      rows.add(replicas[i], history(i).first(count));
    }
    return rows.toVector();
  }

  /** Returns the last retired incarnation of each node that has one. A copy, ascending by node. */
  public Map<String, Long> retired() {
    Map<String, Long> retired = new TreeMap<>();
    for (int i = 0; i < replicas.length; i++) {
      if (hasRetired(i)) {
        retired.put(replicas[i].node(), oldestIncarnation(i));
      }
    }
    return retired;
  }

  private boolean hasRetired(int index) {
    return counters[index] == ALL || earlier[index].oldest.counter == ALL;
  }

  private long oldestIncarnation(int index) {
    return earlier[index].isEmpty()
        ? replicas[index].incarnation()
        : earlier[index].oldest.incarnation;
  }

  /** Returns the latest incarnation of a node that has an entry, retired ones included. */
  public OptionalLong latestIncarnation(String node) {
    int index = indexOf(node);
    return index < 0 ? OptionalLong.empty() : OptionalLong.of(replicas[index].incarnation());
  }

  /** Returns whether every incarnation that is retired in {@code that} is also retired here. */
  public boolean coversRetired(VersionVector that) {
    for (int i = 0; i < that.replicas.length; i++) {
      if (that.hasRetired(i)) {
        int ours = indexOf(that.replicas[i].node(), i);
        if (ours < 0 || !hasRetired(ours) || oldestIncarnation(ours) < that.oldestIncarnation(i)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Returns whether both vectors have the same counters for the incarnations of {@code node} up to
   * and including {@code through}. Ignores the counters of incarnations that are retired here.
   */
  public boolean isSameUpTo(VersionVector that, String node, long through) {
    History ours = historyOf(node);
    History theirs = that.historyOf(node);
    if (ours.get(through) == ALL || theirs.get(through) == ALL) {
      return ours.get(through) == ALL;
    }
    History onlyOurs = ours.upTo(through).latestBeyond(theirs);
    return (onlyOurs.isEmpty() || onlyOurs.counter == ALL)
        && theirs.upTo(through).latestBeyond(ours).isEmpty();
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
    Rows rows = new Rows(Math.max(replicas.length, that.replicas.length));
    int theirs = 0;
    for (int i = 0; i < replicas.length; i++) {
      while (theirs < that.replicas.length
          && that.replicas[theirs].node().compareTo(replicas[i].node()) <= 0) {
        rows.copy(that, theirs++);
      }
      rows.copy(this, i);
    }
    while (theirs < that.replicas.length) {
      rows.copy(that, theirs++);
    }
    return rows.toVector();
  }

  /** Returns the {@link #join} of any number of vectors. */
  public static VersionVector joinAll(List<VersionVector> vectors) {
    if (vectors.size() <= 1) {
      return vectors.isEmpty() ? EMPTY : vectors.get(0);
    }
    int half = vectors.size() / 2;
    return joinAll(vectors.subList(0, half)).join(joinAll(vectors.subList(half, vectors.size())));
  }

  /** Returns whether this vector knows every change that {@code that} knows. */
  public boolean covers(VersionVector that) {
    // Vectors share their counters only if all their entries are equal.
    if (counters == that.counters) {
      return true;
    }
    for (int i = 0, ours = -1; i < that.replicas.length; i++) {
      ours = indexOf(that.replicas[i].node(), ours + 1);
      if (ours < 0) {
        return false;
      }
      boolean lacks =
          that.isSettledIn(i, this, ours)
              ? counters[ours] < that.counters[i]
              : !that.history(i).latestBeyond(history(ours)).isEmpty();
      if (lacks) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether a node can exceed {@code that} only in the counter of their common latest
   * incarnation.
   */
  private boolean isSettledIn(int index, VersionVector that, int theirs) {
    return theirs >= 0
        && replicas[index].incarnation() == that.replicas[theirs].incarnation()
        && (earlier[index].isEmpty() || earlier[index].isSame(that.earlier[theirs]));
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
    for (int i = 0, theirs = -1; i < replicas.length; i++) {
      theirs = that.indexOf(replicas[i].node(), theirs + 1);
      if (!isSettledIn(i, that, theirs)) {
        History known = that.history(theirs);
        for (History entry : history(i).beyond(known)) {
          if (entry.counter != ALL) {
            action.accept(sibling(replicas[i], entry), known.get(entry.incarnation), entry.counter);
          }
        }
      } else if (that.counters[theirs] < counters[i] && counters[i] != ALL) {
        action.accept(replicas[i], that.counters[theirs], counters[i]);
      }
    }
  }

  /**
   * Returns the entries of this vector that exceed those of {@code that}. Joined with {@code that},
   * they give the join of both vectors.
   */
  public VersionVector newerThan(VersionVector that) {
    Rows rows = new Rows(0);
    for (int i = 0, theirs = -1; i < replicas.length; i++) {
      theirs = that.indexOf(replicas[i].node(), theirs + 1);
      if (theirs < 0) {
        rows.copy(this, i);
      } else if (!isSettledIn(i, that, theirs)) {
        rows.add(replicas[i], History.NONE.plusAll(history(i).beyond(that.history(theirs))));
      } else if (that.counters[theirs] < counters[i]) {
        rows.add(replicas[i], counters[i], History.NONE);
      }
    }
    return rows.toVector();
  }

  /**
   * Returns an equal vector that shares the objects of {@code that} where they are equal, to save
   * memory.
   */
  public VersionVector sharing(VersionVector that) {
    if (differsOnlyInCounters(that)) {
      return Arrays.equals(counters, that.counters)
          ? that
          : new VersionVector(that.replicas, counters, that.earlier, size);
    }
    Replica[] latest = replicas.clone();
    History[] shared = earlier.clone();
    for (int i = 0, theirs = -1; i < latest.length; i++) {
      theirs = that.indexOf(latest[i].node(), theirs + 1);
      if (theirs >= 0) {
        latest[i] = latest[i].equals(that.replicas[theirs]) ? that.replicas[theirs] : latest[i];
        shared[i] = shared[i].sharing(that.earlier[theirs]);
      }
    }
    return new VersionVector(latest, counters, shared, size);
  }

  private boolean differsOnlyInCounters(VersionVector that) {
    return size == that.size
        && Arrays.equals(replicas, that.replicas)
        && (earlier == that.earlier
            || Arrays.equals(earlier, that.earlier, (a, b) -> Long.compare(a.digest, b.digest)));
  }

  /**
   * Returns a digest. Equal vectors have equal digests on every machine; different vectors almost
   * certainly have different ones.
   */
  public long digest() {
    long sum = digest;
    if (sum == 0) {
      for (int i = 0; i < replicas.length; i++) {
        sum += History.digestOf(replicas[i], counters[i]) + earlier[i].digest;
      }
      digest = sum;
    }
    return sum;
  }

  /** Returns the counters of all replicas that are not {@link #retired}. A copy, ascending. */
  public Map<Replica, Long> toMap() {
    Map<Replica, Long> map = new LinkedHashMap<>();
    forEachNewerThan(EMPTY, (replica, none, counter) -> map.put(replica, counter));
    return map;
  }

  /** Returns the index of a node; -1 if it has no entry. */
  private int indexOf(String node) {
    int low = 0;
    int high = replicas.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = replicas[middle].node().compareTo(node);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  private int indexOf(String node, int likely) {
    return likely < replicas.length && replicas[likely].node().equals(node)
        ? likely
        : indexOf(node);
  }

  /** Returns all entries of the node at an index; none for -1. */
  private History history(int index) {
    return index < 0 ? History.NONE : earlier[index].plus(replicas[index], counters[index]);
  }

  private History historyOf(String node) {
    return history(indexOf(node));
  }

  /** Returns the replica of an entry, given any replica of its node. */
  private static Replica sibling(Replica any, History entry) {
    return any.incarnation() == entry.incarnation ? any : Replica.of(any.node(), entry.incarnation);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof VersionVector that
            && Arrays.equals(counters, that.counters)
            && differsOnlyInCounters(that));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(digest());
  }

  @Override
  public String toString() {
    Map<String, Long> retired = retired();
    return retired.isEmpty() ? toMap().toString() : toMap() + ", all up to " + retired;
  }

  /** Collects the entries of a new vector, ascending by node. Those of the same node are joined. */
  private static final class Rows {
    private Replica[] replicas;
    private long[] counters;
    private History[] earlier;
    private int nodes;
    private int size;

    Rows(int expected) {
      replicas = new Replica[expected];
      counters = new long[expected];
      earlier = new History[expected];
    }

    void copy(VersionVector from, int index) {
      add(from.replicas[index], from.counters[index], from.earlier[index]);
    }

    void add(Replica any, History entries) {
      if (!entries.isEmpty()) {
        add(sibling(any, entries), entries.counter, entries.earlier);
      }
    }

    void add(Replica latest, long counter, History before) {
      int last = nodes - 1;
      if (last < 0 || !replicas[last].node().equals(latest.node())) {
        resize(nodes == replicas.length ? 2 * nodes + 1 : replicas.length);
        replicas[nodes] = latest;
        counters[nodes] = counter;
        earlier[nodes++] = before;
        size += 1 + before.size;
      } else if (replicas[last].equals(latest) && earlier[last].isSame(before)) {
        counters[last] = Math.max(counters[last], counter);
      } else {
        nodes--;
        size -= 1 + earlier[last].size;
        add(
            latest.incarnation() >= replicas[last].incarnation() ? latest : replicas[last],
            before.plus(latest, counter).join(earlier[last].plus(replicas[last], counters[last])));
      }
    }

    private void resize(int length) {
      if (length != replicas.length) {
        replicas = Arrays.copyOf(replicas, length);
        counters = Arrays.copyOf(counters, length);
        earlier = Arrays.copyOf(earlier, length);
      }
    }

    VersionVector toVector() {
      resize(nodes);
      return new VersionVector(replicas, counters, earlier, size);
    }
  }
}
