package dev.starling.swarm.internal.disk;

import dev.starling.core.message.Vote;
import dev.starling.core.port.Home;
import dev.starling.core.port.LastReady;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.UnsentMessage;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.OutboxCodec;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of the swarm that a directory remembers, and of the messages that a leaf has set
 * aside. They have the tag {@code alive}, under which earlier releases skip what they do not know.
 */
public final class MoveRecords {
  private static final Atom SWARM = Atom.of("swarm");
  private static final Atom READY = Atom.of("ready");
  private static final Atom SHARED = Atom.of("shared");
  private static final Atom UNSENT = Atom.of("unsent");
  static final IntegerTerm FORMAT = IntegerTerm.of(1);

  private MoveRecords() {}

  /** Returns no record if there is no swarm to remember. */
  static List<byte[]> encode(Home home) {
    if (home.equals(Home.NONE)) {
      return List.of();
    }
    byte[] swarm =
        record(
            TupleTerm.of(
                SWARM,
                FORMAT,
                BinaryTerm.utf8(home.swarm()),
                new ListTerm(home.bases().stream().<Term>map(BinaryTerm::utf8).toList()),
                IntegerTerm.of(home.awaySince()),
                new ListTerm(
                    home.series().stream()
                        .<Term>map(id -> IntegerTerm.of(id.longValue()))
                        .toList())));
    LastReady ready = home.lastReady();
    List<byte[]> records = new ArrayList<>(List.of(swarm));
    if (ready != null) {
      records.add(encode(ready));
    }
    if (home.shared()) {
      records.add(record(TupleTerm.of(SHARED, FORMAT)));
    }
    return records;
  }

  private static byte[] encode(LastReady ready) {
    Atom partners = ready.hadPartners() ? Atom.TRUE : Atom.FALSE;
    return record(TupleTerm.of(READY, FORMAT, BinaryTerm.utf8(ready.swarm()), partners));
  }

  /** Returns the content of a file for what a leaf sets aside. */
  public static Iterable<byte[]> encode(StateJournal.LeftBehind left) {
    if (left instanceof StateJournal.LeftValues values) {
      return new JournalRecords().encode(new StateJournal.Image(0, Vote.NONE, values.writes()));
    }
    return ((StateJournal.LeftMessages) left).messages().stream().map(MoveRecords::encode).toList();
  }

  private static byte[] encode(UnsentMessage message) {
    return record(
        TupleTerm.of(
            UNSENT,
            FORMAT,
            BinaryTerm.utf8(message.id()),
            BinaryTerm.utf8(message.to()),
            ValueCodec.toExactTerm(message.body())));
  }

  static byte[] record(Term content) {
    return OutboxCodec.toBytes(TupleTerm.of(VoteRecords.ALIVE, content));
  }

  /**
   * Returns the remembered swarm after a record of any kind.
   *
   * @throws IllegalArgumentException if the record is invalid
   */
  static Home apply(Home before, Term record) {
    TupleTerm ready = content(record, READY, 4);
    if (ready != null) {
      return before.after(new LastReady(text(ready.get(2)), !ready.get(3).equals(Atom.FALSE)));
    }
    if (content(record, SHARED, 2) != null) {
      return before.asShared();
    }
    TupleTerm content = content(record, SWARM, 6);
    return content == null
        ? before
        : new Home(
            text(content.get(2)),
            elements(content.get(3)).map(MoveRecords::text).toList(),
            number(content.get(4)),
            elements(content.get(5)).map(MoveRecords::number).toList(),
            before.lastReady(),
            before.shared());
  }

  /** Returns the message in a record of a file that was set aside, if it has a readable one. */
  public static Optional<UnsentMessage> message(byte[] record) {
    try {
      return Optional.ofNullable(content(OutboxCodec.toTerm(record), UNSENT, 5))
          .map(it ->
              new UnsentMessage(
                  text(it.get(2)), text(it.get(3)), ValueCodec.fromExactTerm(it.get(4))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  static @Nullable TupleTerm content(Term record, Atom kind, int arity) {
    if (!(record instanceof TupleTerm pair
        && pair.arity() == 2
        && pair.get(0).equals(VoteRecords.ALIVE)
        && pair.get(1) instanceof TupleTerm content
        && content.arity() > 1
        && content.get(0).equals(kind))) {
      return null;
    }
    if (content.arity() != arity || !content.get(1).equals(FORMAT)) {
      throw new IllegalArgumentException("the record " + kind + " has a format of a later release");
    }
    return content;
  }

  static String text(Term term) {
    if (term instanceof BinaryTerm binary) {
      return binary.utf8();
    }
    throw new IllegalArgumentException("a stored name is no binary");
  }

  static long number(Term term) {
    if (term instanceof IntegerTerm integer && integer.isLong()) {
      return integer.small();
    }
    throw new IllegalArgumentException("a stored number is no 64-bit integer");
  }

  static Stream<Term> elements(Term term) {
    if (term instanceof ListTerm list) {
      return list.elements().stream();
    }
    throw new IllegalArgumentException("a stored record lacks a list");
  }
}
