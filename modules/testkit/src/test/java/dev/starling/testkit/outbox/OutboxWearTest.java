package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.journal.JournalException;
import dev.starling.testkit.disk.VirtualDisk;
import dev.starling.testkit.support.OutboxFleet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream of messages shares its syncs, and keeps the promises of a single message. */
@Tag("full")
class OutboxWearTest {
  private final OutboxFleet fleet = new OutboxFleet();
  private final VirtualDisk sender = fleet.world.disks().outboxFolder(BASE);
  private final VirtualDisk receiver = fleet.world.disks().outboxFolder(TRUCK);
  private final List<String> accepted = new ArrayList<>();

  private void start() {
    fleet.swarm.start(BASE);
    fleet.listen(TRUCK);
    fleet.pass(10);
  }

  /** Sends a message each second without reading the outbox, and returns the last id. */
  private String stream(int seconds) {
    String id = "";
    for (int i = 0; i < seconds; i++) {
      String body = accepted.size() + ".".repeat(100);
      id = fleet.send(body);
      accepted.add(body);
      fleet.pass(1);
    }
    return id;
  }

  @Test
  void aMessageCostsItsSenderOneSyncAlsoAfterReadsAndPauses() {
    start();
    for (int round = 0; round < 2; round++) {
      stream(8);
      long ofSender = sender.syncs();
      long ofReceiver = receiver.syncs();
      stream(30);
      assertEquals(30, sender.syncs() - ofSender);
      assertEquals(6, receiver.syncs() - ofReceiver);
      assertEquals(accepted, fleet.drain());
      fleet.pass(100);
    }
  }

  @Test
  void theFirstReadShowsADeliveryThatSurvivesAPowerCut() {
    start();
    for (int round = 0; round < 2; round++) {
      stream(10);
      assertEquals(List.of(), fleet.outbox().pending());
      fleet.pass(100);
      String id = stream(5);
      fleet.assertOutcome(id, State.DELIVERED, true);
      fleet.restartBase();
      fleet.assertOutcome(id, State.DELIVERED, true);
    }
  }

  @Test
  void aProgramThatKeepsReadingDoesNotWaitForTheDisk() {
    start();
    fleet.assertOutcome(stream(5), State.DELIVERED, true);
    for (int i = 0; i < 5; i++) {
      String id = stream(1 + 10 * i);
      long syncs = sender.syncs();
      fleet.assertOutcome(id, State.DELIVERED, true);
      assertEquals(syncs, sender.syncs());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"five seconds", "a clean stop", "a few messages"})
  void anOutcomeThatNobodyReadsIsStoredAfter(String event) {
    start();
    for (int round = 0; round < 2; round++) {
      String id = stream(10);
      switch (event) {
        case "five seconds" -> fleet.pass(5);
        case "a clean stop" -> fleet.swarm.leave(BASE);
        default -> {
          fleet.pass(10);
          id = stream(3);
        }
      }
      fleet.restartBase();
      fleet.assertOutcome(id, State.DELIVERED, true);
    }
  }

  @Test
  void aDeliveredMessageTakesNoRoomFromTheNext() {
    fleet.swarm.configure(BASE, node -> node.outboxLimit(150));
    start();
    stream(10);
    assertEquals(accepted, fleet.drain());
  }

  @Test
  void aMessageForAReceiverThatHasJustGoneHasNotLeft() {
    start();
    for (int round = 0; round < 2; round++) {
      stream(10);
      fleet.swarm.leave(TRUCK);
      fleet.pass(1);
      String id = fleet.send("waits");
      fleet.restartBase();
      fleet.assertOutcome(id, State.PENDING, false);
      fleet.listen(TRUCK);
    }
  }

  @Test
  void aReadShowsNoDeliveryThatTheDiskRefuses() {
    start();
    for (int round = 0; round < 2; round++) {
      String id = stream(5);
      sender.setReadOnly(true);
      fleet.assertOutcome(id, State.PENDING, true);
      fleet.await(() -> fleet.hasProblem("outbox-disk"));
      sender.setReadOnly(false);
      assertEquals(accepted, fleet.drain());
      fleet.pass(100);
    }
  }

  @Test
  void aBodyWhoseFileWasNotSyncedOutlastsPowerCutsAndSnapshots() {
    start();
    for (int round = 0; round < 2; round++) {
      stream(10);
      fleet.swarm.cut(BASE, TRUCK);
      stream(1);
      fleet.swarm.cutPower(BASE);
      fleet.swarm.cutPower(TRUCK);
      Map<String, byte[]> files = sender.files();
      files.replaceAll((name, file) -> name.startsWith("bodies") ? new byte[0] : file);
      sender.restore(files);
      fleet.swarm.start(BASE);
      sender.failAt(sender.operations(), JournalException.Reason.IO);
      fleet.pass(700); // The mark of the clock fails, and a snapshot repairs that.
      fleet.restartBase();
      fleet.swarm.heal(BASE, TRUCK);
      fleet.listen(TRUCK);
      assertEquals(accepted, fleet.drain().stream().distinct().toList());
      assertFalse(fleet.hasProblem("outbox-damaged"));
    }
  }

  @Test
  void aPowerCutOfBothAtAnyStepLosesNothingAndMarksEachRepeat() {
    for (int step = 0; step < 40; step++) {
      start();
      stream(3);
      sender.cutAt(sender.operations() + step % 8);
      for (int i = 0; fleet.world.process(BASE) != null; i++) {
        String body = step + "/" + i;
        var unused =
            fleet.outbox().send(TRUCK, Value.of(body), DAY).thenRun(() -> accepted.add(body));
        fleet.pass(1);
      }
      fleet.swarm.cutPower(TRUCK);
    }
    start();
    assertEquals(accepted, fleet.drain().stream().distinct().filter(accepted::contains).toList());
    Set<Value> seen = new HashSet<>();
    fleet.handled.forEach(each -> assertTrue(seen.add(each.body()) || each.redelivered()));
  }
}
