package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Answer;
import dev.starling.core.message.StoredMessage.Ask;
import dev.starling.core.message.StoredMessage.Batch;
import dev.starling.core.message.StoredMessage.Item;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.core.outbox.Letter;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
    Message answer = relayed(new Answer(7, 9, 2, 3, 2, Map.of(), 40, 0, blocked, false));
    assertEquals(new MessageCodec.Known(answer), receive(answer));
    assertInstanceOf(
        MessageCodec.Malformed.class,
        receive(new Answer(7, 9, 2, 2, 2, Map.of(), 40, 0, blocked, false)));
  }

  @Test
  void packedFormsAreShortAndHaveTheSameContent() throws Exception {
    Item far = new Item(1L << 40, 7_776_000_000L, true, Value.of(7));
    for (StoredMessage message :
        List.of(
            new Batch(-9, 300, 200, Long.MIN_VALUE, List.of(far, new Item(2, 0, true, null), GO)),
            new Answer(-7, Long.MAX_VALUE, 2, 300, 200, Map.of(), 40, 1_795_358_138_000L),
            new Answer(7, 9, 2, 3, 2, Map.of(), 4_000, 0))) {
      assertEquals(new MessageCodec.Known(message), receive(message.toPacked()));
      MessageBytesTest.assertSameAsWithTerms(message.toPacked());
      assertTrue(bytes(message.toPacked()).length < 0.7 * bytes(message).length);
    }
    for (Message example : EXAMPLES.values()) {
      assertEquals(new MessageCodec.Known(example), receive(((StoredMessage) example).toPacked()));
    }
  }

  private static byte[] bytes(Message message) {
    return TermBuffer.encode(MessageCodec.encode(message));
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
    assertFalse(
        receive(new Batch(9, 1, 1, 5, Collections.nCopies(65, GO), true))
            instanceof MessageCodec.Known);
  }

  private static boolean isValid(String kind, Term packed) {
    TermBuffer out = new TermBuffer().encoded(MessageWriter.HEAD).term(Atom.of(kind));
    Term message = OutboxCodec.toTerm(out.map(1).term(Atom.of("p")).term(packed).toArray());
    return MessageCodec.receive(message, 0) instanceof MessageCodec.Known;
  }

  @Test
  void aRelayGetsThemAsMessagesOfTopics() {
    for (Message example : EXAMPLES.values()) {
      StoredMessage message = (StoredMessage) example;
      Message relayed = relayed(message);
      assertEquals(new MessageCodec.Known(relayed), receive(relayed));
      assertInstanceOf(CommsMessage.Topical.class, OutboxCodec.wrap(message));
    }
  }

  @Test
  void theLargestBodyIsWithinTheLimitOfAnEarlierRelay() {
    Item largest = new Item(1, 1, false, new Value.Bytes(new byte[Letter.MAX_BYTES]));
    assertNull(MessageCheck.fault(OutboxCodec.wrap(new Batch(9, 1, 1, 5, List.of(largest))), 0));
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
