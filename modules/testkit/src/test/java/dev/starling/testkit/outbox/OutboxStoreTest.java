package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.outbox.OutboxLimits;
import dev.starling.testkit.disk.VirtualDisk;
import dev.starling.testkit.support.OutboxFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The outbox at its limits, and on disks that are full, damaged or restored. */
@Tag("full")
class OutboxStoreTest {
  private static final Value GO = Value.of("go");
  private static final String LONG = "x".repeat(1_000);

  private final OutboxFleet fleet = new OutboxFleet();
  private final VirtualDisk folder = fleet.world.disks().outboxFolder(BASE);

  private void start(long maxBytes, int maxMessages) {
    fleet.world.disks().limitOutboxes(new OutboxLimits(maxBytes, maxMessages, 20, 4_096));
    fleet.swarm.start(BASE);
  }

  private List<String> sendUntil(Reason reason) {
    List<String> accepted = new ArrayList<>();
    while (accepted.size() < 1_000) {
      String body = accepted.size() + LONG;
      var sent = fleet.outbox().send(TRUCK, Value.of(body), DAY).toCompletableFuture();
      fleet.await(sent::isDone);
      if (sent.isCompletedExceptionally()) {
        assertEquals(reason, fleet.refusal(sent));
        return accepted;
      }
      accepted.add(body);
    }
    throw new AssertionError("nothing was refused");
  }

  @ParameterizedTest
  @CsvSource({"1000000, 50", "50500, 1000"})
  void aFullOutboxRefusesAndLeavesRoomForOtherReceivers(long maxBytes, int maxMessages) {
    start(maxBytes, maxMessages);
    List<String> accepted = sendUntil(Reason.FULL);
    assertEquals(45, accepted.size());
    assertTrue(fleet.hasProblem("outbox-full"));
    fleet.result(fleet.outbox().send("other@hill", Value.of(LONG), Duration.ofSeconds(1)));
    fleet.listen(TRUCK);
    assertEquals(accepted, fleet.drain());
  }

  @ParameterizedTest
  @CsvSource({"32, 4096", "512, 21504"})
  void receiversAreLimitedOnlyWhileMessagesWaitForThem(long bufferMebibytes, int receivers) {
    fleet.swarm.configure(
        BASE, node -> node.dataDirectory(Path.of("data")).bufferMemory(bufferMebibytes << 20));
    start(1 << 20, 30_000);
    String first = fleet.send("go");
    for (int i = 1; i < receivers; i++) {
      var unused = fleet.outbox().send("unit" + i + "@road", GO, DAY);
    }
    assertEquals(Reason.FULL, fleet.refusal(fleet.outbox().send("late@road", GO, DAY)));
    fleet.result(fleet.outbox().cancel(first));
    fleet.result(fleet.outbox().send("late@road", GO, DAY));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOutboxThatHasFilledItsDiskStillDelivers(boolean restarts) {
    start(1 << 20, 1_000);
    folder.resize(100_000);
    List<String> accepted = sendUntil(Reason.DISK);
    if (restarts) {
      fleet.swarm.kill(BASE);
      fleet.swarm.start(BASE);
    }
    fleet.listen(TRUCK);
    assertEquals(accepted, fleet.drain());
    fleet.send("there is room again");
  }

  @Test
  void aDiskThatTakesNothingIsAProblemUntilItWorks() {
    start(1 << 20, 100);
    String canceled = fleet.send("canceled");
    fleet.send("kept");
    folder.setReadOnly(true);
    assertEquals(Reason.DISK, fleet.refusal(fleet.outbox().send(TRUCK, GO, DAY)));
    assertEquals(Reason.DISK, fleet.refusal(fleet.outbox().cancel(canceled)));
    fleet.listen(TRUCK);
    fleet.pass(20);
    assertTrue(fleet.hasProblem("outbox-disk"));
    folder.setReadOnly(false);
    assertEquals(List.of("kept"), fleet.drain());
    assertFalse(fleet.hasProblem("outbox-disk"));
  }

  @Test
  void fewOldMessagesDoNotKeepTheSpaceOrOutcomesOfManyOthers() {
    start(1 << 20, 100);
    List<String> kept = new ArrayList<>();
    List<String> ended = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      kept.add("order " + i);
      fleet.send(kept.get(i));
      ended.add(fleet.send(LONG.repeat(8)));
      fleet.result(fleet.outbox().cancel(ended.get(i)));
    }
    long bytes = folder.files().values().stream().mapToLong(file -> file.length).sum();
    assertTrue(bytes < 80_000, bytes + " bytes");
    fleet.restartBase();
    assertEquals(
        ended.subList(20, 40),
        ended.stream().filter(id -> fleet.outbox().outcome(id).isPresent()).toList());
    fleet.listen(TRUCK);
    assertEquals(kept, fleet.drain());
  }

