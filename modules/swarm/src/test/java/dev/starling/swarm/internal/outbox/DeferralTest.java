package dev.starling.swarm.internal.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.LetterId;
import dev.starling.journal.DirectoryStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The worker of these tests hangs. */
class DeferralTest implements OutboxDisk.Worker {
  private int waits;

  @Override
  public void runAfter(Duration delay, Runnable task) {}

  @Override
  public void runForReader(Runnable task, CountDownLatch done) {
    waits++;
  }

  @Test
  void fewOutcomesWaitAndAReaderAwaitsTheRoundThatHasThem() {
    Deferral deferral = new Deferral(this, () -> {});
    for (int round = 0; round < 2; round++) {
      assertFalse(deferral.defersOutcome());
      deferral.beginRound();
      for (int i = 0; i < 64; i++) {
        assertTrue(deferral.defersOutcome());
      }
      assertFalse(deferral.defersOutcome());
      assertSame(deferral.beginRound(), deferral.watch());
    }
  }

  @Test
  void aDiskThatHangsDelaysOnlyOneRead(@TempDir Path folder) {
    OutboxDisk disk =
        new OutboxDisk(DirectoryStorage.at(folder), () -> 0, OutboxLimits.forHeap(1 << 30), this);
    for (int i = 1; i < 10; i++) {
      disk.end(new LetterId(1, i), State.DELIVERED, true);
      if (i > 2) {
        disk.catchUp();
      }
    }
    assertEquals(1, waits);
  }
}
