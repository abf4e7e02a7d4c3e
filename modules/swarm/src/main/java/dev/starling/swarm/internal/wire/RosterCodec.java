package dev.starling.swarm.internal.wire;

import dev.starling.core.api.DownReason;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The format of the messages that {@code docs/internals/protocols/leaves.md} describes. */
final class RosterCodec {
  private static final String ENTRIES = "entries";

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              RosterMessage.Changes.class,
              "roster",
              (changes, out) ->
                  out.put(
                      ENTRIES,
                      new ListTerm(changes.entries().stream().map(RosterCodec::encode).toList())),
              RosterCodec::changes),
          MessageType.of(
              RosterMessage.Follow.class,
              "roster_follow",
              (follow, out) -> {},
              in -> new RosterMessage.Follow()));

  private RosterCodec() {}

  private static Term encode(RosterEntry entry) {
    DownReason reason = entry.reason();
    LeafPace pace = entry.pace();
    return TupleTerm.of(
        BinaryTerm.utf8(entry.node()),
        IntegerTerm.of(entry.creation()),
        IntegerTerm.of(entry.incarnation()),
        pace == null ? Atom.of(entry.leaf()) : SessionCodec.encode(pace),
        BinaryTerm.utf8(entry.base()),
        FieldWriter.atom(reason == null ? entry.state() : reason));
  }

  private static RosterMessage.Changes changes(FieldReader in) throws FieldException {
    List<RosterEntry> entries = new ArrayList<>();
    for (Term element : in.list(ENTRIES)) {
      TupleTerm entry = FieldReader.tuple(ENTRIES, element, 6);
      LeafPace pace = entry.get(3) instanceof TupleTerm times ? SessionCodec.pace(times) : null;
      entries.add(
          new RosterEntry(
              FieldReader.text("node", entry.get(0)),
              FieldReader.integer("creation", entry.get(1)),
              FieldReader.integer("incarnation", entry.get(2)),
              pace != null || FieldReader.bool("leaf", entry.get(3)),
              FieldReader.text("base", entry.get(4)),
              pace,
              named(RosterEntry.State.values(), entry.get(5)).orElse(RosterEntry.State.GONE),
              named(DownReason.values(), entry.get(5)).orElse(null)));
    }
    return new RosterMessage.Changes(entries);
  }

  private static <E extends Enum<E>> Optional<E> named(E[] constants, Term name) {
    return Arrays.stream(constants).filter(each -> FieldWriter.atom(each).equals(name)).findAny();
  }
}
