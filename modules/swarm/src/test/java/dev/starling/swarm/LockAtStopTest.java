package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.internal.guard.Guard;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A clean stop does not make a finished update look lost. */
@Tag("full")
class LockAtStopTest {
  @Test
  void aThreadFinishesAndUnlocksWhileItsNodeLeaves() throws Exception {
    try (Swarm swarm =
        Swarm.builder()
            .quorum(Quorum.ONE)
            .name("stopping-holder@127.0.0.1")
            .cookie("x")
            .epmd(EpmdMode.NONE)
            .leaveTimeout(Duration.ofMinutes(2))
            .start()) {
      Lock lock = swarm.lock("seat").asLock();
      Thread stop = new Thread(swarm::close);
      Lease lease;
      lock.lock();
      try {
        lease = swarm.lock("seat").leaseOfThread().orElseThrow();
        CompletableFuture<String> notice = new CompletableFuture<>();
        lease.onLost(notice::complete);
        stop.start();
        assertEquals("this node is leaving the swarm", notice.get());
        assertFalse(lease.isCurrent());
        swarm
            .map("seats", String.class, String.class)
            .put("1", "taken")
            .toCompletableFuture()
            .get();
        assertTrue(Guard.hasWrites(lease), "the thread is still guarded");
      } finally {
        lock.unlock();
      }
      assertTrue(lease.handedOver().toCompletableFuture().get());
      stop.join();
    }
  }
}
