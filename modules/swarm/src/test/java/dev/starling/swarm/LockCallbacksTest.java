package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callbacks may wait for the stages of locks and shards, even if they occupy all threads. */
@Tag("full")
class LockCallbacksTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int THREADS = 64;

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  @Test
  void stagesCompleteWhileAllThreadsForCallbacksAreOccupied() throws Exception {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    try (Swarm swarm =
        Swarm.builder()
            .quorum(Quorum.ONE)
            .name("callbacks@127.0.0.1")
            .cookie("x")
            .epmd(EpmdMode.NONE)
            .start()) {
      Lease lease = swarm.lock("job").acquire(PATIENCE);
      CountDownLatch running = new CountDownLatch(THREADS);
      CompletableFuture<Lease> gate = swarm.lock("job").acquireAsync(PATIENCE);
      for (int i = 0; i < THREADS; i++) {
        var unused =
            gate.thenRun(() -> {
              running.countDown();
              end.join();
            });
      }
      try {
        lease.close();
        running.await();
        assertEquals(Optional.empty(), await(swarm.shards("devices", 8).ownerOf("key")));
        swarm.lock("job").acquireAsync(PATIENCE).cancel(false);
        gate.join().closeAsync().toCompletableFuture().get(30, TimeUnit.SECONDS);
        assertEquals(List.of(), await(swarm.locks()));
      } finally {
        end.complete(true);
      }
    }
  }
}
