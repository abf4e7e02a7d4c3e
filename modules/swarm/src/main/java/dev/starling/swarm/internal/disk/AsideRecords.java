package dev.starling.swarm.internal.disk;

import dev.starling.core.message.Vote;
import dev.starling.core.port.StateJournal;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of a {@link StateJournal.Aside}. Each wraps one record of that store's snapshot under
 * the tag {@code alive}, so that earlier releases see only the replica.
 */
final class AsideRecords {
  private static final Atom ASIDE = Atom.of("aside");

  private JournalRecords.@Nullable Replay replay;
  private String node = "";

  static List<byte[]> encode(StateJournal.@Nullable Aside aside) {
    List<byte[]> all = new ArrayList<>();
    if (aside != null) {
      BinaryTerm name = BinaryTerm.utf8(aside.node());
      for (byte[] record :
          new JournalRecords().encode(new StateJournal.Image(0, Vote.NONE, aside.store()))) {
        all.add(
            MoveRecords.record(
                TupleTerm.of(ASIDE, MoveRecords.FORMAT, name, BinaryTerm.of(record))));
      }
    }
    return all;
  }

  /**
   * Reads a record of any kind. Returns whether it is one of these.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  boolean add(TupleTerm record) {
    TupleTerm content = MoveRecords.content(record, ASIDE, 4);
    if (content == null) {
      return false;
    }
    if (!(content.get(3) instanceof BinaryTerm wrapped)) {
      throw new IllegalArgumentException("the record aside wraps no binary");
    }
    node = MoveRecords.text(content.get(2));
    replay = replay == null ? new JournalRecords().new Replay() : replay;
    replay.add(wrapped.toByteArray());
    return true;
  }

  StateJournal.@Nullable Aside result() {
    return replay == null ? null : new StateJournal.Aside(node, replay.image().store());
  }
}
