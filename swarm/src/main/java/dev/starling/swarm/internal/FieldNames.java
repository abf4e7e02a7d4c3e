package dev.starling.swarm.internal;

import dev.starling.core.api.Value;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the maps in a message. Maps with the same keys are sent as tuples that refer to them:
 * {@code #{a => 1, b => 2}} becomes {@code {0, 1, 2}} with {@code [a, b]} as the first element of
 * this list.
 */
final class FieldNames {
  /** Limits the time to find the keys of a map. Maps with other keys are sent unchanged. */
  private static final int MAX_LISTS = 16;

  private final List<Term> lists;

  /** The lists as values, by index. Each list is converted once for all of its maps. */
  private final Map<Integer, List<Value>> converted = new HashMap<>();

  FieldNames() {
    this.lists = new ArrayList<>();
  }

  /** Uses the received names. */
  FieldNames(List<Term> lists) {
    this.lists = lists;
  }

  Term toTerm() {
    return new ListTerm(lists);
  }

  /** Returns a map without its keys, which are added to this list. */
  Term remove(Value.Dictionary map) {
    for (int index = 0; index < MAX_LISTS; index++) {
      if (index == lists.size()) {
        addKeys((MapTerm) ValueCodec.toExactTerm(map));
      }
      Term row = row(index, map.entries());
      if (row != null) {
        return row;
      }
    }
    return ValueCodec.toExactTerm(map);
  }

  private void addKeys(MapTerm map) {
    List<Term> keys = new ArrayList<>(map.size());
    for (int i = 0; i < map.size(); i++) {
      keys.add(map.keyAt(i));
    }
    converted.put(lists.size(), ValueCodec.fromExactTerms(keys));
    lists.add(new ListTerm(keys));
  }

  /** Returns a tuple of the index and the values; null if the map has other keys than that list. */
  private @Nullable Term row(int index, Map<Value, Value> map) {
    List<Value> keys = Objects.requireNonNull(converted.get(index));
    if (keys.size() != map.size()) {
      return null;
    }
    Term[] row = new Term[1 + keys.size()];
    row[0] = IntegerTerm.of(index);
    for (int i = 0; i < keys.size(); i++) {
      Value value = map.get(keys.get(i));
      if (value == null) {
        return null;
      }
      row[1 + i] = ValueCodec.toExactTerm(value);
    }
    return TupleTerm.wrap(row);
  }

  /**
   * Returns the map with its keys.
   *
   * @throws IllegalArgumentException if a key or a value is invalid
   */
  Value restore(Term value) throws FieldException {
    if (!(value instanceof TupleTerm tuple)) {
      return ValueCodec.fromExactTerm(value);
    }
    long index = tuple.arity() == 0 ? -1 : FieldReader.integer("value", tuple.get(0));
    if (index < 0 || index >= lists.size()) {
      throw new FieldException("fields has no element " + index);
    }
    List<Term> keys = FieldReader.list("fields", lists.get((int) index));
    if (tuple.arity() != 1 + keys.size()) {
      throw new FieldException(
          "a value has " + (tuple.arity() - 1) + " of " + keys.size() + " fields");
    }
    return Value.map(
        converted.computeIfAbsent((int) index, unused -> ValueCodec.fromExactTerms(keys)),
        ValueCodec.fromExactTerms(tuple.elements().subList(1, tuple.arity())));
  }
}
