package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Answer;
import dev.starling.core.message.StoredMessage.Ask;
import dev.starling.core.message.StoredMessage.Batch;
import dev.starling.core.message.StoredMessage.Item;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OutboxCodecTest {
  private static final Item GO = new Item(1, 60_000, false, Value.of("go"));
  private static final Map<String, Message> EXAMPLES =
      Map.of(
          "outbox_ask",
          new Ask(7, 9, 2, List.of(3L)),
          "outbox_batch",
          new Batch(9, 1, 1, 5, List.of(GO, new Item(2, 0, false, null))),
          "outbox_answer",
          new Answer(7, 9, 2, 3, 2, Map.of(2L, Verdict.SKIPPED), 40, 1_795_358_138_000L));

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue("outbox.md", EXAMPLES);
  }

  @Test
  void theReasonOfABlockIsOneShortLine() {
    StoredMessage.Blocked blocked = new StoredMessage.Blocked(3, "a\n" + "b".repeat(999));
    assertEquals("a?" + "b".repeat(198), blocked.reason());
    Message answer = relayed(new Answer(7, 9, 2, 3, 2, Map.of(), 40, 0, blocked));
    assertEquals(new MessageCodec.Known(answer), receive(answer));
    assertInstanceOf(
        MessageCodec.Malformed.class, receive(new Answer(7, 9, 2, 2, 2, Map.of(), 40, 0, blocked)));
  }

  @Test
  void packedFormsKeepTheContent() throws Exception {
    Item far = new Item(1L << 40, 7_776_000_000L, true, Value.of(7));
    for (StoredMessage message :
        List.of(
            new Batch(-9, 300, 200, Long.MIN_VALUE, List.of(far, new Item(2, 0, true, null), GO)),
            new Answer(-7, Long.MAX_VALUE, 2, 300, 200, Map.of(), 40, 1_795_358_138_000L),
            new Answer(7, 9, 2, 3, 2, Map.of(), 4_000, 0))) {
      assertEquals(new MessageCodec.Known(message), receive(message));
      MessageBytesTest.assertSameAsWithTerms(message);
      MapTerm fields = (MapTerm) MessageCodec.encode(message).get(3);
      assertEquals(Set.of(Atom.of(PackedOutbox.KEY)), fields.entries().keySet());
    }
  }

  @Test
  void damagedPackedFormsAreRefused() {
    for (int length = 0; length < 200; length++) {
      byte[] numbers = new byte[length];
      for (int filler : new int[] {0, -1}) {
        Arrays.fill(numbers, (byte) filler);
        Term withoutBodies = new ListTerm(List.of(BinaryTerm.of(numbers)));
        assertFalse(isValid("outbox_batch", withoutBodies));
        assertEquals(filler == 0 && length >= 21, isValid("outbox_answer", BinaryTerm.of(numbers)));
      }
    }
    assertFalse(isValid("outbox_batch", new ListTerm(List.of())));
    assertFalse(isValid("outbox_answer", Atom.OK));
  }

  private static boolean isValid(String kind, Term packed) {
    TermBuffer out = new TermBuffer().encoded(MessageWriter.HEAD).term(Atom.of(kind));
    Term message = OutboxCodec.toTerm(out.map(1).term(Atom.of("p")).term(packed).toArray());
    return MessageCodec.receive(message, 0) instanceof MessageCodec.Known;
  }

  @Test
  void aRelayGetsThemUnchanged() {
    for (Message example : EXAMPLES.values()) {
      Message relayed = relayed((StoredMessage) example);
      assertEquals(new MessageCodec.Known(relayed), receive(relayed));
    }
  }

  @Test
  void aBatchThatProtocol3HasWrappedForARelayIsRead() {
    byte[] kindAndFields =
        HexFormat.of()
            .parseHex(
                "6802770c6f7574626f785f626174636874000000087706626f646965736c0000"
                    + "00016d00000002676f6a7709646561646c696e65736c00000002620000ea6062"
                    + "ffff15a06a7705656e6465646b0001017705666c6f6f72610177076e756d6265"
                    + "72736b000201017708706f736974696f6e610177067365726965736105770574"
                    + "6f6b656e6109");
    Value body = Value.tuple(Value.atom("$outbox"), new Value.Bytes(kindAndFields));
    assertEquals(
        new MessageCodec.Known(relayed((Batch) EXAMPLES.get("outbox_batch"))),
        receive(relayed(new CommsMessage.Topical(new CommsMessage.Ordinary(Priority.HIGH, body)))));
  }

  @Test
  void implausibleMessagesAreRefused() {
    Value noTerm = Value.tuple(Value.atom("$outbox"), new Value.Bytes(new byte[] {1, 2}));
    for (Message message :
        List.of(
            new Ask(7, 9, 2, Collections.nCopies(1_025, 1L)),
            new Batch(9, 1, 2, 5, List.of(GO)),
            new Batch(9, 1, 1, 5, Collections.nCopies(65, GO)),
            new Answer(7, 9, 2, 3, 4, Map.of(), 40, 0),
            new Answer(7, 9, 2, 3, 2, Map.of(4L, Verdict.HANDLED), 40, 0),
            relayed(new Answer(7, 9, 2, 3, 2, Map.of(), Long.MAX_VALUE, 0)),
            relayed(new CommsMessage.Topical(new CommsMessage.Ordinary(Priority.HIGH, noTerm))))) {
      assertFalse(receive(message) instanceof MessageCodec.Known, message.toString());
    }
  }

  private static Message relayed(CommsMessage.Relayable payload) {
    return new CommsMessage.Relayed("a@h", 7, 1, "b@h", 1, payload);
  }

  private static MessageCodec.Decoded receive(Message message) {
    return MessageCodec.receive(MessageCodec.encode(message), 0);
  }
}
