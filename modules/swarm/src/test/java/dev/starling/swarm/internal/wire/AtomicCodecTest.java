package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Ask;
import dev.starling.core.message.AtomicMessage.Reply;
import dev.starling.core.message.AtomicMessage.Result;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.message.LeaseId;
import dev.starling.core.message.Message;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AtomicCodecTest {
  private static final OverlayKey KEY = keyOf("k");
  private static final OverlayKey OTHER = keyOf("other");
  private static final Value.Dictionary ONE = new SharedEntry(Value.of(1), 0).toStored();
  private static final VersionVector VECTOR = VersionVector.EMPTY.with(Replica.of("a@h", 3), 9);

  private static AtomicMessage.Requests requests(Step... steps) {
    return new AtomicMessage.Requests(
        7, 5, 1, List.of(steps), VersionVector.EMPTY, VersionVector.EMPTY);
  }

  private static OverlayKey keyOf(String key) {
    return new SharedKey(SharedKind.MAP, "m", key).toOverlayKey();
  }

  private static Step transaction(Step... parts) {
    return new Step(Ask.TRY, 3, AtomicMessage.NO_KEY, 0, 0, null, null, List.of(), List.of(parts));
  }

  private static Step attempt(OverlayKey key, Value.Dictionary value) {
    return new Step(Ask.TRY, 1, key, 0, 0, null, value);
  }

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "atomic.md",
        Map.of(
            "atomic_requests",
            requests(attempt(KEY, ONE)),
            "atomic_replies",
            new AtomicMessage.Replies(
                7, 5, List.of(Reply.to(attempt(KEY, ONE), Result.DONE)), VECTOR)));
  }

  @Test
  void eachPartTravels() {
    Step wait = new Step(Ask.WAIT, 4, KEY, 0);
    List<LeaseId> leases =
        List.of(new LeaseId(LeaseId.Kind.SHARD, -4, 9), new LeaseId(LeaseId.Kind.JOB, 7, 0));
    Step swap = new Step(Ask.SWAP, 2, KEY, 8, 1, ONE, AtomicMessage.REMOVAL, leases, List.of());
    Step transaction =
        transaction(Step.part(KEY, ONE, null), new Step(Ask.TRY, 0, OTHER, 0, 0, null, ONE));
    OverlayException full = new OverlayException(OverlayException.Reason.FULL, "no room");
    for (Message message :
        List.of(
            new AtomicMessage.Requests(7, 5, 1, List.of(wait, transaction, swap), VECTOR, null),
            new AtomicMessage.Requests(7, 5, 1, List.of(), VersionVector.EMPTY, VECTOR),
            new AtomicMessage.Replies(
                7,
                5,
                List.of(
                    new Reply(Result.TURN, 4, KEY, 8, ONE),
                    Reply.refusing(swap, full),
                    Reply.afterLease(swap),
                    Reply.refusing(wait, full)),
                VersionVector.EMPTY),
            new OverlayMessage.Ack(3, true, false, 7),
            new OverlayMessage.StateRequest(3, true))) {
      assertEquals(
          new MessageCodec.Known(message), MessageCodec.decode(MessageCodec.encode(message)));
      assertNull(MessageCheck.fault(message, 0));
    }
  }

  @Test
  void aLeaderIsAskedOnlyForEntriesOfMaps() {
    Step tooLate = new Step(Ask.TRY, 1 + AtomicMessage.MAX_OPEN_WRITES, KEY, 0, 0, null, ONE);
    LeaseId noShard = new LeaseId(LeaseId.Kind.SHARD, 1, -1);
    List<LeaseId> many =
        Collections.nCopies(LeaseId.MAX_OF_A_WRITE + 1, new LeaseId(LeaseId.Kind.LOCK, 1, 0));
    for (Step step :
        List.of(
            new Step(Ask.TRY, 1, KEY, 0, 0, null, ONE, List.of(noShard), List.of()),
            new Step(Ask.TRY, 1, KEY, 0, 0, null, ONE, many, List.of()),
            transaction(Step.part(KEY, null, ONE), Step.part(KEY, null, null)),
            transaction(Step.part(KEY, null, ONE), Step.part(AtomicEntries.HEAD, null, ONE)),
            transaction(new Step(Ask.WRITE, 0, KEY, 0, 0, null, ONE)),
            transaction(
                IntStream.rangeClosed(0, AtomicMessage.MAX_PARTS)
                    .mapToObj(i -> Step.part(keyOf("k" + i), null, ONE))
                    .toArray(Step[]::new)),
            new Step(Ask.TRY, 1, KEY, 0, 0, null, null, List.of(), List.of(attempt(OTHER, ONE))),
            attempt(AtomicEntries.HEAD, ONE),
            attempt(new OverlayKey(OverlayKind.ANNOTATION, "note"), ONE),
            attempt(new SharedKey(SharedKind.COUNTER, "m", "k").toOverlayKey(), ONE),
            attempt(AtomicEntries.HEAD, ONE),
            attempt(new SharedKey(SharedKind.MAP, "a\nb", "k").toOverlayKey(), ONE),
            attempt(new OverlayKey(OverlayKind.ANNOTATION, KEY.id() + "k".repeat(188)), ONE),
            attempt(KEY, Value.map(Map.of("other", Value.of(1)))),
            tooLate)) {
      assertNotNull(MessageCheck.fault(requests(step), 0), step.toString());
    }
    Value.Dictionary large = new SharedEntry(Value.of("x".repeat(70_000)), 0).toStored();
    MessageCodec.Decoded decoded =
        MessageCodec.decode(MessageCodec.encode(requests(attempt(KEY, large))));
    assertEquals(MessageCodec.Malformed.class, decoded.getClass());
  }
}
