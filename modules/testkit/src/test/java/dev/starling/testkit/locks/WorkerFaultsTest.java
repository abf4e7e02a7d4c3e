package dev.starling.testkit.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holders hand their work to other threads, without {@code guardedBy}, and meet random faults. No
 * write of theirs undoes a later holder, and no write of a bystander fails.
 */
@Tag("full")
class WorkerFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 0);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 300 : 24);
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final Duration WAIT = ofSeconds(90);

  @Test
  void noWorkerUndoesALaterHolder() throws InterruptedException {
    int overtaken = 0;
    try (var worker = Executors.newSingleThreadExecutor();
        var bystander = Executors.newSingleThreadExecutor()) {
      for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
        History history = new History(seed, worker, bystander);
        for (int round = 0; round < 3; round++) {
          overtaken += history.runRound() ? 1 : 0;
        }
      }
    }
    assertTrue(overtaken >= SEEDS, "holders that were overtaken: " + overtaken);
  }

  private static final class History {
    private final String replay;
    private final SplittableRandom random;
    private final VirtualSwarm swarm;
    private final ExecutorService worker;
    private final ExecutorService bystander;

    History(long seed, ExecutorService worker, ExecutorService bystander) {
      this.replay = "-Dstarling.firstSeed=" + seed;
      this.random = new SplittableRandom(seed);
      this.swarm = new VirtualSwarm(seed, true, Quorum.majorityOf(3));
      this.worker = worker;
      this.bystander = bystander;
      for (String node : NODES) {
        swarm.add(node);
        swarm.configure(node, it -> it.dataDirectory(Path.of("data")));
        swarm.start(node);
      }
      swarm.advance(ofSeconds(15));
    }

    private SharedMap<String, Integer> map(String node) {
      return swarm.node(node).map("m", String.class, Integer.class);
    }

    private static <T> T on(ExecutorService thread, Supplier<T> work) {
      return CompletableFuture.supplyAsync(work, thread).join();
    }

    private <T> T await(CompletionStage<T> stage) {
      CompletableFuture<T> future = stage.toCompletableFuture();
      assertTrue(swarm.advanceUntil(future::isDone, WAIT.multipliedBy(2)), replay);
      return future.join();
    }

    /** Returns whether a later holder has written before the worker. */
    boolean runRound() throws InterruptedException {
      int index = random.nextInt(NODES.size());
      String node = NODES.get(index);
      String next = NODES.get((index + 1) % NODES.size());
      NamedLock lock = swarm.node(node).lock("n");
      boolean isAsync = random.nextInt(3) == 0;
      NamedLock asked = random.nextInt(3) == 0 ? lock.atMost(ofSeconds(8)) : lock;
      Lease lease = isAsync ? await(asked.acquireAsync(WAIT)) : asked.acquire(WAIT);
      Supplier<Integer> read = () -> map(node).get("n").orElse(0);
      int value = isAsync || random.nextBoolean() ? on(worker, read) : read.get();

      int fault = random.nextInt(4);
      if (fault != 0) {
        NODES.stream().filter(it -> !it.equals(node)).forEach(other -> swarm.cut(node, other));
      }
      if (fault <= 1) {
        swarm.stop(node);
      }
      swarm.advance(ofMillis(random.nextInt(5_000)));
      boolean isOvertaken = random.nextInt(4) != 0;
      int expected = isOvertaken ? addAsNextHolder(next) : value + 1;
      swarm.advance(ofMillis(random.nextInt(isOvertaken ? 15_000 : 1_000)));
      if (random.nextBoolean()) {
        swarm.healAll();
      }
      if (fault <= 1) {
        swarm.resume(node);
      }
      swarm.advance(ofMillis(random.nextBoolean() ? 0 : random.nextInt(10_000)));

      await(on(worker, () -> map(node).put("n", value + 1)).exceptionally(_ -> null));
      await(on(bystander, () -> map(node).put("own", map(node).get("own").orElse(0) + 1)));
      await(on(bystander, () -> map(node).put("common", value)));
      finish(node, lease);
      for (String each : NODES) {
        assertEquals(expected, map(each).get("n").orElse(0), replay);
      }
      return isOvertaken;
    }

    private int addAsNextHolder(String node) throws InterruptedException {
      try (var _ = swarm.node(node).lock("n").acquire(WAIT)) {
        int sum = map(node).get("n").orElse(0) + 20;
        await(map(node).withAck(Ack.MAJORITY).put("n", sum));
        await(map(node).put("common", sum));
        return sum;
      }
    }

    private void finish(String node, Lease lease) {
      if (random.nextInt(3) == 0) {
        swarm.cutPower(node);
        swarm.start(node);
      } else {
        try {
          lease.close();
        } catch (LockException told) {
          // The write may still count, and does unless a later holder has written.
        }
      }
      swarm.healAll();
      swarm.advance(ofSeconds(45));
    }
  }
}
