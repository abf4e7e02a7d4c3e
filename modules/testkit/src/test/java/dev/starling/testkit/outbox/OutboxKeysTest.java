package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.outbox.OutboxLimits;
import dev.starling.testkit.disk.VirtualDisk;
import dev.starling.testkit.support.OutboxFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Idempotency keys, in an outbox for 10 messages and 20 outcomes. */
class OutboxKeysTest {
  private static final Value GO = Value.of("go");

  private OutboxFleet fleet = start();

  private static OutboxFleet start() {
    OutboxFleet fleet = new OutboxFleet();
    fleet.world.disks().limitOutboxes(new OutboxLimits(1 << 20, 10, 20, 4_096));
    fleet.swarm.start(BASE);
    return fleet;
  }

  private CompletableFuture<String> send(String key) {
    return fleet.outbox().send(TRUCK, GO, DAY, key).toCompletableFuture();
  }

  private void endOthers(int count) {
    for (int i = 0; i < count; i++) {
      fleet.result(fleet.outbox().cancel(fleet.send("x".repeat(8_000))));
    }
  }

  @Test
  void repeatsGetTheFirstIdBeforeTheSyncAndAfterTheDelivery() {
    List<CompletableFuture<String>> calls = Stream.generate(() -> send("k")).limit(50).toList();
    assertTrue(calls.stream().noneMatch(CompletableFuture::isDone));
    String id = fleet.result(calls.get(0));
    calls.forEach(call -> assertEquals(id, fleet.result(call)));
    fleet.listen(TRUCK);
    fleet.drain();
    for (int restarts = 0; restarts < 2; restarts++) {
      fleet.restartBase();
      assertEquals(id, fleet.result(fleet.outbox().send(TRUCK, GO, Duration.ofHours(1), "k")));
    }
    assertEquals(List.of("go"), fleet.drain());
  }

  @Test
  void anotherReceiverOrBodyIsRefusedBeforeAndAfterTheSync() {
    CompletableFuture<String> first = send("k");
    for (int round = 0; round < 2; round++) {
      var receiver = fleet.outbox().send("other@hill", GO, DAY, "k");
      var body = fleet.outbox().send(TRUCK, Value.of("no"), DAY, "k");
      assertEquals(Reason.BAD_VALUE, fleet.refusal(receiver));
      assertEquals(Reason.BAD_VALUE, fleet.refusal(body));
      fleet.result(first);
      fleet.restartBase();
    }
    assertEquals(1, fleet.outbox().pending().size());
  }

  @Test
  void aKeyOutlastsTheMoveOfItsBodyAndEndsWithItsOutcome() {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      ids.add(fleet.result(send("k" + i)));
      endOthers(10);
    }
    fleet.restartBase();
    for (int i = 0; i < 8; i++) {
      assertEquals(ids.get(i), fleet.result(send("k" + i)));
    }
    fleet.result(fleet.outbox().cancel(ids.get(0)));
    endOthers(19);
    assertEquals(ids.get(0), fleet.result(send("k0")));
    endOthers(1);
    String second = fleet.result(send("k0"));
    assertNotEquals(ids.get(0), second);
    fleet.restartBase();
    assertEquals(second, fleet.result(send("k0")));
  }

  @Test
  void aFullOutboxAnswersRepeatsAndKeepsNoRefusedKey() {
    List<String> ids = IntStream.range(0, 9).mapToObj(i -> fleet.result(send("k" + i))).toList();
    List.of(send("late"), send("late"))
        .forEach(call -> assertEquals(Reason.FULL, fleet.refusal(call)));
    assertEquals(ids.get(0), fleet.result(send("k0")));
    fleet.result(fleet.outbox().cancel(ids.get(0)));
    fleet.assertOutcome(fleet.result(send("late")), State.PENDING, false);
  }

  /** From each operation of a send on, the disk fails until the call has its answer. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRepeatAfterAFailureOfTheDiskArrivesOnce(boolean crashesFirst) {
    Set<Reason> reasons = new HashSet<>();
    for (int operation = 0; operation < 10; operation++) {
      fleet = start();
      fleet.send("first");
      VirtualDisk folder = fleet.world.disks().outboxFolder(BASE);
      folder.setReadOnlyAt(folder.operations() + operation);
      CompletableFuture<String> call = send("k");
      fleet.await(call::isDone);
      if (call.isCompletedExceptionally()) {
        reasons.add(fleet.refusal(call));
      }
      folder.setReadOnly(false);
      if (crashesFirst) {
        fleet.swarm.kill(BASE);
        fleet.swarm.start(BASE);
      }
      String id = fleet.result(send("k"));
      fleet.restartBase();
      fleet.listen(TRUCK);
      assertEquals(List.of("first", "go"), fleet.drain());
      fleet.assertOutcome(id, State.DELIVERED, true);
    }
    assertEquals(Set.of(Reason.DISK, Reason.UNCERTAIN), reasons);
  }

  @Test
  void badKeysAndBodiesStoreNothing() {
    for (String key : List.of("", " ", "k ", "a\r\nb", "ü", "k".repeat(256))) {
      assertThrows(IllegalArgumentException.class, () -> send(key));
    }
    String key = "k".repeat(255);
    assertEquals(
        Reason.TOO_LARGE,
        fleet.refusal(fleet.outbox().send(TRUCK, Value.of("x".repeat(1 << 20)), DAY, key)));
    fleet.result(send(key));
    assertEquals(1, fleet.outbox().pending().size());
  }
}
