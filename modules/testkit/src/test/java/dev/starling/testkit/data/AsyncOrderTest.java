package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.swarm.AsyncMap;
import dev.starling.testkit.support.ThreeVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The asynchronous calls of one key on one node count in the order in which they were made. */
class AsyncOrderTest extends ThreeVoters {
  private static final int LAST = 40;

  @Test
  void callsOfAllKindsSeeTheOneBefore() {
    swarm.link("b").roundTrip(ofMillis(50));
    map("a").putIfAbsent("n", 0); // The first call decides with a copy that lacks this.
    AsyncMap<String, Integer> map = map("b").async();
    List<CompletionStage<?>> calls =
        List.of(
            map.take("n"),
            map.putIfAbsent("n", 1),
            map.update("n", old -> old.orElseThrow() + 1),
            map.replace("n", 2, 3),
            map.getLatest("n"),
            map.remove("n", 3),
            map.getLatest("n"));
    assertEquals(
        List.of(Optional.of(0), Optional.empty(), 2, true, Optional.of(3), true, Optional.empty()),
        calls.stream().map(this::await).toList());
  }

  @Test
  void callsThatLoseTheirTurnDecideAgainInTheirOrder() {
    AsyncMap<String, Integer> map = map("b").async();
    map("b").putIfAbsent("n", 0);
    List<CompletionStage<Optional<Integer>>> claims = new ArrayList<>();
    CompletionStage<Integer> first = cutOffWithin(map);
    IntStream.rangeClosed(1, LAST).forEach(i -> claims.add(map.putIfAbsent("n", i)));
    changeKeyBehindB(() -> map("c").take("n"));

    assertThrows(CompletionException.class, () -> await(first));
    assertEquals(Optional.empty(), await(claims.getFirst()));
    assertEquals(Optional.of(1), await(claims.getLast()));
  }

  @Test
  void aCallThatALaterOneHasOvertakenFailsInsteadOfCountingAfterIt() {
    AsyncMap<String, Integer> map = map("b").async();
    map("b").putIfAbsent("n", 0);
    var _ = cutOffWithin(map);
    CompletionStage<Optional<Integer>> take = map.take("n");
    CompletionStage<Optional<Integer>> claim = map.putIfAbsent("n", 1);
    changeKeyBehindB(() -> map("c").take("n"));

    assertEquals(Optional.empty(), await(claim));
    Throwable why = assertThrows(CompletionException.class, () -> await(take)).getCause();
    assertEquals(
        LockException.Reason.UNAVAILABLE, assertInstanceOf(LockException.class, why).reason());
    assertEquals(Optional.of(1), map("c").getLatest("n"));
  }

  /** Cuts b off when its turn begins, which the calls that follow share. */
  private CompletionStage<Integer> cutOffWithin(AsyncMap<String, Integer> map) {
    var _ = map.getLatest("n"); // The others wait behind it, and so get one turn.
    return map.update(
        "n",
        old -> {
          isolate("b");
          return -1;
        });
  }

  private void changeKeyBehindB(Runnable change) {
    swarm.advance(ofSeconds(4));
    change.run();
    swarm.healAll();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  @Tag("slow")
  void theOrderHoldsThroughFaultsAndBesideOtherNodes(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(1 + random.nextInt(20))));
    Map<String, List<CompletableFuture<Integer>>> calls = new TreeMap<>();
    for (int round = 0; round < 60; round++) {
      for (String node : swarm.nodes()) {
        for (int i = random.nextInt(4); i > 0; i--) {
          calls.computeIfAbsent(node, any -> new ArrayList<>()).add(call(node, random));
        }
      }
      swarm.advance(ofMillis(random.nextInt(30)));
      if (round % 15 == 7) {
        isolate(List.of("a", "b", "c").get(random.nextInt(3)));
      } else if (round % 15 == 11) {
        swarm.advance(ofSeconds(random.nextInt(9)));
        swarm.healAll();
      }
    }
    swarm.advance(ofSeconds(90));
    List<Integer> all = new ArrayList<>();
    calls.forEach((node, own) -> {
      List<Integer> seen =
          own.stream().filter(it -> !it.isCompletedExceptionally()).map(this::await).toList();
      assertEquals(seen.stream().sorted().toList(), seen, node);
      all.addAll(seen);
    });
    assertTrue(all.size() > calls.values().stream().mapToInt(List::size).sum() / 2);
  }

  /**
   * The number only grows, so a call that is out of order sees a lower one than its predecessor.
   */
  private CompletableFuture<Integer> call(String node, SplittableRandom random) {
    AsyncMap<String, Integer> map = map(node).async();
    CompletionStage<Integer> call =
        random.nextInt(3) == 0
            ? map.update("n", old -> old.orElse(0) + 1)
            : map.getLatest("n").thenApply(value -> value.orElse(0));
    return call.toCompletableFuture();
  }
}
