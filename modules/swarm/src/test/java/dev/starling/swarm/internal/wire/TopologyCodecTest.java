package dev.starling.swarm.internal.wire;

import static dev.starling.swarm.internal.wire.MessageCodecTest.assertMalformed;
import static dev.starling.swarm.internal.wire.MessageCodecTest.envelope;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Role;
import dev.starling.core.api.Token;
import dev.starling.core.message.JoinState;
import dev.starling.core.message.Message;
import dev.starling.core.message.Profile;
import dev.starling.core.message.RoleAssignment;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoteRule;
import dev.starling.core.message.VoterSet;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopologyCodecTest {
  private static final String A = "a@127.0.0.1";
  private static final String B = "b@127.0.0.1";
  private static final long INCARNATION = 1795358138000000L;
  private static final long TERM = 1795358139000L;
  private static final long BIRTH = 117660590998454272L;
  private static final Token TOKEN = new Token(TERM, BIRTH, A);

  /** The expected content of the examples in the documentation. */
  private static final Map<String, Message> MEANING =
      Map.of(
          "topology_state",
          new TopologyMessage.State(
              INCARNATION,
              BIRTH,
              JoinState.JOINED,
              1_500,
              Role.AUTO,
              BIRTH,
              VoteMemory.KEPT,
              TOKEN,
              new Commander(INCARNATION, TOKEN),
              List.of(A)),
          "topology_roles",
          new TopologyMessage.Roles(List.of(new RoleAssignment(B, 5, Role.OBSERVER, BIRTH, A))),
          "topology_claim",
          new VoteMessage.Request(TERM, 7, BIRTH, true, 0, null, VoteMessage.Verdict.NONE, false),
          "topology_support",
          new VoteMessage.Granted(TERM, 7, 0, 0, 0),
          "topology_refusal",
          new VoteMessage.Denied(TERM, 7, TERM + 1, null),
          "topology_release",
          new VoteMessage.TermReleased(TERM),
          "topology_resize",
          new VoteMessage.Resize(5),
          "topology_ask",
          new VoteMessage.HistoryRequest(3),
          "topology_told",
          new VoteMessage.History(3, TERM, VoteMemory.KEPT, 5));

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue("topology.md", MEANING);
  }

  @Test
  void setsLeasesAndRulesSurviveTheWire() throws Exception {
    VoterSet voters = new VoterSet(TERM, TERM + 1, 4, 3, 5, List.of(new VoterSet.Seat(A, 7)));
    Profile profile =
        new Profile(
            Profile.Mode.SEATS,
            3,
            7,
            900,
            true,
            Profile.Stage.LEAVING,
            voters,
            new Profile.Notes(true, true, true, true, List.of(-5, 7), Profile.Beginning.RETURNED));
    for (Message message :
        List.of(
            new TopologyMessage.State(
                1,
                BIRTH,
                JoinState.JOINED,
                0,
                Role.AUTO,
                BIRTH,
                VoteMemory.KEPT,
                null,
                null,
                List.of(),
                profile,
                false),
            new VoteMessage.Request(
                TERM, 7, BIRTH, true, 900, voters, VoteMessage.Verdict.COUNTED, false),
            new VoteMessage.Granted(TERM, 7, 900, 7, 0),
            new VoteMessage.Denied(TERM, 7, TERM, VoteRule.OLDER_VOTERS))) {
      assertEquals(
          new MessageCodec.Known(message), MessageCodec.decode(MessageCodec.encode(message)));
    }
    assertChange(
        "voters has an element that is no tuple of 6", "topology_claim", "voters", Atom.TRUE);
  }

  @Test
  void explainsMalformedMessages() {
    assertChange("birth is not 1 to 2^62", "topology_state", "birth", IntegerTerm.of(0));
    assertChange(
        "birth is not 1 to 2^62", "topology_state", "birth", IntegerTerm.of(Long.MAX_VALUE));
    assertChange("standing is none of", "topology_state", "standing", Atom.of("comfortable"));
    assertChange(
        "path has more than 16 elements",
        "topology_state",
        "path",
        new ListTerm(Collections.nCopies(17, IntegerTerm.of(1))));
    assertChange("term is not 0 to 2^62", "topology_release", "term", IntegerTerm.of(-1));
    assertChange(
        "roles has an element that is no tuple of 5",
        "topology_roles",
        "roles",
        ListTerm.of(IntegerTerm.of(1)));
  }

  private static void assertChange(String why, String kind, String key, Term value) {
    MapTerm map = (MapTerm) MessageCodec.encode(MEANING.get(kind)).get(3);
    Map<Term, Term> changed = new LinkedHashMap<>(map.entries());
    changed.put(Atom.of(key), value);
    assertMalformed(why, envelope(1, kind, new MapTerm(changed)));
  }
}
