package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Role;
import dev.starling.core.message.JoinMessage;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.List;

/** The format of the messages that {@code docs/internals/protocols/lifecycle.md} describes. */
final class JoinCodec {
  private static final String MEMBERS = "members";

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              JoinMessage.Ask.class, "join_ask", (_, _) -> {}, _ -> new JoinMessage.Ask()),
          MessageType.of(
              JoinMessage.Members.class,
              "join_members",
              (answer, out) -> {
                out.put("leaves", answer.leaves());
                out.put(
                    MEMBERS,
                    new ListTerm(answer.members().stream().map(JoinCodec::encode).toList()));
              },
              JoinCodec::members));

  private JoinCodec() {}

  private static Term encode(JoinMessage.Member member) {
    return TupleTerm.of(
        BinaryTerm.utf8(member.node()),
        IntegerTerm.of(member.creation()),
        IntegerTerm.of(member.incarnation()),
        Atom.of(member.suspect()),
        IntegerTerm.of(member.birth()),
        FieldWriter.atom(member.role()));
  }

  private static JoinMessage.Members members(FieldReader in) throws FieldException {
    List<JoinMessage.Member> members = new ArrayList<>();
    for (Term element : in.list(MEMBERS)) {
      TupleTerm member = FieldReader.tuple(MEMBERS, element, 6);
      members.add(
          new JoinMessage.Member(
              FieldReader.text("node", member.get(0)),
              FieldReader.integer("creation", member.get(1)),
              FieldReader.integer("incarnation", member.get(2)),
              FieldReader.bool("suspect", member.get(3)),
              FieldReader.integer("birth", member.get(4)),
              TopologyCodec.constant(Role.class, "role", member.get(5))));
    }
    return new JoinMessage.Members(members, in.integer("leaves"));
  }
}
