package dev.starling.swarm.internal.disk;

import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The records of the values that a node has written under leases, and of their confirmation. They
 * have the tag {@code alive}, so earlier releases skip them.
 */
final class GuardRecords {
  private static final Atom GUARDED = Atom.of("guarded");
  private static final Atom CONFIRMED = Atom.of("confirmed");

  private final Map<Replica, NavigableMap<Dot, Dot>> byWriter = new LinkedHashMap<>();

  static Term guarded(Map<Dot, Dot> values) {
    List<Term> pairs = new ArrayList<>(values.size());
    values.forEach((dot, first) -> pairs.add(TupleTerm.of(encode(dot), encode(first))));
    return record(GUARDED, new ListTerm(pairs));
  }

  static Term confirmed(Dot upTo) {
    return record(CONFIRMED, encode(upTo));
  }

  private static Term record(Atom kind, Term content) {
    return TupleTerm.of(VoteRecords.ALIVE, TupleTerm.of(kind, MoveRecords.FORMAT, content));
  }

  private static Term encode(Dot dot) {
    return TupleTerm.of(
        BinaryTerm.utf8(dot.replica().node()),
        IntegerTerm.of(dot.replica().incarnation()),
        IntegerTerm.of(dot.counter()));
  }

  /**
   * Reads a record of any kind. Returns whether it is one of these.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  boolean add(TupleTerm record) {
    TupleTerm guarded = MoveRecords.content(record, GUARDED, 3);
    if (guarded != null) {
      MoveRecords.elements(guarded.get(2)).map(it -> tuple(it, 2)).forEach(this::addValue);
      return true;
    }
    TupleTerm confirmed = MoveRecords.content(record, CONFIRMED, 3);
    if (confirmed != null) {
      Dot upTo = dot(confirmed.get(2));
      valuesOf(upTo).headMap(upTo, true).clear();
    }
    return confirmed != null;
  }

  private void addValue(TupleTerm pair) {
    Dot dot = dot(pair.get(0));
    valuesOf(dot).put(dot, dot(pair.get(1)));
  }

  private NavigableMap<Dot, Dot> valuesOf(Dot write) {
    return byWriter.computeIfAbsent(
        write.replica(), _ -> new TreeMap<>(Comparator.comparingLong(Dot::counter)));
  }

  Map<Dot, Dot> unconfirmed() {
    Map<Dot, Dot> all = new LinkedHashMap<>();
    byWriter.values().forEach(all::putAll);
    return all;
  }

  private static Dot dot(Term term) {
    TupleTerm dot = tuple(term, 3);
    return new Dot(
        Replica.of(MoveRecords.text(dot.get(0)), MoveRecords.number(dot.get(1))),
        MoveRecords.number(dot.get(2)));
  }

  private static TupleTerm tuple(Term term, int arity) {
    if (term instanceof TupleTerm tuple && tuple.arity() == arity) {
      return tuple;
    }
    throw new IllegalArgumentException("a record of guarded writes lacks a tuple of " + arity);
  }
}
