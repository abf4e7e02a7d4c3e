package dev.starling.swarm.internal.disk;

import dev.starling.core.message.Vote;
import dev.starling.core.message.VoterSet;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.VotersCodec;
import java.util.List;

/**
 * The records of a vote in the journal. The first release knows only {@code promise}, and skips
 * records with the tag {@code alive}. The lease and the voters are stored under that tag, so that
 * it can still open the directory after a deployment was rolled back.
 */
final class VoteRecords {
  private static final Atom PROMISE = Atom.of("promise");
  static final Atom ALIVE = Atom.of("alive");
  private static final Atom VOTER = Atom.of("voter");
  private static final Atom NONE = Atom.of("none");
  private static final IntegerTerm FORMAT = IntegerTerm.of(1);

  private VoteRecords() {}

  /** Returns the records of a vote. The first one is complete, in case a crash loses the other. */
  static List<Term> encode(Vote vote) {
    Term promise =
        TupleTerm.of(
            IntegerTerm.of(vote.term()),
            BinaryTerm.utf8(vote.node()),
            IntegerTerm.of(vote.incarnation()));
    VoterSet voters = vote.voters();
    if (vote.leaseMillis() == 0 && vote.voter() == 0 && voters == null) {
      return List.of(TupleTerm.of(PROMISE, promise));
    }
    Term complete =
        TupleTerm.of(
            VOTER,
            FORMAT,
            promise,
            IntegerTerm.of(vote.leaseMillis()),
            IntegerTerm.of(vote.voter()),
            voters == null ? NONE : VotersCodec.encode(voters));
    return List.of(TupleTerm.of(ALIVE, complete), TupleTerm.of(PROMISE, promise));
  }

  /** Returns whether {@link #apply} reads records with that tag. */
  static boolean reads(Term tag) {
    return tag.equals(PROMISE) || tag.equals(ALIVE);
  }

  /**
   * Returns the vote after a record.
   *
   * @throws IllegalArgumentException if the record is invalid
   */
  static Vote apply(Vote before, Term tag, Term content) {
    if (tag.equals(PROMISE)) {
      Vote vote = promise(content);
      return vote.isForSame(before) ? before : vote;
    }
    if (!(content instanceof TupleTerm tuple && tuple.arity() > 1 && tuple.get(0).equals(VOTER))) {
      return before; // An early version stored when the node last ran.
    }
    if (tuple.arity() != 6 || !tuple.get(1).equals(FORMAT)) {
      throw new IllegalArgumentException("the voters are stored in a format of a later release");
    }
    Vote vote = promise(tuple.get(2));
    return new Vote(
        vote.term(),
        vote.node(),
        vote.incarnation(),
        MoveRecords.number(tuple.get(3)),
        MoveRecords.number(tuple.get(4)),
        tuple.get(5).equals(NONE) ? null : VotersCodec.decode(tuple.get(5)));
  }

  private static Vote promise(Term content) {
    if (content instanceof TupleTerm promise
        && promise.arity() == 3
        && promise.get(1) instanceof BinaryTerm node) {
      return new Vote(
          MoveRecords.number(promise.get(0)), node.utf8(), MoveRecords.number(promise.get(2)));
    }
    throw new IllegalArgumentException("a vote is not {Term, Node, Incarnation}");
  }
}
