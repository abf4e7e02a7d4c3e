package dev.starling.core.overlay.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.Ack;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.Surroundings;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Both ends of an acknowledgement with {@code durableAcks}: when it is sent, and what it proves.
 */
class DurableAnswersTest extends Surroundings implements StateJournal {
  private static final Now NOW = new Now(0, 0);
  private static final Replica WRITER = Replica.of("a", 1);
  private static final Replica OTHER = Replica.of("c", 1);

  private final SyncPeer peer = new SyncPeer("b", SyncPeer.Relation.EQUAL, true, 1);
  private final Durability disk = new Durability(this, () -> StateJournal.Image.EMPTY, true);
  private final List<Message> answers = new ArrayList<>();
  private final SentDeltas sent = new SentDeltas(peer);
  private boolean postponed;
  private final AckSender acks = new AckSender(this, 1, disk, node -> postponed);
  private long journaled;

  @Override
  public void send(String node, Message message) {
    answers.add(message);
  }

  @Override
  public void add(long number, Entry entry) {
    journaled = number;
  }

  @Override
  public void replace(long number, Image image) {
    journaled = number;
  }

  private static Delta<OverlayKey, Value.Dictionary> delta(Replica writer, long counter) {
    return new Delta<>(List.of(new Delta.Span(writer, counter - 1, counter)), List.of());
  }

  private void receive(long number, boolean casual, boolean goOn) {
    var delta = delta(WRITER, number);
    disk.store(new Changes(List.of(delta)));
    acks.applied(NOW, peer, new OverlayMessage.Changes(number, false, delta, false, casual), goOn);
    acks.advance(new Now(1, 0));
    acks.settle();
  }

  private List<Message> answersAfterStoring(long upTo) {
    disk.handleStored(NOW, upTo);
    acks.settle();
    List<Message> all = List.copyOf(answers);
    answers.clear();
    return all;
  }

  @Test
  void noAnswerOvertakesOneThatWaitsForTheDisk() {
    for (long first : List.of(1L, 4L)) {
      receive(first, false, true);
      long awaited = journaled;
      receive(first + 1, true, true);
      acks.dropped(
          peer, new OverlayMessage.Changes(first + 2, false, delta(OTHER, 1), false, false));

      assertEquals(List.of(), answersAfterStoring(awaited - 1));
      assertEquals(
          List.of(
              new Ack(first, true), new Ack(first + 1, true), new Ack(first + 2, true, true, 0)),
          answersAfterStoring(awaited));
    }
  }

  @Test
  void aStoredWriteIsConfirmedOnlyAfterTheVotersWereSent() {
    Set<String> informed = new HashSet<>();
    acks.confirmOnlyTo(informed::contains);
    for (long number : List.of(1L, 2L)) {
      informed.clear();
      receive(number, false, true);
      assertEquals(List.of(), answersAfterStoring(journaled));

      informed.add(peer.node());
      acks.settle();
      assertEquals(List.of(new Ack(number, true)), answers);
      answers.clear();
    }
  }

  @Test
  void aFailedDiskHoldsALimitedNumberOfAnswersUntilItHasAnImage() {
    for (long first : List.of(0L, 1_000L)) {
      disk.handleFailed(NOW, "full");
      for (long number = first + 1; number <= first + 1_000; number++) {
        receive(number, false, true);
      }
      assertEquals(List.of(), answersAfterStoring(journaled));

      disk.advance(new Now(60_000_000_000L, 0));
      List<Message> released = answersAfterStoring(journaled);
      assertEquals(256, released.size());
      assertEquals(new Ack(first + 1_000, true), released.get(255));
    }
  }

  @Test
  void anAnswerThatReplacesAnotherWaitsAsLong() {
    for (long number = 1; number <= 256; number++) {
      receive(number, false, true);
    }
    long awaited = journaled;
    receive(257, true, true);

    assertEquals(255, answersAfterStoring(awaited - 1).size());
    assertEquals(List.of(new Ack(257, true)), answersAfterStoring(awaited));
  }

  @Test
  void answersEndWithTheirConnection() {
    receive(1, false, true);
    acks.handleDisconnected(peer);

    assertEquals(List.of(), answersAfterStoring(journaled));
  }

  @Test
  void aLateAnswerStopsTheSenderOnlyIfAStateWillFollow() {
    for (boolean stateFollows : List.of(true, false)) {
      receive(1, false, false);
      postponed = stateFollows;

      assertEquals(List.of(new Ack(1, !stateFollows)), answersAfterStoring(journaled));
    }
  }

  @Test
  void anAnswerProvesNothingOfADeltaThatWasNotAnswered() {
    for (long counter = 1; counter <= 2; counter++) {
      VersionVector refused = VersionVector.EMPTY.with(OTHER, counter);
      peer.expect(refused);
      sent.numberFor(delta(OTHER, counter), true);
      sent.handleAck(new Ack(sent.numberFor(delta(WRITER, counter), true), true));
      peer.reported(NOW, refused, false);

      assertEquals(counter, peer.syncingVector().get(WRITER));
      assertFalse(peer.syncingVector().covers(refused));
      assertFalse(sent.syncedVector().covers(refused), "the member must be asked again");

      sent.handleAck(new Ack(sent.numberFor(new Delta<>(List.of(), List.of()), true), true));
      assertTrue(peer.syncingVector().covers(refused));
    }
  }

  /** Each vector that an answer proves has been in memory since its delta was sent. */
  @Test
  void deltasForAFailedDiskShareTheirVectors() {
    for (long first : List.of(0L, 2_000L)) {
      for (long counter = first + 1; counter <= first + 2_000; counter++) {
        peer.reported(NOW, VersionVector.EMPTY.with(OTHER, counter), false);
        sent.numberFor(delta(WRITER, counter), true);
      }
      Set<Long> proven = new HashSet<>();
      for (long number = first + 1; number <= first + 2_000; number++) {
        sent.handleAck(new Ack(number, true));
        long other = peer.syncingVector().get(OTHER);
        assertEquals(number, peer.syncingVector().get(WRITER));
        assertTrue(other <= number && other > number - 300, other + " at " + number);
        proven.add(other);
      }

      assertTrue(proven.size() < 300, proven.size() + " vectors");
      assertEquals(peer.syncingVector(), sent.syncedVector(), "the rest must be asked for again");
    }
  }

  @Test
  void theAnswerToACasualDeltaProvesNothing() {
    sent.handleAck(new Ack(sent.numberFor(delta(WRITER, 1), false), true));

    assertEquals(1, peer.confirmedVector().get(WRITER));
    assertEquals(VersionVector.EMPTY, peer.syncingVector());
  }
}
