package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Quorum;
import dev.starling.core.message.VoterSet;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The format of a set of voters, in messages and in the journal. */
public final class VotersCodec {
  private static final String KEY = "voters";

  private VotersCodec() {}

  /** Returns {@code {Id, Term, Version, Wanted, Setting, [{Node, Voter}]}}. */
  public static Term encode(VoterSet voters) {
    List<Term> seats = new ArrayList<>();
    for (VoterSet.Seat seat : voters.seats()) {
      seats.add(TupleTerm.of(BinaryTerm.utf8(seat.node()), IntegerTerm.of(seat.voter())));
    }
    return TupleTerm.of(
        IntegerTerm.of(voters.id()),
        IntegerTerm.of(voters.term()),
        IntegerTerm.of(voters.version()),
        IntegerTerm.of(voters.wanted()),
        IntegerTerm.of(voters.setting()),
        new ListTerm(seats));
  }

  /**
   * Reads the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the term has another form
   */
  public static VoterSet decode(Term term) {
    try {
      TupleTerm tuple = FieldReader.tuple(KEY, term, 6);
      List<Term> elements = FieldReader.list(KEY, tuple.get(5));
      if (elements.size() > Quorum.MAX_SEATS) {
        throw new FieldException(KEY + " has more than " + Quorum.MAX_SEATS + " seats");
      }
      List<VoterSet.Seat> seats = new ArrayList<>();
      for (Term element : elements) {
        TupleTerm seat = FieldReader.tuple(KEY, element, 2);
        seats.add(
            new VoterSet.Seat(
                FieldReader.text(KEY, seat.get(0)), FieldReader.integer(KEY, seat.get(1))));
      }
      return new VoterSet(
          FieldReader.integer(KEY, tuple.get(0)),
          FieldReader.integer(KEY, tuple.get(1)),
          FieldReader.integer(KEY, tuple.get(2)),
          TopologyCodec.count(KEY, tuple.get(3)),
          TopologyCodec.count(KEY, tuple.get(4)),
          seats);
    } catch (FieldException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  static void put(FieldWriter out, @Nullable VoterSet voters) {
    if (voters != null) {
      out.put(KEY, encode(voters));
    }
  }

  static @Nullable VoterSet get(FieldReader in) {
    Term term = in.get(KEY);
    return term == null ? null : decode(term);
  }
}
