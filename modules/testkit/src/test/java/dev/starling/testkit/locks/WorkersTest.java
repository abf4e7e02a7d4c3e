package dev.starling.testkit.locks;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.guard.Client;
import dev.starling.testkit.support.ThreeVoters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lost lease of c guards the work that is still under way on that node, and nothing else. */
@Tag("slow")
class WorkersTest extends ThreeVoters {
  private final ExecutorService worker = Executors.newSingleThreadExecutor();

  @AfterEach
  void endWorker() {
    worker.close();
  }

  private <T> T onWorker(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, worker).join();
  }

  private Lease takeBriefly() {
    return lock("c").atMost(ofSeconds(2)).tryAcquire().orElseThrow();
  }

  private void overrun() {
    swarm.advance(ofSeconds(3));
  }

  /** Returns whether the worker is kept from replacing a later value. */
  private boolean guardsWorker(String key) {
    await(map("b").withAck(Ack.ALL).put(key, 50));
    Throwable failure = await(onWorker(() -> map("c").put(key, 1)).handle((_, why) -> why));
    if (failure != null) {
      assertInstanceOf(OverlayException.class, failure);
    }
    return failure != null;
  }

  @ParameterizedTest
  @ValueSource(strings = {"batch", "slow", "hands over", "worker reads", "async", "asLock"})
  void aHolderThatIsCutOffUndoesNoAddition(String work) throws InterruptedException {
    switch (work) {
      case "async" -> await(lock("c").acquireAsync(WAIT));
      case "asLock" -> lock("c").asLock().lock();
      default -> lock("c").acquire(WAIT);
    }
    switch (work) {
      case "batch" -> {}
      case "worker reads", "async" -> onWorker(() -> read("c"));
      default -> read("c");
    }
    isolate("c");
    add("b", 20);
    swarm.advance(ofSeconds(80));
    switch (work) {
      case "batch", "slow" -> write(map("c"), read("c") + 1);
      default -> await(onWorker(() -> map("c").put("n", 1)));
    }
    heal();
    assertEquals(20, read("a"));
  }

  @Test
  void aWorkerCanWriteBeforeItsNodeHasSeenTheEnd() throws InterruptedException {
    lock("c").acquire(WAIT);
    onWorker(() -> read("c"));
    swarm.stop("c");
    isolate("c");
    add("b", 20);
    swarm.advance(ofSeconds(30));
    var written = onWorker(() -> map("c").put("n", 1));
    swarm.resume("c");
    await(written);
    heal();
    assertEquals(20, read("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"isCurrent", "onLost", "close"})
  void theGuardEndsOnlyAfterTheProgramHasSeenTheLoss(String how) throws InterruptedException {
    Lease lease = lock("c").acquire(WAIT);
    read("c");
    isolate("c");
    swarm.advance(ofSeconds(100));
    heal();
    assertTrue(guardsWorker("n"));
    switch (how) {
      case "isCurrent" -> assertFalse(onWorker(lease::isCurrent));
      case "onLost" -> lease.onLost(_ -> {});
      default -> await(lease.closeAsync().exceptionally(_ -> null));
    }
    swarm.advance(ofSeconds(55));
    assertEquals(!how.equals("close"), guardsWorker("n"));
    swarm.advance(ofSeconds(5));
    assertFalse(guardsWorker("n"));
  }

  @Test
  void onlyAReadWithinTheLeaseCountsUntilTheNextReadOrWrite() {
    lock("c").tryAcquire().orElseThrow().close();
    onWorker(() -> map("c").get("before"));
    takeBriefly();
    for (String key : new String[] {"stale", "reread", "written"}) {
      onWorker(() -> map("c").get(key));
    }
    await(onWorker(() -> map("c").put("written", 1)));
    overrun();
    onWorker(() -> map("c").get("reread"));
    assertTrue(guardsWorker("stale"));
    assertTrue(guardsWorker("stale"), "a late write uses no read up");
    for (String key : new String[] {"before", "reread", "written", "blind"}) {
      assertFalse(guardsWorker(key), key);
    }
  }

  @Test
  void aListingCountsOnlyForItsOwnThread() {
    Lease lease = takeBriefly();
    assertEquals(0, map("c").size());
    overrun();
    assertFalse(guardsWorker("n"));
    lease.close();

    takeBriefly();
    onWorker(() -> map("c").entries("a"));
    await(onWorker(() -> map("c").put("a-written", 1)));
    overrun();
    onWorker(() -> map("c").get("a-reread"));
    assertTrue(guardsWorker("a-listed"));
    assertFalse(guardsWorker("a-written") || guardsWorker("a-reread") || guardsWorker("b"));
  }

  @Test
  void whatTheHolderUsesAfterItsLossCountsOnlyForItself() throws InterruptedException {
    lock("c").acquire(WAIT);
    isolate("c");
    swarm.advance(ofSeconds(20));
    heal();
    read("c");
    assertFalse(guardsWorker("n"));
  }

  @Test
  void atomicCallsAndWritesUnderOtherLeasesAreExempt() {
    takeBriefly();
    read("c");
    overrun();
    assertTrue(guardsWorker("n"));
    assertEquals(51, await(onWorker(() -> map("c").async().update("n", n -> n.orElse(0) + 1))));
    Lease other = await(swarm.node("c").lock("other").acquireAsync(WAIT));
    await(onWorker(() -> map("c").guardedBy(other).put("n", 52)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theHolderReplacesNothingThatAnotherThreadHasWrittenSinceTheLoss(boolean removes) {
    takeBriefly();
    write(map("c"), 1);
    overrun();
    await(onWorker(() -> map("c").put("n", 19)));
    await(onWorker(() -> map("c").put("n", 20)));
    if (removes) {
      await(onWorker(() -> map("c").remove("n")));
    }
    assertThrows(CompletionException.class, () -> write(map("c"), 2));
    assertEquals(removes ? 0 : 20, read("c"));
  }

  @Test
  void onlyTheProcessesOfItsOwnNodeWorkForABeamProcess() {
    var holder = new Client("beam", 1).scope();
    await(holder.call(() -> lock("c").atMost(ofSeconds(2)).acquireAsync(WAIT)));
    holder.call(() -> read("c"));
    overrun();
    assertFalse(guardsWorker("n"));
    for (Client other : List.of(new Client("beam", 2), new Client("far", 1), Client.ANONYMOUS)) {
      var written = other.scope().call(() -> map("c").put("n", 1));
      boolean isRefused = await(written.handle((_, failure) -> failure != null));
      assertEquals(other.node().equals("beam"), isRefused, other.toString());
    }
  }

  @Test
  void aWorkerKeepsItsLastReadsAlsoBesideManyThreadsThatEnd() throws InterruptedException {
    takeBriefly();
    onWorker(() -> {
      for (int i = 0; i <= 1_024; i++) {
        var _ = map("c").get("k" + i);
      }
      return true;
    });
    for (int i = 0; i < 600; i++) {
      Thread.ofVirtual().start(() -> read("c")).join();
    }
    overrun();
    assertTrue(guardsWorker("k1") && guardsWorker("k1024"));
    assertFalse(guardsWorker("k0"));
  }
}
