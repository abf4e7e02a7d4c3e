package dev.starling.swarm.internal.wire;

import static dev.starling.swarm.internal.wire.MessageCodecTest.assertMalformed;
import static dev.starling.swarm.internal.wire.MessageCodecTest.envelope;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Neighbor;
import dev.starling.core.message.Message;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommsCodecTest {
  private static final String A = "a@127.0.0.1";
  private static final String B = "b@127.0.0.1";
  private static final String C = "c@127.0.0.1";
  private static final long SENDER = 1795358138000000L;
  private static final long RECEIVER = 1795358139000000L;

  /** The expected content of the examples in the documentation. */
  private static final Map<String, Message> OF_COMMS =
      Map.of(
          "message",
          new CommsMessage.Ordinary(Priority.HIGH, Value.of("north")),
          "dated",
          new CommsMessage.Dated(Priority.HIGH, false, 1795358138000L, 200, Value.of("north")),
          "critical",
          new CommsMessage.Critical(
              SENDER, RECEIVER, 3, 2, false, Value.map(Map.of("go", Value.of(7)))),
          "critical_batch",
          new CommsMessage.Critical(
              SENDER,
              RECEIVER,
              3,
              2,
              false,
              List.of(Value.of("one"), Value.of("two"), Value.of("three"))),
          "critical_probe",
          new CommsMessage.CriticalProbe(SENDER, RECEIVER, 2, 1),
          "critical_ack",
          new CommsMessage.CriticalAck(SENDER, RECEIVER, 3, 2));

  private static final Map<String, Message> OF_RELAYS =
      Map.of(
          "links_digest",
          new CommsMessage.LinksDigest(4, -2),
          "links_pull",
          new CommsMessage.LinksPull(),
          "links",
          new CommsMessage.Links(
              4,
              0,
              2,
              List.of(
                  new Neighbor(B, RECEIVER, 9, 1_500, null), new Neighbor(C, SENDER, 8, 3_200, B))),
          "relayed",
          new CommsMessage.Relayed(
              A, SENDER, 1, B, 2, new CommsMessage.CriticalProbe(SENDER, RECEIVER, 2, 1)));

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue("comms.md", OF_COMMS);
    MessageCodecTest.assertPageIsTrue("relays.md", OF_RELAYS);
  }

  @Test
  void explainsMalformedMessages() {
    assertChange("priority is none of high, normal, low", "message", "priority", Atom.of("urgent"));
    assertChange(
        "priority is none of high, normal, low", "message", "priority", Atom.of("critical"));
    assertChange(
        "priority is none of high, normal, low", "message", "priority", BinaryTerm.utf8("high"));
    assertMissing("body is missing", "message", "body");
    assertMissing("m has an element that is no tuple of 5", "dated", "m");
    Term three = IntegerTerm.of(3);
    assertChange(
        "priority is not between 0 and 2",
        "dated",
        "m",
        TupleTerm.of(three, three, three, three, three));
    assertMissing("body is missing", "critical", "body");
    assertMissing("session is no 64-bit integer", "critical", "session");
    assertChange("receiver is no 64-bit integer", "critical", "receiver", Atom.of("me"));
    assertChange("again is", "critical", "again", IntegerTerm.of(1));
    assertMissing("floor is no 64-bit integer", "critical_probe", "floor");
    assertMissing("handled is no 64-bit integer", "critical_ack", "handled");
  }

  @Test
  void explainsMalformedLinks() {
    assertMissing("digest is no 64-bit integer", "links_digest", "digest");
    assertChange("links is no list", "links", "links", Atom.of("none"));
    assertChange(
        "links has 1025 elements, at most 1024",
        "links",
        "links",
        new ListTerm(Collections.nCopies(1_025, IntegerTerm.of(1))));
    assertChange(
        "links has an element that is no tuple of 5",
        "links",
        "links",
        ListTerm.of(TupleTerm.of(BinaryTerm.utf8(B))));
    assertChange(
        "rtt is not between 0 and", "links", "links", ListTerm.of(link(IntegerTerm.of(-1))));
    assertChange("from is not between 0 and 1024", "links", "from", IntegerTerm.of(-1));
    assertChange("total is not between 0 and 1024", "links", "total", IntegerTerm.of(1_025));
  }

  @Test
  void requestsForLinksMayContainHashes() {
    Message pull = new CommsMessage.LinksPull(Collections.nCopies(64, Integer.MIN_VALUE));
    assertEquals(
        pull, ((MessageCodec.Known) MessageCodec.receive(MessageCodec.encode(pull), 0)).message());
    assertChange(
        "known has 1 elements instead of 64",
        "links_pull",
        "known",
        ListTerm.of(IntegerTerm.of(1)));
  }

  private static Term link(Term rttMicros) {
    return TupleTerm.of(
        BinaryTerm.utf8(B), IntegerTerm.of(1), IntegerTerm.of(1), rttMicros, BinaryTerm.utf8(""));
  }

  /** A relay would count no bytes for its body, and so keep any amount of them. */
  @Test
  void aTopicMessageContainsNoDatedOne() {
    var dated = new CommsMessage.Dated(Priority.HIGH, false, 1, 200, Value.of("large"));
    var nested = new CommsMessage.Topical(dated);
    assertMalformed(
        "a topic message contains a dated one",
        MessageCodec.encode(new CommsMessage.Relayed("a@h", SENDER, 1, B, 1, nested)));
  }

  @Test
  void relaysOnlyUserMessages() {
    assertChange("a ping is not relayed", "relayed", "kind", Atom.of("ping"));
    assertChange("a relayed is not relayed", "relayed", "kind", Atom.of("relayed"));
    assertChange("a links is not relayed", "relayed", "kind", Atom.of("links"));
    assertChange("payload is not a map", "relayed", "payload", Atom.of("none"));
    assertChange("hops is not between 0 and 255", "relayed", "hops", IntegerTerm.of(-1));
    assertChange("origin is no binary", "relayed", "origin", Atom.of("a"));
  }

  private static void assertChange(String why, String kind, String key, Term value) {
    Map<Term, Term> changed = fields(kind);
    changed.put(Atom.of(key), value);
    assertMalformed(why, envelope(1, kind, new MapTerm(changed)));
  }

  private static void assertMissing(String why, String kind, String key) {
    Map<Term, Term> changed = fields(kind);
    changed.remove(Atom.of(key));
    assertMalformed(why, envelope(1, kind, new MapTerm(changed)));
  }

  private static Map<Term, Term> fields(String kind) {
    Message example = OF_COMMS.containsKey(kind) ? OF_COMMS.get(kind) : OF_RELAYS.get(kind);
    MapTerm map = (MapTerm) MessageCodec.encode(example).get(3);
    return new LinkedHashMap<>(map.entries());
  }
}
