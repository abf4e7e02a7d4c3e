package dev.starling.core.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps only those unknown fields that do not change what a codec reads back. A field can look
 * unknown and still be read, such as the old name of a property with an alias. If it were kept, it
 * would bring back a value that the writer has cleared.
 */
final class ReadBack {
  /** So many results of the codec show where they vary. A set of two hides it once in millions. */
  private static final int SAMPLES = 24;

  private final Value stored;
  private final Value known;
  private final Value fresh;

  /** Decodes and encodes. Objects cannot be compared, since their class may lack equals. */
  private final UnaryOperator<Value> reread;

  /** The paths of the fields that are kept so far. */
  private final Set<Value> harmless = new TreeSet<>(ValueOrder::compare);

  /** What the codec has read back from the fresh value, with its keys as written and sorted. */
  private final List<Value> samples = new ArrayList<>();

  private final List<Value> sortedSamples = new ArrayList<>();

  private ReadBack(Value stored, Value known, Value fresh, UnaryOperator<Value> reread) {
    this.stored = stored;
    this.known = known;
    this.fresh = fresh;
    this.reread = reread;
  }

  /** Same as {@link UnknownFields#keep}, without the fields that {@code reread} would notice. */
  static Value keep(Value stored, Value known, Value fresh, UnaryOperator<Value> reread) {
    if (stored.equals(known)) {
      return fresh;
    }
    Set<Value> paths = new TreeSet<>(ValueOrder::compare);
    UnknownFields.keep(
        stored,
        known,
        fresh,
        path -> {
          paths.add(path);
          return false;
        });
    ReadBack search = new ReadBack(stored, known, fresh, reread);
    search.addHarmless(List.copyOf(paths));
    return search.result();
  }

  private Value result() {
    return UnknownFields.keep(stored, known, fresh, harmless::contains);
  }

  /** Tries all fields at once, which usually succeeds, and otherwise each half. */
  private void addHarmless(List<Value> paths) {
    harmless.addAll(paths);
    if (paths.isEmpty() || readsLikeFresh(result())) {
      return;
    }
    paths.forEach(harmless::remove);
    if (paths.size() > 1) {
      addHarmless(paths.subList(0, paths.size() / 2));
      addHarmless(paths.subList(paths.size() / 2, paths.size()));
    }
  }

  /**
   * Of two names for one property, the order decides which one counts. This node reads the keys as
   * they were written, but other nodes, and this one after a restart, read them sorted.
   */
  private boolean readsLikeFresh(Value kept) {
    return readsAlike(fresh, kept, samples)
        && readsAlike(sortKeys(fresh), sortKeys(kept), sortedSamples);
  }

  /** Takes further samples while they disagree. They lie on both sides of {@code found} in time. */
  private boolean readsAlike(Value plain, Value kept, List<Value> expected) {
    if (expected.isEmpty()) {
      Optional.ofNullable(tryReread(plain)).ifPresent(expected::add);
    }
    Value found = tryReread(kept);
    if (!expected.isEmpty() && agrees(found, expected)) {
      return true;
    }
    do {
      Value sample = tryReread(plain);
      if (sample == null) {
        return true;
      }
      if (expected.size() == SAMPLES) {
        expected.remove(1);
      }
      expected.add(sample);
      if (agrees(found, expected)) {
        return true;
      }
    } while (found != null && expected.size() < SAMPLES);
    return false;
  }

  private @Nullable Value tryReread(Value value) {
    try {
      return reread.apply(value);
    } catch (RuntimeException e) {
      return null;
    }
  }

  /**
   * Returns whether {@code found} differs only where the codec's own results do, as for the time of
   * writing or the order of a hash set.
   */
  private static boolean agrees(@Nullable Value found, List<? extends @Nullable Value> expected) {
    Value first = expected.get(0);
    if (first == null || found == null) {
      return first == null && found == null;
    } else if (found.equals(first)) {
      return true;
    } else if (found instanceof Value.Dictionary map && first instanceof Value.Dictionary other) {
      return Stream.concat(map.entries().keySet().stream(), other.entries().keySet().stream())
          .allMatch(key -> agrees(map.entries().get(key), valuesAt(key, expected)));
    }
    return !expected.stream().allMatch(first::equals);
  }

  private static List<@Nullable Value> valuesAt(Value key, List<? extends @Nullable Value> maps) {
    List<@Nullable Value> values = new ArrayList<>();
    for (Value each : maps) {
      values.add(each instanceof Value.Dictionary map ? map.entries().get(key) : null);
    }
    return values;
  }

  private static Value sortKeys(Value value) {
    if (value instanceof Value.Sequence list) {
      return new Value.Sequence(list.elements().stream().map(ReadBack::sortKeys).toList());
    } else if (value instanceof Value.Dictionary map) {
      Map<Value, Value> entries = map.entries();
      List<Value> keys = new ArrayList<>(entries.keySet());
      // As in Erlang, atoms come before texts.
      keys.sort(
          Comparator.comparing((Value key) -> key instanceof Value.Text)
              .thenComparing(key -> String.valueOf(ScalarType.textOf(key))));
      return Value.map(keys, keys.stream().map(entries::get).map(ReadBack::sortKeys).toList());
    }
    return value;
  }
}
