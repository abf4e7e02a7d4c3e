package dev.starling.swarm.internal.beam;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Converts entries of the shared state to Raxol's records and back. Raxol's ids are usually atoms,
 * and so are the keys of its records. Ids of the shared state are text; the field {@code id} of an
 * entry keeps the original.
 */
public final class RaxolRecords {
  private static final Value ID = Value.atom("id");
  private static final Value POSITION = Value.of("position");

  /** The only keys that are converted from text to atoms, which BEAM nodes never free. */
  private static final Set<String> FIELDS =
      Set.of(
          "id",
          "node",
          "position",
          "heading",
          "status",
          "last_updated",
          "metadata",
          "label",
          "created_by",
          "created_at");

  /** A field of entries that a Starling node has removed. Raxol keeps all entries for ever. */
  private static final Atom REMOVED_BY = Atom.of("removed_by");

  /** Raxol multiplies a coordinate by the size of the screen, which fails if that overflows. */
  private static final double MAX_COORDINATE = 1e300;

  private RaxolRecords() {}

  /** Returns the id in the shared state for an id of Raxol. */
  public static String text(Term id) {
    if (id instanceof Atom atom) {
      return atom.name();
    }
    String text = id instanceof BinaryTerm binary ? binary.text() : null;
    return text == null ? Terms.toErlang(id) : text;
  }

  /** Returns Raxol's id of an entry. */
  public static Term id(String id, Value.Dictionary value) {
    Value given = value.entries().get(ID);
    if (given != null) {
      Term original = ValueCodec.toTerm(given);
      if (text(original).equals(id)) {
        return original;
      }
    }
    return BinaryTerm.utf8(id);
  }

  /** Returns a waypoint with the given id. */
  static Value.Dictionary withId(String id, Value.Dictionary waypoint) {
    Map<Value, Value> fields = new LinkedHashMap<>(waypoint.entries());
    fields.put(fields.containsKey(ID) ? ID : Value.of("id"), Value.of(id));
    return new Value.Dictionary(fields);
  }

  private static Map<Term, Term> fields(Value.Dictionary value) {
    Map<Term, Term> fields = new TreeMap<>(Terms.KEY_ORDER);
    value.entries().forEach((key, field) -> fields.put(key(key), field(key, field)));
    return fields;
  }

  private static Term key(Value key) {
    return key instanceof Value.Text text && FIELDS.contains(text.value())
        ? Atom.of(text.value())
        : ValueCodec.toTerm(key);
  }

  /** JSON has no tuples. */
  private static Term field(Value key, Value value) {
    Term field = ValueCodec.toTerm(value);
    return key.equals(POSITION) && field instanceof ListTerm list
        ? new TupleTerm(list.elements())
        : field;
  }

  /**
   * Returns what Raxol's overlay stores for an entry. Only an annotation has no field {@code id}.
   */
  public static MapTerm of(OverlayKey key, Value.Dictionary value) {
    Map<Term, Term> fields = fields(value);
    if (key.kind() != OverlayKind.ANNOTATION) {
      fields.put(Atom.of("id"), id(key.id(), value));
    }
    makeDrawable(key.kind(), fields);
    return new MapTerm(fields);
  }

  /**
   * Raxol's renderer fails unless some fields have their types. A position of two numbers gets a
   * third. Any other unfit value moves to a text key, which the renderer does not read.
   */
  private static void makeDrawable(OverlayKind kind, Map<Term, Term> fields) {
    if (kind == OverlayKind.ANNOTATION) {
      return;
    }
    fields.computeIfPresent(Atom.of("position"), (key, position) -> inSpace(position));
    hideUnless(
        fields,
        "position",
        position ->
            position instanceof TupleTerm tuple
                && tuple.arity() == 3
                && tuple.elements().stream().allMatch(RaxolRecords::isNumber));
    if (kind == OverlayKind.ENTITY) {
      hideUnless(fields, "last_updated", RaxolRecords::isNumber);
    } else {
      hideUnless(
          fields,
          "label",
          label -> label instanceof BinaryTerm || label instanceof Atom || isNumber(label));
    }
  }

  private static Term inSpace(Term position) {
    List<Term> parts = new ArrayList<>();
    if (position instanceof ListTerm list) {
      parts.addAll(list.elements());
    } else if (position instanceof TupleTerm tuple) {
      parts.addAll(tuple.elements());
    }
    if (parts.size() == 2) {
      parts.add(FloatTerm.of(0));
    }
    return parts.size() == 3 && parts.stream().allMatch(RaxolRecords::isNumber)
        ? new TupleTerm(parts)
        : position;
  }

  private static boolean isNumber(Term term) {
    return term instanceof IntegerTerm
        || (term instanceof FloatTerm number && Math.abs(number.value()) < MAX_COORDINATE);
  }

  private static void hideUnless(Map<Term, Term> fields, String name, Predicate<Term> fits) {
    Term field = fields.get(Atom.of(name));
    if (field != null && !fits.test(field)) {
      fields.remove(Atom.of(name));
      fields.put(BinaryTerm.utf8(name), field);
    }
  }

  /** Returns whether a record of Raxol and a value of the shared state mean the same. */
  public static boolean isSame(OverlayKey key, Term record, Value.Dictionary value) {
    return content(key.kind(), record).equals(content(key.kind(), of(key, value)));
  }

  /** Returns a record without the parts that differ between equal entries. */
  public static Term content(OverlayKind kind, Term record) {
    if (!(shared(record) instanceof MapTerm map)) {
      return record;
    }
    Map<Term, Term> fields = copy(map);
    if (kind != OverlayKind.ANNOTATION) {
      fields.remove(Atom.of("id"));
    }
    makeDrawable(kind, fields);
    return new MapTerm(fields);
  }

  /** Returns a record with one field added or replaced. */
  public static MapTerm with(MapTerm record, String name, Term field) {
    Map<Term, Term> fields = copy(record);
    fields.put(Atom.of(name), field);
    return new MapTerm(fields);
  }

  /** Returns a record without the time of its last update, which has a meaning on one node only. */
  public static Term shared(Term record) {
    if (!(record instanceof MapTerm map) || map.get("last_updated") == null) {
      return record;
    }
    Map<Term, Term> fields = copy(map);
    fields.remove(Atom.of("last_updated"));
    return new MapTerm(fields);
  }

  private static Map<Term, Term> copy(MapTerm record) {
    Map<Term, Term> fields = new TreeMap<>(Terms.KEY_ORDER);
    fields.putAll(record.entries());
    return fields;
  }

  /** Returns what Raxol nodes get in place of an entry that was removed. */
  public static MapTerm removed(OverlayKind kind, MapTerm record, Atom self) {
    Map<Term, Term> fields = copy(record);
    makeDrawable(kind, fields);
    fields.put(REMOVED_BY, self);
    if (kind == OverlayKind.ENTITY) {
      fields.put(Atom.of("status"), Atom.of("offline"));
    }
    return new MapTerm(fields);
  }

  public static boolean isRemoved(Term record) {
    return record instanceof MapTerm map && map.entries().containsKey(REMOVED_BY);
  }

  /** Returns the entry for a record that a client of Raxol writes, with the fields it adds. */
  public static Value.Dictionary entity(Term id, Value.Dictionary data, String self) {
    Map<Value, Value> fields = new LinkedHashMap<>(data.entries());
    fields.put(ID, ValueCodec.fromTerm(id));
    fields.put(Value.atom("node"), Value.atom(self));
    return new Value.Dictionary(fields);
  }
}
