package dev.starling.crdt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A group of {@link Change}s, reduced to their combined effect: a write that another change of the
 * group replaces is left out. {@link CausalStore#apply(Delta) Applying} the delta has the same
 * result as applying each change in order.
 *
 * <p><b>Algorithm.</b> {@code spans} lists the changes of the group as intervals of counters. For
 * each key that they touch, an {@link Entry} lists the writes of the group that are still live, and
 * the dots outside the spans that the group replaces. A live dot of that key that lies within the
 * spans but is not listed has been replaced.
 *
 * <p><b>Invariant.</b> The delta determines for every dot within its spans whether the dot is live
 * after the group. It needs nothing but the changes before each span and the writes that it
 * replaces ({@link CausalStore#isReady(Delta)}).
 *
 * <p><b>Convergence.</b> A dot only moves from absent to live to replaced. Applying a delta moves
 * each dot to the later of its state in the store and its state in the delta. The result is
 * therefore the same if the store has applied some of the changes before, and deltas may overlap
 * and repeat.
 *
 * <p>Source: P. S. Almeida et al., Delta State Replicated Data Types, 2018 (delta groups).
 *
 * @param spans the changes in the group. Spans of one replica ascend and neither touch nor overlap
 * @param entries the effect of the changes, one entry for each key
 */
public record Delta<K, V>(List<Span> spans, List<Entry<K, V>> entries) {
  public Delta {
    spans = List.copyOf(spans);
    entries = List.copyOf(entries);
  }

  /**
   * Consecutive changes of one replica.
   *
   * @param after the counter before the first change, at least 0
   * @param upTo the counter of the last change, at least {@code after}
   */
  public record Span(Replica replica, long after, long upTo) {
    public Span {
      if (after < 0 || upTo < after || upTo == VersionVector.ALL) {
        throw new IllegalArgumentException(
            "changes after " + after + " up to " + upTo + " of " + replica);
      }
    }

    boolean contains(Dot dot) {
      return dot.counter() > after && dot.counter() <= upTo && dot.replica().equals(replica);
    }
  }

  /**
   * The effect of the changes on one key.
   *
   * @param replaced the dots that the changes replace, except those within the spans
   * @param writes the writes of the group that are still live
   */
  public record Entry<K, V>(K key, List<Dot> replaced, List<Write<K, V>> writes) {
    public Entry {
      replaced = List.copyOf(replaced);
      writes = List.copyOf(writes);
    }
  }

  public boolean isEmpty() {
    return spans.isEmpty();
  }

  /** Returns whether one of the spans contains {@code dot}. */
  boolean spans(Dot dot) {
    for (Span span : spans) {
      if (span.contains(dot)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the version vector of a replica after it applied this delta, or null if changes are
   * missing between {@code before} and a span.
   */
  public @Nullable VersionVector vectorAfter(VersionVector before) {
    VersionVector vector = before;
    int applied = 0;
    for (int i = 0; i < spans.size(); i++) {
      Span span = spans.get(i);
      if (vector.get(span.replica()) < span.after()) {
        // An earlier span may close the gap.
        vector = vector.withAll(spans.subList(applied, i));
        applied = i;
        if (vector.get(span.replica()) < span.after()) {
          return null;
        }
      }
    }
    return vector.withAll(spans);
  }

  /** Returns a delta that contains one change. */
  public static <K, V> Delta<K, V> of(Change<K, V> change) {
    Dot dot = change.dot();
    V value = change.value();
    return new Delta<>(
        List.of(new Span(dot.replica(), dot.counter() - 1, dot.counter())),
        List.of(
            new Entry<>(
                change.key(),
                change.replaced(),
                value == null
                    ? List.of()
                    : List.of(new Write<>(dot, change.stamp(), change.key(), value)))));
  }

  /**
   * Combines several deltas into one. They must be added in an order in which a store could apply
   * them, and may overlap.
   */
  public static final class Builder<K, V> {
    /** The effect of several entries on one key. */
    private static final class Merged<K, V> {
      final Set<Dot> replaced;
      final Map<Dot, Write<K, V>> writes = new LinkedHashMap<>();

      Merged(Entry<K, V> first) {
        replaced = new LinkedHashSet<>(first.replaced());
        first.writes().forEach(write -> writes.put(write.dot(), write));
      }
    }

    private final Map<Replica, List<Span>> spans = new LinkedHashMap<>();

    /** The first entry of each key. Most keys have no other, and need no merge. */
    private final Map<K, Entry<K, V>> entries = new LinkedHashMap<>();

    private final Map<K, Merged<K, V>> merged = new HashMap<>();

    /** Creates a builder without changes. */
    public Builder() {}

    /** Adds all changes of {@code delta}. */
    public void add(Delta<K, V> delta) {
      for (Entry<K, V> entry : delta.entries()) {
        Entry<K, V> first = entries.putIfAbsent(entry.key(), entry);
        if (first != null) {
          merge(merged.computeIfAbsent(entry.key(), key -> new Merged<>(first)), entry, delta);
        }
      }
      for (Span span : delta.spans()) {
        List<Span> others = spans.getOrDefault(span.replica(), List.of());
        spans.put(span.replica(), joined(others, span));
      }
    }

    private void merge(Merged<K, V> into, Entry<K, V> entry, Delta<K, V> delta) {
      Map<Dot, Write<K, V>> added = new LinkedHashMap<>();
      for (Write<K, V> write : entry.writes()) {
        Dot dot = write.dot();
        if (into.writes.containsKey(dot) || !(isSpanned(dot) || into.replaced.contains(dot))) {
          added.put(dot, write);
        }
      }
      entry.replaced().forEach(into.writes::remove);
      into.writes.keySet().removeIf(delta::spans);
      into.writes.putAll(added);
      into.replaced.addAll(entry.replaced());
    }

    /** Inserts a span and joins it with those that it touches or overlaps. The result ascends. */
    private static List<Span> joined(List<Span> others, Span added) {
      List<Span> result = new ArrayList<>(others.size() + 1);
      Span open = added;
      int at = 0;
      for (Span other : others) {
        if (other.upTo() < open.after()) {
          result.add(other);
          at++;
        } else if (other.after() > open.upTo()) {
          result.add(other);
        } else {
          open =
              new Span(
                  open.replica(),
                  Math.min(open.after(), other.after()),
                  Math.max(open.upTo(), other.upTo()));
        }
      }
      result.add(at, open);
      return result;
    }

    private boolean isSpanned(Dot dot) {
      for (Span span : spans.getOrDefault(dot.replica(), List.of())) {
        if (span.contains(dot)) {
          return true;
        }
      }
      return false;
    }

    public Delta<K, V> build() {
      List<Entry<K, V>> all = new ArrayList<>(entries.size());
      for (Entry<K, V> first : entries.values()) {
        Merged<K, V> several = merged.get(first.key());
        if (several == null) {
          all.add(first);
        } else {
          List<Dot> replaced = new ArrayList<>(several.replaced);
          replaced.removeIf(this::isSpanned);
          all.add(new Entry<>(first.key(), replaced, List.copyOf(several.writes.values())));
        }
      }
      List<Span> allSpans = new ArrayList<>(spans.size());
      spans.values().forEach(allSpans::addAll);
      return new Delta<>(allSpans, all);
    }
  }
}
