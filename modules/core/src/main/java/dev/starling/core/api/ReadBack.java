package dev.starling.core.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
  private final Value stored;
  private final Value known;
  private final Value fresh;

  /** Decodes and encodes. Objects cannot be compared, since their class may lack equals. */
  private final UnaryOperator<Value> reread;

  /** The paths of the fields that are kept so far. */
  private final Set<Value> harmless = new TreeSet<>(ValueOrder::compare);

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
    return readsAlike(fresh, kept) && readsAlike(sortKeys(fresh), sortKeys(kept));
  }

  private boolean readsAlike(Value plain, Value kept) {
    Value before = tryReread(plain);
    Value found = tryReread(kept);
    return before == null || before.equals(found) || agrees(before, found, tryReread(plain));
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
   *
   * @param before the expected result
   * @param after the same, computed again after {@code found}
   */
  private static boolean agrees(
      @Nullable Value before, @Nullable Value found, @Nullable Value after) {
    if (before == null || found == null) {
      return before == null && found == null;
    } else if (before instanceof Value.Dictionary one
        && found instanceof Value.Dictionary two
        && after instanceof Value.Dictionary three) {
      return Stream.concat(one.entries().keySet().stream(), two.entries().keySet().stream())
          .allMatch(
              key ->
                  agrees(one.entries().get(key), two.entries().get(key), three.entries().get(key)));
    }
    return !before.equals(after) || sorted(before).equals(sorted(found));
  }

  private static Value sorted(Value value) {
    return value instanceof Value.Sequence list
        ? new Value.Sequence(list.elements().stream().sorted(ValueOrder::compare).toList())
        : value;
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
