package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Problem;
import dev.starling.core.message.ProblemMessage;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The format of a leaf's problems, which {@code docs/internals/protocols/leaves.md} describes. */
final class ProblemCodec {
  private static final String ENTRIES = "entries";
  private static final String MORE = "more";

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              ProblemMessage.class,
              "problems",
              (message, out) -> {
                out.put(
                    ENTRIES,
                    new ListTerm(message.entries().stream().map(ProblemCodec::encode).toList()));
                out.put(MORE, IntegerTerm.of(message.more()));
              },
              ProblemCodec::decode));

  private ProblemCodec() {}

  private static Term encode(ProblemMessage.Entry entry) {
    return TupleTerm.of(
        IntegerTerm.of(entry.ageMillis()),
        FieldWriter.atom(entry.kind()),
        BinaryTerm.utf8(entry.subject()),
        BinaryTerm.utf8(entry.text()));
  }

  private static ProblemMessage decode(FieldReader in) throws FieldException {
    List<Term> elements = in.list(ENTRIES);
    if (elements.size() > ProblemMessage.MAX_ENTRIES) {
      throw new FieldException("there are more than " + ProblemMessage.MAX_ENTRIES + " entries");
    }
    List<ProblemMessage.Entry> entries = new ArrayList<>();
    for (Term element : elements) {
      TupleTerm entry = FieldReader.tuple(ENTRIES, element, 4);
      entries.add(
          new ProblemMessage.Entry(
              FieldReader.integer("age", entry.get(0)),
              kind(entry.get(1)),
              FieldReader.text("subject", entry.get(2), ProblemMessage.MAX_SUBJECT_BYTES),
              FieldReader.text("text", entry.get(3), ProblemMessage.MAX_TEXT_BYTES)));
    }
    return new ProblemMessage(entries, in.integer(MORE));
  }

  private static Problem.Kind kind(Term name) throws FieldException {
    return Arrays.stream(Problem.Kind.values())
        .filter(each -> FieldWriter.atom(each).equals(name))
        .findAny()
        .orElseThrow(() -> new FieldException("kind is no kind of problem"));
  }
}
