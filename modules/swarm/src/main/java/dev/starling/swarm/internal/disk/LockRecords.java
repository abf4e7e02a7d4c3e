package dev.starling.swarm.internal.disk;

import dev.starling.core.message.LockChanges;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import org.jspecify.annotations.Nullable;

/** The record of locks in the journal. Its tag is the one that the first release skips. */
final class LockRecords {
  private static final Atom LOCKS = Atom.of("locks");

  private LockRecords() {}

  static Term encode(LockChanges changes) {
    return TupleTerm.of(VoteRecords.ALIVE, TupleTerm.of(LOCKS, BinaryTerm.utf8(changes.text())));
  }

  /**
   * Returns the locks in a record; null if it is of another kind.
   *
   * @throws IllegalArgumentException if they are in the format of a later release
   */
  static @Nullable LockChanges decode(TupleTerm record) {
    return record.get(0).equals(VoteRecords.ALIVE)
            && record.get(1) instanceof TupleTerm content
            && content.arity() == 2
            && content.get(0).equals(LOCKS)
            && content.get(1) instanceof BinaryTerm text
        ? LockChanges.parse(text.utf8())
        : null;
  }
}