  @Test
  void aDamagedBodyEndsOnlyItsOwnMessage() {
    start(1 << 20, 100);
    fleet.send("one");
    String id = fleet.send(LONG);
    fleet.send("three");
    restartWithDamageIn("bodies-1");
    assertEquals(List.of("one", "three"), fleet.drain());
    fleet.assertOutcome(id, State.DAMAGED, false);
    assertTrue(fleet.hasProblem("outbox-damaged"));
  }

  @Test
  void anUnreadableBodyEndsOnlyItsOwnMessage() {
    start(1 << 20, 100);
    String id = fleet.send("one");
    fleet.send("two");
    folder.failReads(position -> position == 0);
    fleet.listen(TRUCK);
    assertEquals(List.of("two"), fleet.drain());
    fleet.assertOutcome(id, State.DAMAGED, false);
  }

  @Test
  void aMinuteOfReadErrorsDamagesNothing() {
    start(1 << 20, 100);
    folder.failReads(position -> true);
    fleet.listen(TRUCK);
    for (int i = 0; i < 60; i++) {
      fleet.send("go");
      fleet.pass(1);
    }
    folder.failReads(position -> false);
    assertEquals(60, fleet.drain().size());
  }

  @Test
  void aLackOfMemoryOnlyDelaysMessages() {
    start(1 << 20, 100);
    fleet.send("one");
    folder.failReads(position -> {
      throw new OutOfMemoryError("planted");
    });
    fleet.listen(TRUCK);
    fleet.await(() -> fleet.hasProblem("outbox-disk"));
    folder.failReads(position -> false);
    assertEquals(List.of("one"), fleet.drain());
  }

  @Test
  void aRefusedMessageDoesNotHideThatTheClockWasSet() {
    start(1 << 20, 10);
    List<String> accepted = sendUntil(Reason.FULL);
    fleet.swarm.stepClock(BASE, DAY.multipliedBy(2));
    sendUntil(Reason.FULL);
    fleet.pass(5);
    fleet.restartBase();
    fleet.listen(TRUCK);
    assertEquals(accepted, fleet.drain());
  }

  @Test
  void aClockThatIsSetBackAfterAStopExpiresNothing() {
    fleet.swarm.add("relay@hill");
    fleet.swarm.start(BASE, TRUCK, "relay@hill");
    fleet.pass(10);
    fleet.swarm.stepClock(BASE, DAY.multipliedBy(16));
    fleet.pass(10);
    var unused = fleet.outbox().send(BASE, GO, DAY.multipliedBy(2));
    fleet.pass(1);
    fleet.swarm.nodes().forEach(fleet.swarm::cutPower);
    fleet.world.skip(DAY);
    fleet.swarm.start(BASE);
    fleet.swarm.stepClock(BASE, DAY.multipliedBy(-11));
    fleet.pass(5);
    fleet.listen(BASE);
    assertEquals(List.of("go"), fleet.drain());
  }

  @Test
  void aDamagedJournalIsReportedAndItsBodiesAreKept() {
    start(1 << 20, 100);
    for (int i = 0; i < 5; i++) {
      fleet.send(LONG.repeat(5));
    }
    restartWithDamageIn("log-1");
    assertEquals(4, fleet.drain().size());
    assertTrue(fleet.handled.get(0).redelivered());
    assertFalse(fleet.handled.get(3).redelivered());
    fleet.restartBase();
    fleet.pass(180);
    assertTrue(fleet.hasProblem("outbox-damaged"));
    assertTrue(folder.list().contains("bodies-3.damaged"), folder.list().toString());
  }

  private void restartWithDamageIn(String name) {
    fleet.swarm.kill(BASE);
    Map<String, byte[]> files = folder.files();
    byte[] file = Objects.requireNonNull(files.get(name));
    Arrays.fill(file, file.length / 2, file.length / 2 + 8, (byte) 0x55);
    folder.restore(files);
    fleet.swarm.start(BASE);
    fleet.listen(TRUCK);
  }

  @Test
  void aRestoredDirectoryRepeatsNeitherAnOrderNorAnId() {
    start(1 << 20, 100);
    String first = fleet.send("one");
    fleet.world.disks().save(BASE);
    String second = fleet.send("two");
    fleet.listen(TRUCK);
    fleet.drain();
    fleet.swarm.kill(BASE);
    fleet.world.startFromSavedDisk(BASE);

    assertNotEquals(second, fleet.send("three"));
    assertEquals(List.of("one", "two", "three"), fleet.drain());
    fleet.assertOutcome(first, State.DELIVERED, true);
  }
}
