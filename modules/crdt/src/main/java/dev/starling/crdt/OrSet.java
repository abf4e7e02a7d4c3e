package dev.starling.crdt;

import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An observed-remove set: each replica adds and removes elements without coordination. A removal
 * cancels the additions that its replica had seen; a concurrent addition survives. Immutable.
 *
 * <p><b>Algorithm.</b> Each addition has a {@link Dot}. The set keeps each element with the dots of
 * its additions that nobody has cancelled, the live dots, and a {@link CausalContext} of all dots
 * that it has seen. A dot that was seen and is not live was cancelled, so removed elements leave no
 * tombstones.
 *
 * <p><b>Invariant.</b> Every live dot is in the causal context, and an element is in the set if and
 * only if it has a live dot.
 *
 * <p><b>Convergence.</b> {@link #merge(OrSet)} joins the causal contexts. It keeps a dot if it is
 * live in both sets, or live in one and not yet seen by the other. For each dot this is the maximum
 * of absent &lt; live &lt; cancelled, so merge is commutative, associative and idempotent. A {@link
 * Delta} is such a state, restricted to the elements that it changes, and {@link #merge(Delta)} is
 * the same merge. Merging all deltas of a set, in any order and any number of times, gives the set.
 *
 * <p>Dots must be unique. A set from {@link #empty()} ensures that itself. With a {@link Replica}
 * of its own choice, the program must change a single copy under it, and choose a new one after a
 * restart that may have lost changes ({@link #withReplica}).
 *
 * <p>Sources: A. Bieniusa et al., An Optimized Conflict-free Replicated Set, 2012; P. S. Almeida et
 * al., Delta State Replicated Data Types, 2018.
 *
 * @param <E> an immutable type whose {@code hashCode} is the same on every replica
 */
public final class OrSet<E> {
  private final Author author;
  private final DotTrie live;
  private final CausalContext seen;

  private OrSet(Author author, DotTrie live, CausalContext seen) {
    this.author = author;
    this.live = live;
    this.seen = seen;
  }

  /**
   * Returns an empty set that needs no name. Any thread may change any version of it, and merge it
   * with sets from before a restart.
   *
   * <p>Its additions get random replicas, each of which stays in the {@link #context}. It takes a
   * new one in each process, and if the last one has made an addition that this version has not
   * seen. That is so in the second of {@code set.add("x")} and {@code set.add("y")}. If you merge
   * the results, both replicas are used again. If you discard one, as {@code
   * AtomicReference.updateAndGet} does when threads collide, a replica can stay behind each time,
   * so let threads change a common variable under a lock. A decoded set also gets a new one if the
   * process has used 10,000 others since it last added to that set.
   */
  public static <E> OrSet<E> empty() {
    return new OrSet<>(new SystemAuthor(), DotTrie.EMPTY, CausalContext.EMPTY);
  }

  /**
   * Returns an empty set that {@code replica} changes. Merges lose elements if that replica has
   * added to another copy, also before a restart; {@link #empty()} has no such condition.
   */
  public static <E> OrSet<E> empty(Replica replica) {
    return new OrSet<>(new Author.Named(replica), DotTrie.EMPTY, CausalContext.EMPTY);
  }

  /**
   * Restores a set that was sent or stored. Like a set from {@link #empty()}, it chooses the
   * replicas of its additions itself, so each reader may add to its copy.
   *
   * @param additions see {@link #additions}
   * @param context see {@link #context}
   * @throws IllegalArgumentException if the context lacks the dot of an addition
   */
  public static <E> OrSet<E> received(Map<Dot, ? extends E> additions, CausalContext context) {
    DotTrie live = DotTrie.EMPTY;
    for (Map.Entry<Dot, ? extends E> addition : additions.entrySet()) {
      if (!context.contains(addition.getKey())) {
        throw new IllegalArgumentException(addition.getKey() + " is not among the seen dots");
      }
      live = live.plus(leaf(addition.getValue(), addition.getKey()));
    }
    return new OrSet<>(new SystemAuthor(), live, context);
  }

  private static Leaf leaf(Object element, Dot dot) {
    return new Leaf(element, hash(element), dot.replica(), dot.counter());
  }

  /** Returns a copy of the additions that nobody has cancelled, sorted by dot. */
  @SuppressWarnings("unchecked") // Only elements of type E become keys of the leaves.
  public SortedMap<Dot, E> additions() {
    SortedMap<Dot, E> additions = new TreeMap<>();
    live.forEach(leaf -> additions.put(leaf.dot(), (E) leaf.key));
    return additions;
  }

  /** Returns an equal set that another replica changes. */
  public OrSet<E> withReplica(Replica other) {
    return new OrSet<>(new Author.Named(other), live, seen);
  }

  /**
   * Returns the replica that changes this set. One from {@link #empty()} may take another for its
   * next addition.
   */
  public Replica replica() {
    return author.replica();
  }

  /** Returns the dots of all additions that this set has seen, live or cancelled. */
  public CausalContext context() {
    return seen;
  }

  /**
   * Adds an element. The addition gets a new dot even if the element is present, so it survives a
   * concurrent removal.
   */
  public OrSet<E> add(E element) {
    int hash = hash(element);
    Author next = author.ofAddition(seen);
    Replica replica = next.replica();
    long counter = seen.nextCounter(replica);
    Leaf added = new Leaf(element, hash, replica, counter);
    return new OrSet<>(
        next,
        live.with(hash, with(live.leavesAt(hash), element, added)),
        seen.with(replica, counter));
  }

  /** Removes an element. Returns this set if the element is absent. */
  public OrSet<E> remove(E element) {
    int hash = hash(element);
    Leaf[] existing = live.leavesAt(hash);
    Leaf[] others = with(existing, element, null);
    return others.length == existing.length
        ? this
        : new OrSet<>(author, live.with(hash, others), seen);
  }

  /**
   * Returns {@code leaves} without those of {@code element}, followed by {@code added} unless it is
   * null.
   */
  private static Leaf[] with(Leaf[] leaves, Object element, @Nullable Leaf added) {
    Leaf[] result = new Leaf[leaves.length + 1];
    int size = 0;
    for (Leaf leaf : leaves) {
      if (!leaf.key.equals(element)) {
        result[size++] = leaf;
      }
    }
    if (added != null) {
      result[size++] = added;
    }
    return Arrays.copyOf(result, size);
  }

  public boolean contains(E element) {
    for (Leaf leaf : live.leavesAt(hash(element))) {
      if (leaf.key.equals(element)) {
        return true;
      }
    }
    return false;
  }

  public int size() {
    return live.keys();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  /** Returns the merge of both sets. This set's replica changes the result. */
  public OrSet<E> merge(OrSet<E> that) {
    if (that.seen.isEmpty()) {
      return this;
    }
    if (seen.isEmpty()) {
      return new OrSet<>(author, that.live, that.seen);
    }
    if (live.sameDots(that.live) && seen.equals(that.seen)) {
      return this;
    }
    DotTrie merged = live.merge(that.live, seen::contains, that.seen::contains);
    CausalContext joined = seen.join(that.seen);
    return merged == live && joined.equals(seen) ? this : new OrSet<>(author, merged, joined);
  }

  /** Returns this set with the changes of {@code delta} applied. */
  public OrSet<E> merge(Delta<E> delta) {
    OrSet<E> result = this;
    for (Delta<E> each = delta; each != null; each = each.rest) {
      result = result.mergeOne(each);
    }
    return result;
  }

  private OrSet<E> mergeOne(Delta<E> change) {
    Leaf[] existing = live.leavesAt(change.hash);
    Leaf[] result = new Leaf[existing.length + 1];
    int size = 0;
    for (Leaf leaf : existing) {
      if (!Leaf.contains(change.replaced, leaf)) {
        result[size++] = leaf;
      }
    }
    Leaf added = change.added;
    CausalContext joined = seen;
    if (added != null) {
      if (!seen.contains(added.replica, added.counter)) {
        result[size++] = added;
      }
      joined = joined.with(added.replica, added.counter);
    }
    for (Leaf leaf : change.replaced) {
      joined = joined.with(leaf.replica, leaf.counter);
    }
    boolean sameLive =
        size == existing.length && (size == 0 || result[size - 1] == existing[size - 1]);
    if (sameLive && joined.equals(seen)) {
      return this;
    }
    DotTrie next = sameLive ? live : live.withFirst(change.hash, result, size);
    return new OrSet<>(author, next, joined);
  }

  /**
   * Returns an addition for other replicas to merge. The caller must merge it into this set, too,
   * in place of calling {@link #add}.
   */
  public Delta<E> addDelta(E element) {
    int hash = hash(element);
    Replica replica = author.ofAddition(seen).replica();
    Leaf added = new Leaf(element, hash, replica, seen.nextCounter(replica));
    return new Delta<>(hash, added, leavesOf(element, hash), null);
  }

  /**
   * Returns the change that {@link #remove} makes, for other replicas to merge. The caller must
   * merge it into this set, too.
   */
  public Delta<E> removeDelta(E element) {
    int hash = hash(element);
    return new Delta<>(hash, null, leavesOf(element, hash), null);
  }

  private Leaf[] leavesOf(E element, int hash) {
    Leaf[] existing = live.leavesAt(hash);
    Leaf[] own = new Leaf[existing.length];
    int size = 0;
    for (Leaf leaf : existing) {
      if (leaf.key.equals(element)) {
        own[size++] = leaf;
      }
    }
    return size == own.length ? existing : Arrays.copyOf(own, size);
  }

  private static int hash(Object element) {
    return Digests.spread(element.hashCode());
  }

  /** Returns an unmodifiable view of the elements, in no particular order. */
  public Set<E> elements() {
    return new View<>(live);
  }

  /**
   * Returns whether both sets have the same live dots and the same causal context. The replicas may
   * differ.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof OrSet<?> that && live.sameDots(that.live) && seen.equals(that.seen);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(live.digest());
  }

  @Override
  public String toString() {
    return elements().toString();
  }

  /**
   * One change in a {@link Delta}.
   *
   * @param added the dot of an addition; null for a removal
   * @param replaced the additions of the element that the change cancels
   */
  public record Step<E>(E element, @Nullable Dot added, List<Dot> replaced) {
    public Step {
      replaced = List.copyOf(replaced);
      if (added != null && replaced.contains(added)) {
        throw new IllegalArgumentException(added + " replaces itself");
      }
    }
  }

  /**
   * One or more changes of a set. Its size depends on the changes, not on the set. Immutable.
   *
   * @param <E> the type of the elements
   */
  public static final class Delta<E> {
    private final int hash;
    private final @Nullable Leaf added;
    private final Leaf[] replaced;
    private final @Nullable Delta<E> rest;

    private Delta(int hash, @Nullable Leaf added, Leaf[] replaced, @Nullable Delta<E> rest) {
      this.hash = hash;
      this.added = added;
      this.replaced = replaced;
      this.rest = rest;
    }

    /** Restores a delta that was sent or stored. */
    public static <E> Delta<E> of(List<Step<E>> steps) {
      Delta<E> all = new Delta<>(0, null, new Leaf[0], null);
      for (int i = steps.size() - 1; i >= 0; i--) {
        Step<E> step = steps.get(i);
        Dot added = step.added();
        all =
            new Delta<>(
                hash(step.element()),
                added == null ? null : leaf(step.element(), added),
                step.replaced().stream().map(dot -> leaf(step.element(), dot)).toArray(Leaf[]::new),
                all);
      }
      return all;
    }

    /** Returns the changes, except for removals of absent elements. */
    @SuppressWarnings("unchecked") // Only elements of type E become keys of the leaves.
    public List<Step<E>> steps() {
      List<Step<E>> steps = new ArrayList<>();
      for (Delta<E> each = this; each != null; each = each.rest) {
        Leaf added = each.added;
        List<Dot> replaced = Arrays.stream(each.replaced).map(Leaf::dot).toList();
        if (added != null) {
          steps.add(new Step<>((E) added.key, added.dot(), replaced));
        } else if (!replaced.isEmpty()) {
          steps.add(new Step<>((E) each.replaced[0].key, null, replaced));
        }
      }
      return steps;
    }

    /** Returns a delta with the changes of both. */
    public Delta<E> and(Delta<E> others) {
      Delta<E> all = others;
      for (Delta<E> each = this; each != null; each = each.rest) {
        all = new Delta<>(each.hash, each.added, each.replaced, all);
      }
      return all;
    }
  }

  private static final class View<E> extends AbstractSet<E> {
    private final DotTrie live;

    View(DotTrie live) {
      this.live = live;
    }

    @Override
    public int size() {
      return live.keys();
    }

    @Override
    public Iterator<E> iterator() {
      return new Elements<>(live);
    }
  }

  /** Returns each element once, even if it has several live dots. */
  private static final class Elements<E> implements Iterator<E> {
    private final DotTrie live;
    private final LeafIterator leaves;
    private @Nullable Leaf next;

    Elements(DotTrie live) {
      this.live = live;
      this.leaves = live.iterator(0);
      advance();
    }

    private void advance() {
      next = null;
      while (next == null && leaves.hasNext()) {
        Leaf leaf = leaves.next();
        if (isFirst(leaf)) {
          next = leaf;
        }
      }
    }

    private boolean isFirst(Leaf leaf) {
      for (Leaf each : live.leavesAt(leaf.hash)) {
        if (each.key.equals(leaf.key)) {
          return each == leaf;
        }
      }
      return false;
    }

    @Override
    public boolean hasNext() {
      return next != null;
    }

    @Override
    @SuppressWarnings("unchecked") // Only elements of type E become keys of the leaves.
    public E next() {
      if (next == null) {
        throw new NoSuchElementException();
      }
      E element = (E) next.key;
      advance();
      return element;
    }
  }
}
