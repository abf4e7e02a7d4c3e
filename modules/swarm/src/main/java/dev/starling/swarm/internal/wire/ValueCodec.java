package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.BitString;
import dev.starling.erldist.term.ExportFun;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.ImproperList;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.NativeRecord;
import dev.starling.erldist.term.OpaqueFun;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.PortId;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts between values and Erlang terms. Erlang has no separate type for text: a binary becomes
 * text if it is valid UTF-8, and bytes otherwise.
 */
public final class ValueCodec {
  private static final Atom BYTES = Atom.of("$bytes");
  private static final Atom TUPLE = Atom.of("$tuple");
  private static final byte[] ENCODED_BYTES = TermBuffer.encode(BYTES);

  private enum Form {
    /** Shared data, for BEAM nodes. */
    DATA,
    /** A call or message, for BEAM nodes. Can hold {@link OpaqueTerms}. */
    MESSAGE,
    /** Any value, for Starling nodes. */
    EXACT
  }

  private ValueCodec() {}

  /**
   * Converts a value to the term that a BEAM node expects.
   *
   * @throws IllegalArgumentException if text contains an unpaired surrogate, or a value is nested
   *     too deeply
   */
  public static Term toTerm(Value value) {
    return toCheckedTerm(value, Form.DATA);
  }

  /**
   * Converts a part of a call or message, and restores all that {@link #fromMessage} has wrapped.
   *
   * @throws IllegalArgumentException as {@link #toTerm}
   */
  public static Term toMessage(Value value) {
    return toCheckedTerm(value, Form.MESSAGE);
  }

  private static Term toCheckedTerm(Value value, Form form) {
    try {
      return toTerm(value, form);
    } catch (StackOverflowError e) {
      throw tooDeep();
    }
  }

  /**
   * Converts a value to a term from which {@link #fromExactTerm} restores exactly this value. Bytes
   * are tagged, and so are tuples that look like a tag.
   */
  public static Term toExactTerm(Value value) {
    return toTerm(value, Form.EXACT);
  }

  /** Writes the term of {@link #toExactTerm}. The most frequent forms need no objects for that. */
  static void writeExact(Value value, TermBuffer out) {
    if (value instanceof Value.Text text) {
      out.text(text.value());
    } else if (value instanceof Value.Int integer && integer.value().bitLength() < Long.SIZE) {
      out.integer(integer.value().longValue());
    } else if (value instanceof Value.Dictionary map && map.entries().size() == 1) {
      out.map(1); // Such as each entry of a shared map.
      map.entries()
          .forEach((key, element) -> {
            writeExact(key, out);
            writeExact(element, out);
          });
    } else if (value instanceof Value.Tuple tuple && !mayNeedTag(tuple)) {
      out.tuple(tuple.elements().size());
      for (Value element : tuple.elements()) {
        writeExact(element, out);
      }
    } else if (value instanceof Value.Bytes bytes) {
      out.tuple(2).encoded(ENCODED_BYTES).binary(bytes.toByteArray());
    } else {
      out.term(toExactTerm(value));
    }
  }

  private static boolean mayNeedTag(Value.Tuple tuple) {
    return !tuple.elements().isEmpty() && tuple.elements().get(0) instanceof Value.Symbol;
  }

  private static Term toTerm(Value value, Form form) {
    return switch (value) {
      case Value.Null _ -> Atom.NIL;
      case Value.Bool bool -> Atom.of(bool.value());
      case Value.Int integer -> IntegerTerm.of(integer.value());
      case Value.Real real -> FloatTerm.of(real.value());
      case Value.Text text ->
          form == Form.EXACT ? BinaryTerm.utf8(text.value()) : checkedUtf8(text.value());
      case Value.Bytes bytes -> {
        BinaryTerm binary = BinaryTerm.wrap(bytes.toByteArray());
        yield form == Form.EXACT ? TupleTerm.of(BYTES, binary) : binary;
      }
      case Value.Symbol symbol -> Atom.of(symbol.name());
      case Value.Sequence sequence -> new ListTerm(toTerms(sequence.elements(), form));
      case Value.Tuple tuple -> {
        Term restored =
            form == Form.EXACT ? null : OpaqueTerms.restore(tuple, form == Form.MESSAGE);
        if (restored != null) {
          yield restored;
        }
        List<Term> elements = toTerms(tuple.elements(), form);
        if (form == Form.EXACT && !elements.isEmpty() && isMark(elements.get(0))) {
          elements.add(0, TUPLE);
        }
        yield new TupleTerm(elements);
      }
      case Value.Dictionary map ->
          form == Form.EXACT ? toExactMap(map.entries()) : toMap(map.entries(), form);
    };
  }

  private static MapTerm toExactMap(Map<Value, Value> entries) {
    Term[] pairs = new Term[2 * entries.size()];
    int next = 0;
    for (Map.Entry<Value, Value> entry : entries.entrySet()) {
      pairs[next++] = toExactTerm(entry.getKey());
      pairs[next++] = toExactTerm(entry.getValue());
    }
    return MapTerm.wrap(pairs);
  }

