package dev.starling.core.overlay.counter;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * A part of a counter: what has been added and subtracted under one key. The counter is the sum of
 * its shares.
 *
 * <p>This is a PN-counter: numbered pairs of sums that never decrease, of which {@link #merge}
 * takes the higher ones. Concurrent writes of a share therefore neither lose nor repeat anything.
 * There are two kinds of shares:
 *
 * <ul>
 *   <li>That of one process, see {@link Counters}. The process adds under an even number. Whoever
 *       removes the counter writes the opposite sums under the next number, which cancels what it
 *       has seen and nothing more.
 *   <li>That under the bare name of a node. It has the combined sum of the retired incarnations up
 *       to a highest one. Everybody who combines them gets the same sum, so {@link #merge} takes
 *       the one that reaches further. Earlier releases also add here, under the number of their
 *       incarnation.
 * </ul>
 *
 * <p>Source: M. Shapiro et al., A Comprehensive Study of Convergent and Commutative Replicated Data
 * Types, 2011 (PN-counter).
 */
public final class CounterShare {
  public static final CounterShare EMPTY = new CounterShare(0, 0, new TreeMap<>());

  /** Replaces a share that was added to another one. It wins every merge, and its total is 0. */
  static final CounterShare FOLDED = new CounterShare(Long.MAX_VALUE, 0, new TreeMap<>());

  /** The number in the row of {@link #FOLDED}. */
  private static final long FOLDED_ROW = -1;

  private static final Value THROUGH = Value.of("through");
  private static final Value COMBINED = Value.of("combined");
  private static final Value SUMS = Value.of("sums");

  /** The sums of one incarnation. */
  private record Sums(long added, long subtracted) {
    long total() {
      return added - subtracted;
    }

    Sums opposite() {
      return new Sums(subtracted, added);
    }

    Sums merge(Sums that) {
      return new Sums(Math.max(added, that.added), Math.max(subtracted, that.subtracted));
    }
  }

  /** The highest incarnation in {@link #combined}; 0 if there is none. */
  private final long through;

  private final long combined;
  private final NavigableMap<Long, Sums> sums;

  private CounterShare(long through, long combined, NavigableMap<Long, Sums> sums) {
    this.through = through;
    this.combined = combined;
    this.sums = sums;
  }

  /** Returns the share that these concurrent writes of one key describe together. */
  public static CounterShare of(List<Write<OverlayKey, Value.Dictionary>> writes) {
    CounterShare share = EMPTY;
    for (Write<OverlayKey, Value.Dictionary> write : writes) {
      share = share.merge(decode(write.value()));
    }
    return share;
  }

  /** Reads a stored share. Returns an empty one if the value is something else. */
  private static CounterShare decode(Value.Dictionary stored) {
    try {
      NavigableMap<Long, Sums> sums = new TreeMap<>();
      for (Value element : stored.get("sums").asList(Value.class)) {
        List<Long> parts = element.asList(Long.class);
        sums.put(parts.get(0), new Sums(parts.get(1), parts.get(2)));
      }
      return new CounterShare(stored.integer("through"), stored.integer("combined"), sums);
    } catch (RuntimeException e) { // Somebody has written anything under this key.
      return EMPTY;
    }
  }

  /** Returns the value under which this share is stored. */
  public Value.Dictionary toStored() {
    List<Value> elements = new ArrayList<>(sums.size());
    sums.forEach((incarnation, sum) ->
        elements.add(
            Value.tuple(Value.of(incarnation), Value.of(sum.added()), Value.of(sum.subtracted()))));
    return Value.map(
        List.of(THROUGH, COMBINED, SUMS),
        List.of(Value.of(through), Value.of(combined), new Value.Sequence(elements)));
  }

  /** Appends this share of a process as rows of an id, a number and its two sums. */
  void toRows(long id, LongStream.Builder rows) {
    if (isFolded()) {
      rows.add(id).add(FOLDED_ROW).add(0).add(0);
    }
    sums.forEach((number, sum) -> rows.add(id).add(number).add(sum.added()).add(sum.subtracted()));
  }

  /** Reads one row of {@link #toRows}. */
  static CounterShare ofRow(long number, long added, long subtracted) {
    return number == FOLDED_ROW
        ? FOLDED
        : new CounterShare(0, 0, new TreeMap<>(Map.of(number, new Sums(added, subtracted))));
  }

  boolean isFolded() {
    return through == FOLDED.through;
  }

  /** Returns what the node has added minus what it has subtracted. */
  public long total() {
    long total = combined;
    for (Sums each : sums.values()) {
      total += each.total();
    }
    return total;
  }

  CounterShare merge(CounterShare that) {
    CounterShare later = that.through > through ? that : this;
    NavigableMap<Long, Sums> all = new TreeMap<>(sums);
    that.sums.forEach((incarnation, sum) -> all.merge(incarnation, sum, Sums::merge));
    all.headMap(later.through, true).clear();
    return new CounterShare(later.through, later.combined, all);
  }

  /**
   * Returns this share after an incarnation has counted.
   *
   * @param amount is subtracted if it is negative
   * @throws ArithmeticException if the sum of the incarnation exceeds the range of a {@code long}
   */
  CounterShare add(long incarnation, long amount) {
    Sums change = new Sums(Math.max(amount, 0), Math.negateExact(Math.min(amount, 0)));
    NavigableMap<Long, Sums> all = new TreeMap<>(sums);
    all.merge(
        incarnation,
        change,
        (old, more) ->
            new Sums(
                Math.addExact(old.added(), more.added()),
                Math.addExact(old.subtracted(), more.subtracted())));
    return new CounterShare(through, combined, all);
  }

  /** Combines the sums of retired incarnations. */
  CounterShare combineRetired(LongPredicate isRetired) {
    long last = through;
    long total = combined;
    NavigableMap<Long, Sums> others = new TreeMap<>();
    for (Map.Entry<Long, Sums> each : sums.entrySet()) {
      if (isRetired.test(each.getKey())) {
        last = each.getKey();
        total += each.getValue().total();
      } else {
        others.put(each.getKey(), each.getValue());
      }
    }
    return new CounterShare(last, total, others);
  }

  /**
   * Returns what each node has contributed to each counter in a store, as the events of counters
   * describe it.
   */
  public static Map<SharedKey, Long> totalsIn(CausalStore<OverlayKey, Value.Dictionary> store) {
    return new ShareIndex(store).totals();
  }

  /** Returns the name of the node in the key of a share, see {@link SharedKey#key}. */
  static String nodeOf(String key) {
    Tally tally = Tally.parse(key);
    return tally == null ? key : tally.node();
  }

  /**
   * Returns whether a removal has canceled all of this share, or it was folded. A counter with only
   * such shares is absent.
   */
  public boolean isRemoved() {
    return isFolded()
        || (through == 0 && combined == 0 && sums.keySet().stream().allMatch(this::isCanceled));
  }

  private boolean isCanceled(long number) {
    Sums own = sums.get(number & ~1L);
    return own != null && own.opposite().equals(sums.get(number | 1));
  }

  /** Returns this share of a process after a removal of the counter. */
  CounterShare canceled() {
    NavigableMap<Long, Sums> all = new TreeMap<>(sums);
    sums.forEach((number, sum) -> {
      if (number % 2 == 0) {
        all.put(number + 1, sum.opposite());
      }
    });
    return new CounterShare(through, combined, all);
  }

  /**
   * Returns this share of a process after it has counted. Canceled sums are dropped, and their
   * numbers are not used again, because a late removal may repeat them.
   *
   * @param change a number that rises with each call of this process
   */
  CounterShare count(long change, long amount) {
    NavigableMap<Long, Sums> open = new TreeMap<>(sums);
    open.keySet().removeIf(this::isCanceled);
    return new CounterShare(through, combined, open)
        .add(open.isEmpty() ? 2 * change : open.lastKey() & ~1L, amount);
  }

  /**
   * Returns this share under the name of a node with the total of a retired incarnation combined.
   */
  CounterShare absorb(long incarnation, long total) {
    return new CounterShare(Math.max(through, incarnation), combined + total, sums);
  }
}
