package dev.starling.testkit.outbox;

import static dev.starling.core.api.OutboxException.Reason.DISK;
import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.disk.VirtualDisk;
import dev.starling.testkit.support.OutboxFleet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An outbox on a disk that is far smaller than its usual limit. */
@Tag("slow")
class OutboxSpaceTest {
  private static final int DISK_BYTES = 4 << 20;

  private final OutboxFleet fleet = new OutboxFleet();
  private final VirtualDisk folder = fleet.world.disks().outboxFolder(BASE);

  private void start() {
    folder.resize(DISK_BYTES);
    fleet.swarm.start(BASE);
  }

  /** Returns how many of the messages were accepted. */
  private long offer(int count, int bytes) {
    Value body = Value.of("x".repeat(bytes));
    long accepted = 0;
    for (int done = 0; done < count; done += 50) {
      List<CompletableFuture<String>> sent = new ArrayList<>();
      while (sent.size() < 50) {
        sent.add(fleet.outbox().send(TRUCK, body, DAY).toCompletableFuture());
      }
      fleet.await(() -> sent.stream().allMatch(CompletableFuture::isDone));
      accepted += sent.stream().filter(each -> !each.isCompletedExceptionally()).count();
    }
    return accepted;
  }

  @ParameterizedTest
  @CsvSource({"4000, 10", "500, 10000"})
  void oneReceiverLeavesRoomForOtherDataAndOtherReceivers(int count, int bytes) {
    start();
    long accepted = offer(count, bytes);
    assertTrue(accepted > count / 4 && accepted < count, accepted + " accepted");
    assertTrue(folder.usableBytes() > DISK_BYTES * 0.45, folder.usableBytes() + " free");
    assertTrue(fleet.hasProblem("outbox-full"));
    fleet.result(fleet.outbox().send("other@hill", Value.of("go"), Duration.ofSeconds(1)));

    folder.resize(DISK_BYTES - folder.usableBytes());
    fleet.restartBase();
    fleet.listen(TRUCK);
    assertEquals(accepted, fleet.drain().size());
  }

  @ParameterizedTest
  @CsvSource({"500, 10, false", "500, 10, true", "50, 10000, false"})
  @Tag("full")
  void deliveredMessagesDoNotFillTheDisk(int count, int bytes, boolean losesPower) {
    start();
    fleet.listen(TRUCK);
    for (int round = 0; round < 25; round++) {
      assertEquals(count, offer(count, bytes));
      fleet.drain();
      assertTrue(folder.usableBytes() > DISK_BYTES / 2, folder.usableBytes() + " free");
      if (losesPower) {
        fleet.restartBase();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void startsOnANearlyFullDiskKeepTheOutcomes(boolean ofEarlierRelease) throws IOException {
    fleet.swarm.start(BASE);
    fleet.listen(TRUCK);
    offer(50, 10);
    String id = fleet.send("early");
    offer(2_000, 10);
    fleet.drain();
    for (String name : folder.list()) {
      if (ofEarlierRelease && name.startsWith("outcomes-")) {
        folder.delete(name);
        folder.syncDirectory();
      }
    }
    folder.resize(Long.MAX_VALUE - folder.usableBytes() + 500_000);
    for (int start = 0; start < 3; start++) {
      fleet.restartBase();
      fleet.send("late");
      fleet.drain();
      assertTrue(fleet.outbox().outcome(id).isPresent());
    }
  }

  @Test
  void theLowerOfSettingAndDiskWins() {
    fleet.swarm.configure(BASE, node -> node.outboxLimit(100_000));
    start();
    assertEquals(9, offer(50, 10_000));

    fleet.swarm.configure(BASE, node -> node.outboxLimit(1 << 30));
    fleet.restartBase();
    assertTrue(offer(400, 10_000) > 100);
    assertTrue(folder.usableBytes() > DISK_BYTES * 0.45, folder.usableBytes() + " free");
  }

  @Test
  void aLowerSettingKeepsWhatWasAccepted() {
    fleet.swarm.configure(BASE, node -> node.outboxLimit(1_010_000));
    start();
    assertEquals(90, offer(400, 10_000));

    fleet.swarm.kill(BASE);
    fleet.swarm.configure(BASE, node -> node.outboxLimit(1_000));
    fleet.swarm.start(BASE);
    assertEquals(0, offer(50, 10));
    fleet.listen(TRUCK);
    assertEquals(90, fleet.drain().size());
    assertThrows(IllegalArgumentException.class, () -> Swarm.builder().outboxLimit(0));
  }

  @ParameterizedTest
  @ValueSource(ints = {250, 350})
  @Tag("full")
  void aBacklogBeyondTheLimitLeavesRoomForAReceiverWithoutOne(int count) {
    fleet.swarm.start(BASE);
    for (int i = 0; i < count; i++) {
      fleet.result(fleet.outbox().send("parked@hill", Value.of("x".repeat(10_000)), DAY));
    }
    folder.resize(Long.MAX_VALUE - folder.usableBytes() + DISK_BYTES - count * 10_000L);
    fleet.listen(TRUCK);
    for (int round = 0; round < 2; round++) {
      fleet.restartBase();
      fleet.handled.clear();
      long accepted = offer(50, 100);
      assertTrue(accepted >= 40, accepted + " accepted");
      fleet.await(() -> fleet.outbox().pending(1_000).size() == count);
      assertEquals(accepted, fleet.handled.size());
      assertEquals(0, offer(50, 40_000));
      assertEquals(DISK, fleet.refusal(fleet.outbox().send("parked@hill", Value.of("go"), DAY)));
    }
  }
}