  /** Text and bytes can become the same key; the later one wins. */
  private static MapTerm toMap(Map<Value, Value> entries, Form form) {
    Map<Term, Term> terms = new TreeMap<>(Terms.KEY_ORDER);
    entries.forEach((key, element) -> terms.put(toTerm(key, form), toTerm(element, form)));
    return new MapTerm(terms);
  }

  /** Rejects an unpaired surrogate, which would be encoded as a question mark. */
  private static BinaryTerm checkedUtf8(String text) {
    BinaryTerm binary = BinaryTerm.utf8(text);
    if (!text.equals(binary.utf8())) {
      throw new IllegalArgumentException("text is Unicode; a value has half of a surrogate pair");
    }
    return binary;
  }

  private static boolean isMark(Term term) {
    return term.equals(BYTES) || term.equals(TUPLE);
  }

  /** Same as {@link #toMessage}, for the arguments of a function. */
  public static List<Term> toTerms(List<Value> values) {
    return values.stream().map(ValueCodec::toMessage).toList();
  }

  private static IllegalArgumentException tooDeep() {
    return new IllegalArgumentException(
        "a value is nested deeper than the limit of " + Terms.MAX_DEPTH);
  }

  private static List<Term> toTerms(List<Value> values, Form form) {
    List<Term> terms = new ArrayList<>(values.size() + 1);
    for (Value value : values) {
      terms.add(toTerm(value, form));
    }
    return terms;
  }

  /**
   * Converts a term to a value.
   *
   * @throws IllegalArgumentException if the term contains a pid, port, reference, fun, bit string
   *     or improper list
   */
  public static Value fromTerm(Term term) {
    return fromTerm(term, Form.DATA);
  }

  /** Converts a part of a call or message, which can be any term. */
  public static Value fromMessage(Term term) {
    return fromTerm(term, Form.MESSAGE);
  }

  /**
   * Converts the result of {@link #toExactTerm} back to the value.
   *
   * @throws IllegalArgumentException as {@link #fromTerm}, and if a tag is invalid
   */
  public static Value fromExactTerm(Term term) {
    return fromTerm(term, Form.EXACT);
  }

  private static Value fromTerm(Term term, Form form) {
    return switch (term) {
      case Atom atom -> Value.atom(atom.name());
      case IntegerTerm integer -> new Value.Int(integer.bigValue());
      case FloatTerm real -> new Value.Real(real.value());
      case BinaryTerm binary -> fromBinary(binary, form);
      case ListTerm list -> new Value.Sequence(fromTerms(list.elements(), form));
      case TupleTerm tuple ->
          form == Form.MESSAGE && OpaqueTerms.looksWrapped(tuple)
              ? OpaqueTerms.wrap(tuple)
              : fromTuple(tuple, form);
      case MapTerm map -> {
        List<Value> keys = new ArrayList<>(map.size());
        List<Value> values = new ArrayList<>(map.size());
        for (int i = 0; i < map.size(); i++) {
          keys.add(fromTerm(map.keyAt(i), form));
          values.add(fromTerm(map.valueAt(i), form));
        }
        yield Value.map(keys, values);
      }
      case BitString _,
          ExportFun _,
          ImproperList _,
          NativeRecord _,
          OpaqueFun _,
          Pid _,
          PortId _,
          Reference _ ->
          fromOpaque(term, form);
    };
  }

  private static Value fromOpaque(Term term, Form form) {
    if (form == Form.MESSAGE) {
      return OpaqueTerms.wrap(term);
    }
    throw new IllegalArgumentException(
        "a "
            + term.getClass().getSimpleName()
            + " is not a value; accepted: atoms, numbers, binaries, lists, tuples and maps");
  }

  /** Same as {@link #fromMessage}, for the arguments of a function. */
  public static List<Value> fromTerms(List<Term> terms) {
    return fromTerms(terms, Form.MESSAGE);
  }

  private static List<Value> fromTerms(List<Term> terms, Form form) {
    List<Value> values = new ArrayList<>(terms.size());
    for (Term term : terms) {
      values.add(fromTerm(term, form));
    }
    return values;
  }

  private static Value fromTuple(TupleTerm tuple, Form form) {
    if (form == Form.EXACT && tuple.arity() > 0 && tuple.get(0).equals(BYTES)) {
      if (tuple.arity() == 2 && tuple.get(1) instanceof BinaryTerm binary) {
        return new Value.Bytes(binary.toByteArray());
      }
      throw new IllegalArgumentException("a tuple tagged '$bytes' must be {'$bytes', Binary}");
    }
    List<Value> elements = fromTerms(tuple.elements(), form);
    boolean marked = form == Form.EXACT && tuple.arity() > 0 && tuple.get(0).equals(TUPLE);
    if (marked && (tuple.arity() == 1 || !isMark(tuple.get(1)))) {
      throw new IllegalArgumentException(
          "a tuple tagged '$tuple' must contain a tuple that needs the tag");
    }
    return new Value.Tuple(marked ? elements.subList(1, elements.size()) : elements);
  }

  private static Value fromBinary(BinaryTerm binary, Form form) {
    String text = binary.text();
    if (text != null) {
      return Value.of(text);
    } else if (form == Form.EXACT) {
      throw new IllegalArgumentException("text is not UTF-8");
    }
    return new Value.Bytes(binary.toByteArray());
  }
}
