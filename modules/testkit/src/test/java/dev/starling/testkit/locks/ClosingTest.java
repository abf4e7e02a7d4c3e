package dev.starling.testkit.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the end of a lease waits for, and what it tells its holder. */
class ClosingTest extends ThreeVoters {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstCloseTellsOfWritesThatMayBeLost(boolean async) throws InterruptedException {
    Lease lease = lock("c").acquire(WAIT);
    isolate("c");
    write(map("c"), 1);
    if (async) {
      var failure = assertThrows(CompletionException.class, () -> await(lease.closeAsync()));
      assertInstanceOf(LockException.class, failure.getCause());
    } else {
      assertThrows(LockException.class, lease::close);
    }
    lease.close();
    await(lease.closeAsync());
    assertFalse(await(lease.handedOver()));
  }

  @Test
  void aLostLeaseWithoutWritesClosesQuietly() throws InterruptedException {
    Lease lease = lock("c").acquire(WAIT);
    read("c");
    isolate("c");
    swarm.advance(ofSeconds(20));
    assertFalse(lease.isCurrent());
    lease.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"asLock", "lease", "guardedBy", "transaction"})
  void theNextHolderSeesACallThatWasMadeJustBeforeTheRelease(String form) throws Exception {
    swarm.link("a", "c").roundTrip(ofMillis(40));
    for (int round = 1; round <= 5; round++) {
      Lock lock = lock("c").asLock();
      Lease lease =
          switch (form) {
            case "lease" -> lock("c").acquire(WAIT);
            case "guardedBy" -> await(lock("c").acquireAsync(WAIT));
            default -> {
              lock.lock();
              yield lock("c").leaseOfThread().orElseThrow();
            }
          };
      var counts = form.equals("guardedBy") ? map("c").guardedBy(lease) : map("c");
      CompletionStage<?> call =
          form.equals("transaction")
              ? swarm
                  .node("c")
                  .transactAsync(tx -> {
                    tx.put(counts, "n", tx.get(counts, "n").orElse(0) + 1);
                    return true;
                  })
              : counts.async().update("n", old -> old.orElse(0) + 1);
      if (form.equals("lease") || form.equals("guardedBy")) {
        lease.close();
      } else {
        lock.unlock();
      }
      try (var _ = lock("b").acquire(WAIT)) {
        assertEquals(round, read("b"));
      }
      await(call);
    }
  }

  @Test
  void aReleaseWaitsForNoOtherCall() {
    Lease lease = await(lock("c").acquireAsync(WAIT));
    swarm.link("a", "c").roundTrip(ofMillis(400));
    var unrelated = map("c").async().update("n", _ -> 1).toCompletableFuture();
    lease.close();
    assertFalse(unrelated.isDone());
  }

  @Test
  void aFunctionThatUnlocksDoesNotWaitForItselfAndDoesNotCount() {
    Lock lock = lock("c").asLock();
    lock.lock();
    Duration began = swarm.elapsed();
    Function<Optional<Integer>, Integer> unlocking =
        _ -> {
          lock.unlock();
          return 1;
        };
    assertThrows(OverlayException.class, () -> map("c").update("n", unlocking));
    assertTrue(swarm.elapsed().minus(began).compareTo(ofSeconds(1)) < 0);
  }

  private void countUntilRefused(String key, int[] confirmed, List<Throwable> failures) {
    var _ =
        map("c")
            .async()
            .update(key, old -> old.orElse(0) + 1)
            .whenComplete((_, failure) -> {
              if (failure == null) {
                confirmed[0]++;
                countUntilRefused(key, confirmed, failures);
              } else {
                failures.add(failure);
              }
            });
  }

  @Test
  void aNodeThatLeavesFinishesOrRefusesEachCall() {
    swarm.link("a", "c").roundTrip(ofMillis(20));
    int[] confirmed = {0};
    List<Throwable> failures = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      countUntilRefused("k" + i, confirmed, failures);
      swarm.advance(ofMillis(7));
    }
    swarm.advance(ofSeconds(1));
    swarm.leave("c");
    swarm.advance(ofSeconds(5));
    assertEquals(5, failures.size());
    failures.forEach(failure -> assertInstanceOf(LockException.class, failure));
    assertEquals(confirmed[0], map("b").asMap().values().stream().mapToInt(n -> n).sum());
  }

  private void runAndCleanUp(String node, TaskTerm term) throws InterruptedException {
    Map<String, Integer> running = map(node).asMap();
    running.putAll(Map.of(node, 1, node + "2", 2));
    try {
      while (term.isCurrent()) {
        term.sleep(ofSeconds(1));
      }
    } finally {
      running.remove(node);
      running.remove(node + "2", 2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"leave", "promote", "shard"})
  void aTaskCleansUpThroughAsMapAtACleanHandover(String how) {
    if (how.equals("shard")) {
      swarm.node("a").shards("s", 1).whileOwner((_, term) -> runAndCleanUp("a", term));
    } else {
      swarm.node("a").topology().whileCommander(term -> runAndCleanUp("a", term));
    }
    swarm.advance(ofSeconds(10));
    assertEquals(2, map("b").size());
    if (how.equals("promote")) {
      await(swarm.node("a").topology().promote(swarm.node("b").self().name(), Role.COMMANDER));
    } else {
      swarm.leave("a");
    }
    swarm.advance(ofSeconds(20));
    assertEquals(List.of(), List.copyOf(map("b").asMap().keySet()));
  }

  @Test
  void aLostHolderTakesNothingThroughAsMap() {
    map("c").update("n", _ -> 1);
    assertTrue(lock("c").atMost(ofSeconds(2)).asLock().tryLock());
    swarm.advance(ofSeconds(3));
    assertThrows(OverlayException.class, () -> map("c").asMap().remove("n"));
    assertEquals(Optional.of(1), map("b").getLatest("n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"leave", "promote", "shard leave", "shard close"})
  void theEndOfATaskWaitsForTheCallsOfItsTerm(String how) {
    swarm.link("a", "b").roundTrip(ofMillis(40));
    swarm.link("a", "c").roundTrip(ofMillis(40));
    List<Integer> seen = new ArrayList<>();
    List<CompletionStage<?>> calls = new ArrayList<>();
    Consumer<TaskTerm> counting =
        _ -> {
          for (int i = 0; i < 20; i++) {
            calls.add(map("a").async().update("n", old -> old.orElse(0) + 1));
          }
        };
    Subscription first = run("a", how, counting);
    assertTrue(swarm.advanceUntil(() -> calls.size() == 20, WAIT));
    List.of("b", "c").forEach(node -> run(node, how, _ -> seen.add(read(node))));
    if (how.endsWith("leave")) {
      swarm.leave("a");
    } else if (how.endsWith("close")) {
      first.close();
    } else {
      await(swarm.node("a").topology().promote(swarm.node("b").self().name(), Role.COMMANDER));
    }
    assertTrue(swarm.advanceUntil(() -> !seen.isEmpty(), WAIT));
    calls.forEach(this::await);
    assertEquals(20, seen.getFirst());
  }

  private Subscription run(String node, String how, Consumer<TaskTerm> task) {
    return how.startsWith("shard")
        ? swarm.node(node).shards("s", 1).whileOwner((_, term) -> task.accept(term))
        : swarm.node(node).topology().whileCommander(task::accept);
  }

  /** Makes writes that wait for the leader, and for each other. The last one writes 1. */
  private void putInTurns() {
    for (int value = 10; value > 0; value--) {
      var _ = map("c").async().getLatest("n");
      var _ = map("c").put("n", value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lease", "shard"})
  void theNextHolderSeesAWriteThatWaitedForTheLeader(String form) {
    map("c").update("n", _ -> 0);
    swarm.link("a", "c").roundTrip(ofMillis(40));
    List<Integer> seen = new ArrayList<>();
    if (form.equals("lease")) {
      Lease lease = await(lock("c").acquireAsync(WAIT));
      var _ = lock("a").acquireAsync(WAIT).thenRun(() -> seen.add(read("a")));
      putInTurns();
      lease.close();
    } else {
      Subscription first = run("c", form, _ -> read("c"));
      swarm.advance(ofSeconds(10));
      run("a", form, _ -> seen.add(read("a")));
      swarm.advance(ofSeconds(1));
      assertEquals(List.of(), seen);
      putInTurns();
      first.close();
    }
    swarm.advance(ofSeconds(10));
    assertEquals(List.of(1), seen);
  }
}
