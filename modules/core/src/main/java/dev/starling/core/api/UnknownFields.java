package dev.starling.core.api;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Carries the fields that a program does not know from a stored value to its replacement. */
final class UnknownFields {
  private UnknownFields() {}

  /**
   * Returns for each new element of a list the index of the old one that it continues, or -1.
   * Elements have no identity, so the rules prefer losing a field to giving it to another element:
   * an equal element is the same one wherever it has moved; a changed map is the same one if its
   * first field is the same, and is either unique or at the same position.
   *
   * @param known the old elements, without unknown fields
   * @param ordered false for a set, whose positions mean nothing
   */
  static int[] origins(List<Value> known, List<Value> fresh, boolean ordered) {
    int[] origins = new int[fresh.size()];
    boolean[] taken = new boolean[known.size()];
    Arrays.fill(origins, -1);
    for (int i = 0; i < Math.min(origins.length, taken.length); i++) {
      taken[i] = known.get(i).equals(fresh.get(i));
      origins[i] = taken[i] ? i : -1;
    }
    Map<Value, Queue<Integer>> equal = new TreeMap<>(ValueOrder::compare);
    for (int i = 0; i < taken.length; i++) {
      if (!taken[i]) {
        equal.computeIfAbsent(known.get(i), value -> new ArrayDeque<>()).add(i);
      }
    }
    for (int i = 0; i < origins.length; i++) {
      Queue<Integer> candidates = origins[i] < 0 ? equal.get(fresh.get(i)) : null;
      if (candidates != null && !candidates.isEmpty()) {
        origins[i] = candidates.remove();
        taken[origins[i]] = true;
      }
    }
    Map<Value, Integer> oldPlaces = placesOfFirstFields(known);
    Map<Value, Integer> newPlaces = placesOfFirstFields(fresh);
    for (int i = 0; i < origins.length; i++) {
      Value first = origins[i] < 0 ? firstField(fresh.get(i)) : null;
      if (first != null) {
        boolean stays = ordered && i < taken.length && first.equals(firstField(known.get(i)));
        boolean isUnique = newPlaces.getOrDefault(first, -1) == i;
        int old = stays ? i : isUnique ? oldPlaces.getOrDefault(first, -1) : -1;
        if (old >= 0 && !taken[old]) {
          origins[i] = old;
        }
      }
    }
    return origins;
  }

  /** Returns the index of each first field; -1 for one that occurs more than once. */
  private static Map<Value, Integer> placesOfFirstFields(List<Value> elements) {
    Map<Value, Integer> places = new TreeMap<>(ValueOrder::compare);
    for (int i = 0; i < elements.size(); i++) {
      Value first = firstField(elements.get(i));
      if (first != null) {
        places.merge(first, i, (one, other) -> -1);
      }
    }
    return places;
  }

  private static @Nullable Value firstField(Value value) {
    if (value instanceof Value.Dictionary map) {
      for (Map.Entry<Value, Value> entry : map.entries().entrySet()) {
        if (!entry.getKey().equals(SealedTypes.TAG)) {
          return Value.tuple(entry.getKey(), entry.getValue());
        }
      }
    }
    return null;
  }

  /**
   * Returns {@code fresh} with the entries that {@code stored} has and {@code known} lacks.
   *
   * @param known what remains of {@code stored} after a codec has read and written it
   * @param wanted tells by its path whether to keep an entry. A path is a tuple of the path of the
   *     enclosing map and the key, so the elements of a list share their paths
   */
  static Value keep(Value stored, Value known, Value fresh, Predicate<Value> wanted) {
    return keep(stored, known, fresh, Value.NULL, wanted);
  }

  private static Value keep(
      Value stored, Value known, Value fresh, Value path, Predicate<Value> wanted) {
    if (stored.equals(known)) {
      return fresh;
    } else if (stored instanceof Value.Dictionary all
        && known instanceof Value.Dictionary seen
        && fresh instanceof Value.Dictionary map) {
      return keepInMap(all, seen.entries(), map.entries(), path, wanted);
    }
    List<Value> all = ValueMapper.elementsOf(stored);
    if (all != null
        && known instanceof Value.Sequence seen
        && fresh instanceof Value.Sequence list) {
      return keepInList(all, seen.elements(), list.elements(), path, wanted);
    }
    return fresh;
  }

  private static Value keepInMap(
      Value.Dictionary stored,
      Map<Value, Value> known,
      Map<Value, Value> fresh,
      Value path,
      Predicate<Value> wanted) {
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    stored
        .entries()
        .forEach((key, value) -> {
          Value name = key instanceof Value.Symbol atom ? Value.of(atom.name()) : key;
          if (!(known.containsKey(key) || known.containsKey(name))
              && !(fresh.containsKey(key) || fresh.containsKey(name))
              && wanted.test(Value.tuple(path, key))) {
            keys.add(key);
            values.add(value);
          }
        });
    fresh.forEach((key, value) -> {
      Value all = in(stored, key);
      Value seen = known.get(key);
      keys.add(key);
      values.add(
          all == null || seen == null
              ? value
              : keep(all, seen, value, Value.tuple(path, key), wanted));
    });
    return Value.map(keys, values);
  }

  private static @Nullable Value in(Value.Dictionary map, Value key) {
    return map.entries()
        .get(key instanceof Value.Text text ? ValueMapper.keyIn(map, text.value()) : key);
  }

  /** A codec may have changed the order, as it does for a hash set. */
  private static Value keepInList(
      List<Value> stored,
      List<Value> known,
      List<Value> fresh,
      Value path,
      Predicate<Value> wanted) {
    int[] origins = origins(known, fresh, true);
    boolean[] taken = new boolean[stored.size()];
    List<Value> values = new ArrayList<>(fresh);
    for (int i = 0; i < origins.length; i++) {
      if (origins[i] < 0 || !isNested(fresh.get(i))) {
        continue;
      }
      Value seen = known.get(origins[i]);
      for (int step = 0; step < taken.length; step++) {
        int at = (origins[i] + step) % taken.length;
        if (!taken[at] && isPartOf(seen, stored.get(at))) {
          taken[at] = true;
          values.set(i, keep(stored.get(at), seen, fresh.get(i), path, wanted));
          break;
        }
      }
    }
    return new Value.Sequence(values);
  }

  private static boolean isNested(Value value) {
    return value instanceof Value.Dictionary || value instanceof Value.Sequence;
  }

  /** Returns whether nothing in {@code known} contradicts {@code stored}. */
  private static boolean isPartOf(Value known, Value stored) {
    if (known instanceof Value.Dictionary seen && stored instanceof Value.Dictionary all) {
      for (Map.Entry<Value, Value> entry : seen.entries().entrySet()) {
        Value other = in(all, entry.getKey());
        if (other != null && !isPartOf(entry.getValue(), other)) {
          return false;
        }
      }
      return true;
    } else if (known instanceof Value.Sequence seen && stored instanceof Value.Sequence all) {
      for (int i = 0; i < Math.min(seen.elements().size(), all.elements().size()); i++) {
        if (!isPartOf(seen.elements().get(i), all.elements().get(i))) {
          return false;
        }
      }
      return seen.elements().size() == all.elements().size();
    }
    String text = ScalarType.textOf(known);
    return text != null ? text.equals(ScalarType.textOf(stored)) : known.equals(stored);
  }
}
