package dev.starling.swarm.internal.wire;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and checks the fields of a message. Throws a {@link FieldException} for invalid fields. */
final class FieldReader {
  static final int MAX_TEXT_BYTES = 255;

  private final MapTerm fields;

  /** Checks each overlay write, and records invalid ones, which are removed from the message. */
  final WriteValidation refusals;

  FieldReader(MapTerm fields, WriteValidation refusals) {
    this.fields = fields;
    this.refusals = refusals;
  }

  /** Returns the value of a field; null if it is missing. */
  @Nullable Term get(String key) {
    return fields.get(key);
  }

  long integer(String key) throws FieldException {
    return integer(key, get(key));
  }

  /** Returns 0 if the field is missing. */
  long integerOrZero(String key) throws FieldException {
    Term term = get(key);
    return term == null ? 0 : integer(key, term);
  }

  String text(String key) throws FieldException {
    return text(key, get(key));
  }

  List<Term> list(String key) throws FieldException {
    return list(key, get(key));
  }

  boolean bool(String key) throws FieldException {
    return bool(key, get(key));
  }

  static boolean bool(String key, @Nullable Term term) throws FieldException {
    if (term != null && (term.equals(Atom.TRUE) || term.equals(Atom.FALSE))) {
      return term.equals(Atom.TRUE);
    }
    throw new FieldException(key + " is no boolean");
  }

  static long integer(String key, @Nullable Term term) throws FieldException {
    if (term instanceof IntegerTerm integer && integer.isLong()) {
      return integer.small();
    }
    throw new FieldException(key + " is no 64-bit integer");
  }

  static String text(String key, @Nullable Term term) throws FieldException {
    return text(key, term, MAX_TEXT_BYTES);
  }

  static String text(String key, @Nullable Term term, int maxBytes) throws FieldException {
    if (!(term instanceof BinaryTerm binary && binary.length() <= maxBytes)) {
      throw new FieldException(key + " is no binary of at most " + maxBytes + " bytes");
    }
    String text = binary.text();
    if (text == null) {
      throw new FieldException(key + " is not UTF-8");
    }
    return text;
  }

  static List<Term> list(String key, @Nullable Term term) throws FieldException {
    if (term instanceof ListTerm list) {
      return list.elements();
    }
    throw new FieldException(key + " is no list");
  }

  static TupleTerm tuple(String key, @Nullable Term term, int arity) throws FieldException {
    if (term instanceof TupleTerm tuple && tuple.arity() == arity) {
      return tuple;
    }
    throw new FieldException(key + " has an element that is no tuple of " + arity);
  }

  /** A field is missing or invalid. */
  static sealed class FieldException extends Exception {
    private static final long serialVersionUID = 1L;

    FieldException(String message) {
      super(message, null, false, false);
    }
  }

  /** A field is valid, but too large for the heap of this node. */
  static final class HeapException extends FieldException {
    private static final long serialVersionUID = 1L;

    HeapException(String message) {
      super(message);
    }
  }
}
