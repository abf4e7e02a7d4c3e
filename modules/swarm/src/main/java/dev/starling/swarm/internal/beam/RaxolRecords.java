package dev.starling.swarm.internal.beam;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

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

  /** Returns Raxol's record of an entity or waypoint, which always has the field {@code id}. */
  public static MapTerm record(String id, Value.Dictionary value) {
    Map<Term, Term> fields = fields(value);
    fields.put(Atom.of("id"), id(id, value));
    return new MapTerm(fields);
  }

  /** Returns the data of an annotation. */
  public static MapTerm data(Value.Dictionary value) {
    return new MapTerm(fields(value));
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

  /** Raxol's renderer fails if a position is a list, which is the only form that JSON has. */
  private static Term field(Value key, Value value) {
    Term field = ValueCodec.toTerm(value);
    return key.equals(POSITION) && field instanceof ListTerm list
        ? new TupleTerm(list.elements())
        : field;
  }

  /** Returns what Raxol's overlay stores for an entry. */
  public static MapTerm of(OverlayKey key, Value.Dictionary value) {
    return key.kind() == OverlayKind.ANNOTATION ? data(value) : record(key.id(), value);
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
