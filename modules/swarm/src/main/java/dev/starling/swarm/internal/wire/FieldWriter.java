package dev.starling.swarm.internal.wire;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes the fields of a message. {@link FieldReader} reads them. */
final class FieldWriter {
  /** Keys are constants of the codecs, so there are few of them. */
  private static final Map<String, Atom> KEYS = new ConcurrentHashMap<>();

  private static final Map<Enum<?>, Atom> CONSTANTS = new ConcurrentHashMap<>();

  private final List<Term> keysAndValues = new ArrayList<>();

  void put(String key, Term value) {
    keysAndValues.add(KEYS.computeIfAbsent(key, Atom::of));
    keysAndValues.add(value);
  }

  void put(String key, long value) {
    put(key, IntegerTerm.of(value));
  }

  void put(String key, boolean value) {
    put(key, Atom.of(value));
  }

  void put(String key, String value) {
    put(key, BinaryTerm.utf8(value));
  }

  /** Writes the name of a constant in lower case. */
  void put(String key, Enum<?> value) {
    put(key, atom(value));
  }

  void put(String key, List<String> texts) {
    List<Term> terms = new ArrayList<>(texts.size());
    texts.forEach(text -> terms.add(BinaryTerm.utf8(text)));
    put(key, new ListTerm(terms));
  }

  static Atom atom(Enum<?> value) {
    return CONSTANTS.computeIfAbsent(
        value, constant -> Atom.of(constant.name().toLowerCase(Locale.ROOT)));
  }

  MapTerm toMap() {
    return MapTerm.wrap(keysAndValues.toArray(new Term[keysAndValues.size()]));
  }
}
