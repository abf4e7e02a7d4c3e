package dev.starling.swarm.internal.wire;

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

  private ValueCodec() {}

  /**
   * Converts a value to the term that a BEAM node expects.
   *
   * @throws IllegalArgumentException if text contains an unpaired surrogate, or a value is nested
   *     too deeply
   */
  public static Term toTerm(Value value) {
    try {
      return toTerm(value, false);
    } catch (StackOverflowError e) {
      throw tooDeep();
    }
  }

  /**
   * Converts a value to a term from which {@link #fromExactTerm} restores exactly this value. Bytes
   * are tagged, and so are tuples that look like a tag.
   */
  public static Term toExactTerm(Value value) {
    return toTerm(value, true);
  }

  private static Term toTerm(Value value, boolean exact) {
    if (value instanceof Value.Null) {
      return Atom.NIL;
    } else if (value instanceof Value.Bool bool) {
      return Atom.of(bool.value());
    } else if (value instanceof Value.Int integer) {
      return IntegerTerm.of(integer.value());
    } else if (value instanceof Value.Real real) {
      return FloatTerm.of(real.value());
    } else if (value instanceof Value.Text text) {
      return exact ? BinaryTerm.utf8(text.value()) : checkedUtf8(text.value());
    } else if (value instanceof Value.Bytes bytes) {
      BinaryTerm binary = BinaryTerm.wrap(bytes.toByteArray());
      return exact ? TupleTerm.of(BYTES, binary) : binary;
    } else if (value instanceof Value.Symbol symbol) {
      return Atom.of(symbol.name());
    } else if (value instanceof Value.Sequence sequence) {
      return new ListTerm(toTerms(sequence.elements(), exact));
    } else if (value instanceof Value.Tuple tuple) {
      List<Term> elements = toTerms(tuple.elements(), exact);
      if (exact && !elements.isEmpty() && isMark(elements.get(0))) {
        elements.add(0, TUPLE);
      }
      return new TupleTerm(elements);
    }
    Map<Value, Value> entries = ((Value.Dictionary) value).entries();
    return exact ? toExactMap(entries) : toMap(entries);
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
  private static MapTerm toMap(Map<Value, Value> entries) {
    Map<Term, Term> terms = new TreeMap<>(Terms.KEY_ORDER);
    entries.forEach((key, element) -> terms.put(toTerm(key, false), toTerm(element, false)));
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

  /**
   * Converts values to terms.
   *
   * @throws IllegalArgumentException as {@link #toTerm}
   */
  public static List<Term> toTerms(List<Value> values) {
    try {
      return toTerms(values, false);
    } catch (StackOverflowError e) {
      throw tooDeep();
    }
  }

  private static IllegalArgumentException tooDeep() {
    return new IllegalArgumentException(
        "a value is nested deeper than the limit of " + Terms.MAX_DEPTH);
  }

  private static List<Term> toTerms(List<Value> values, boolean exact) {
    List<Term> terms = new ArrayList<>(values.size() + 1);
    for (Value value : values) {
      terms.add(toTerm(value, exact));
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
    return fromTerm(term, false);
  }

  /**
   * Converts the result of {@link #toExactTerm} back to the value.
   *
   * @throws IllegalArgumentException as {@link #fromTerm}, and if a tag is invalid
   */
  public static Value fromExactTerm(Term term) {
    return fromTerm(term, true);
  }

  private static Value fromTerm(Term term, boolean exact) {
    if (term instanceof Atom atom) {
      return Value.atom(atom.name());
    } else if (term instanceof IntegerTerm integer) {
      return new Value.Int(integer.bigValue());
    } else if (term instanceof FloatTerm real) {
      return new Value.Real(real.value());
    } else if (term instanceof BinaryTerm binary) {
      return fromBinary(binary, exact);
    } else if (term instanceof ListTerm list) {
      return new Value.Sequence(fromTerms(list.elements(), exact));
    } else if (term instanceof TupleTerm tuple) {
      return fromTuple(tuple, exact);
    } else if (term instanceof MapTerm map) {
      List<Value> keys = new ArrayList<>(map.size());
      List<Value> values = new ArrayList<>(map.size());
      for (int i = 0; i < map.size(); i++) {
        keys.add(fromTerm(map.keyAt(i), exact));
        values.add(fromTerm(map.valueAt(i), exact));
      }
      return Value.map(keys, values);
    }
    throw new IllegalArgumentException(
        "a "
            + term.getClass().getSimpleName()
            + " is not a value; accepted: atoms, numbers, binaries, lists, tuples and maps");
  }

  public static List<Value> fromTerms(List<Term> terms) {
    return fromTerms(terms, false);
  }

  private static List<Value> fromTerms(List<Term> terms, boolean exact) {
    List<Value> values = new ArrayList<>(terms.size());
    for (Term term : terms) {
      values.add(fromTerm(term, exact));
    }
    return values;
  }

  private static Value fromTuple(TupleTerm tuple, boolean exact) {
    if (exact && tuple.arity() > 0 && tuple.get(0).equals(BYTES)) {
      if (tuple.arity() == 2 && tuple.get(1) instanceof BinaryTerm binary) {
        return new Value.Bytes(binary.toByteArray());
      }
      throw new IllegalArgumentException("a tuple tagged '$bytes' must be {'$bytes', Binary}");
    }
    List<Value> elements = fromTerms(tuple.elements(), exact);
    boolean marked = exact && tuple.arity() > 0 && tuple.get(0).equals(TUPLE);
    if (marked && (tuple.arity() == 1 || !isMark(tuple.get(1)))) {
      throw new IllegalArgumentException(
          "a tuple tagged '$tuple' must contain a tuple that needs the tag");
    }
    return new Value.Tuple(marked ? elements.subList(1, elements.size()) : elements);
  }

  private static Value fromBinary(BinaryTerm binary, boolean exact) {
    String text = binary.text();
    if (text != null) {
      return Value.of(text);
    } else if (exact) {
      throw new IllegalArgumentException("text is not UTF-8");
    }
    return new Value.Bytes(binary.toByteArray());
  }
}
