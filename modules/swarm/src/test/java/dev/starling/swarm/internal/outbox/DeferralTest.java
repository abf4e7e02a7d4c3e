package dev.starling.swarm.internal.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.journal.DirectoryStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The worker of these tests hangs. */
class DeferralTest implements OutboxDisk.Worker {
  private static final LetterId ID = new LetterId(1, 1);

  private final Queue<Runnable> timers = new ArrayDeque<>();
  private int waits;

  @Override
  public void runAfter(Duration delay, Runnable task) {
    if (!delay.isZero()) {
      timers.add(task);
    }
  }

  private void beginStream(Deferral deferral) {
    while (!timers.isEmpty()) {
      timers.remove().run();
    }
    for (int i = 0; i < 10; i++) {
      assertFalse(deferral.defersOutcome(ID));
    }
    timers.remove().run();
  }

  @Override
  public void runForReader(Runnable task, CountDownLatch done) {
    waits++;
  }

  @Test
  void fewOutcomesWaitAndAReaderAwaitsTheRoundThatHasThem() {
    Deferral deferral = new Deferral(this, () -> {});
    for (int round = 0; round < 2; round++) {
      beginStream(deferral);
      deferral.beginRound();
      for (int i = 0; i < 64; i++) {
        assertTrue(deferral.defersOutcome(ID));
      }
      assertFalse(deferral.defersOutcome(ID));
      assertSame(deferral.beginRound(), deferral.watch());
    }
  }

  @Test
  void aDiskThatHangsDelaysOnlyOneRead(@TempDir Path folder) {
    OutboxDisk disk =
        new OutboxDisk(DirectoryStorage.at(folder), () -> 0, OutboxLimits.forHeap(1 << 30), this);
    for (int i = 1; i < 10; i++) {
      disk.end(new LetterId(1, i), State.DELIVERED, true);
      timers.remove().run();
      if (i > 4) {
        disk.catchUp();
      }
    }
    assertEquals(1, waits);
  }

  @Test
  void figuresCountADeferredDeliveryOnceWithoutWaiting(@TempDir Path folder) {
    OutboxDisk disk =
        new OutboxDisk(DirectoryStorage.at(folder), () -> 0, OutboxLimits.forHeap(1 << 30), this);
    Index index = disk.index();
    for (int i = 1; i < 10; i++) {
      LetterId id = new LetterId(1, i);
      index.apply(
          new Change.Row(
              new Letter(id, "t@fleet", 10, 0, 1, 1),
              State.PENDING,
              true,
              new Change.Place(1, 0, 10, 0, null),
              null));
      disk.end(id, State.DELIVERED, true);
      timers.remove().run();
      if (i > 3) {
        assertEquals(i, index.deliveries(disk.hurry()));
        assertEquals(0, index.gauges(disk.hurry()).get("outbox_messages"));
        assertEquals(0, index.gauges(disk.hurry()).get("outbox_bytes"));
        assertEquals(Map.of(), index.pendingByReceiver(disk.hurry()));
      }
      index.apply(new Change.Status(id, State.DELIVERED, true));
      assertEquals(i, index.deliveries(disk.hurry()));
    }
    assertEquals(0, waits);
  }
}
