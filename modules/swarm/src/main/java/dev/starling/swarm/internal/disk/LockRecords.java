package dev.starling.swarm.internal.disk;

import dev.starling.core.lock.table.LockReplay;
import dev.starling.core.message.LockChanges;
import dev.starling.crdt.HybridClock;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.List;

/**
 * The records of locks in the journal. Their tag is the one that the first release skips. The
 * second release skips the record of the clock, and so at worst keeps a lock for too long.
 */
final class LockRecords {
  private static final Atom LOCKS = Atom.of("locks");
  private static final Atom CLOCK = Atom.of("lock_clock");
  private static final IntegerTerm CLOCK_FORMAT = IntegerTerm.of(1);

  private static final Atom RESERVED = Atom.of("lock_reserved");
  private static final IntegerTerm RESERVED_FORMAT = IntegerTerm.of(1);

  private final LockReplay replay = new LockReplay();

  /** The clock of the record that follows; 0 if that has none. */
  private long clockNanos;

  private long reserved;

  static List<Term> encode(LockChanges changes) {
    Term locks =
        TupleTerm.of(VoteRecords.ALIVE, TupleTerm.of(LOCKS, BinaryTerm.utf8(changes.text())));
    Term clock = TupleTerm.of(CLOCK, CLOCK_FORMAT, IntegerTerm.of(changes.clockNanos()));
    List<Term> records = new ArrayList<>(3);
    if (changes.reserved() != 0) {
      Term stamp = TupleTerm.of(RESERVED, RESERVED_FORMAT, IntegerTerm.of(changes.reserved()));
      records.add(TupleTerm.of(VoteRecords.ALIVE, stamp));
    }
    if (changes.clockNanos() != 0) {
      records.add(TupleTerm.of(VoteRecords.ALIVE, clock));
    }
    records.add(locks);
    return records;
  }

  /**
   * Takes each record of a journal in turn, and returns whether it is about locks.
   *
   * @throws IllegalArgumentException if it is in the format of a later release
   */
  boolean add(TupleTerm record) {
    long before = clockNanos;
    clockNanos = 0;
    if (!record.get(0).equals(VoteRecords.ALIVE)
        || !(record.get(1) instanceof TupleTerm content && content.arity() > 1)) {
      return false;
    }
    if (content.get(0).equals(CLOCK)) {
      clockNanos = number(content, "clock", CLOCK_FORMAT, LockChanges.MAX_CLOCK_NANOS);
      return true;
    }
    if (content.get(0).equals(RESERVED)) {
      reserved = number(content, "reservation", RESERVED_FORMAT, HybridClock.MAX_STAMP);
      return true;
    }
    if (content.arity() == 2
        && content.get(0).equals(LOCKS)
        && content.get(1) instanceof BinaryTerm text) {
      replay.add(LockChanges.parse(text.utf8()).at(before).reserving(reserved));
      return true;
    }
    return false;
  }

  private static long number(TupleTerm content, String what, IntegerTerm format, long most) {
    if (content.arity() == 3
        && content.get(1).equals(format)
        && content.get(2) instanceof IntegerTerm number
        && number.isLong()
        && number.small() > 0
        && number.small() <= most) {
      return number.small();
    }
    throw new IllegalArgumentException(
        "the " + what + " of the locks is in a format of a later release");
  }

  /** Returns the table that the records describe. */
  LockChanges table() {
    return replay.table();
  }
}
