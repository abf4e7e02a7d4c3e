package dev.starling.testkit.data;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Up to its limits a transaction works, and beyond them it writes nothing. */
class TransactionLimitsTest extends ThreeVoters {
  private SharedMap<String, String> texts(String node) {
    return swarm.node(node).map("t".repeat(64), String.class, String.class);
  }

  private static String key(int number) {
    return (number + "/" + "k".repeat(188)).substring(0, 188);
  }

  private void putAll(SharedMap<String, String> map, int keys, int bytes) {
    swarm
        .node("b")
        .transact(tx -> {
          IntStream.range(0, keys).forEach(i -> tx.put(map, key(i), "v".repeat(bytes)));
          return 0;
        });
  }

  private void assertTooLarge(String cause, Runnable call) {
    OverlayException refused = assertThrows(OverlayException.class, call::run);
    assertEquals(OverlayException.Reason.TOO_LARGE, refused.reason());
    assertTrue(refused.getMessage().contains(cause), refused.getMessage());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 240, 700, 4_000})
  void sixtyFourOfTheLongestKeysFitWithAnOwner(int bytes) {
    Lease session = await(swarm.node("b").lock("l".repeat(128)).acquireAsync(WAIT));
    SharedMap<String, String> map = texts("b").ownedBy(session).expireAfterWrite(ofMinutes(5));
    putAll(map, 64, 1);
    putAll(map, 64, bytes);
    swarm.kill("a");
    swarm.node("c").sync();
    assertEquals(64, texts("c").size());
    assertEquals(Set.of("v".repeat(bytes)), Set.copyOf(texts("c").entries().values()));
  }

  @Test
  void aFurtherKeyIsRefused() {
    assertTooLarge("64 keys", () -> putAll(texts("b"), 65, 1));
    swarm.node("b").sync();
    assertEquals(0, texts("b").size());
  }

  @Test
  void theNewValuesAndThePresentOnesEachHaveALimit() {
    assertTooLarge("256 KiB in the new values", () -> putAll(texts("b"), 5, 60_000));
    assertEquals(Optional.empty(), texts("b").getLatest(key(0)));

    putAll(texts("b"), 4, 65_000);
    putAll(texts("b"), 4, 65_001);
    texts("b").putIfAbsent(key(4), "v".repeat(10_000));
    assertTooLarge("256 KiB in the present values", () -> putAll(texts("b"), 5, 1));
    assertEquals(65_001, texts("c").getLatest(key(0)).orElseThrow().length());
  }

  @Test
  void aFullStoreRefusesAllKeys() {
    VirtualSwarm small = new VirtualSwarm(1, true, Quorum.ONE);
    small.add("a");
    small.configure("a", it -> it.storeMemory(1 << 20));
    small.start("a");
    SharedMap<Integer, String> map = small.node("a").map("m", Integer.class, String.class);
    OverlayException full =
        assertThrows(
            OverlayException.class,
            () -> {
              for (int i = 0; i < 100; i++) {
                int first = 3 * i;
                small
                    .node("a")
                    .transact(tx -> {
                      IntStream.range(0, 3)
                          .forEach(k -> tx.put(map, first + k, "v".repeat(50_000)));
                      return 0;
                    });
              }
            });
    assertEquals(OverlayException.Reason.FULL, full.reason());
    assertTrue(map.size() > 0);
    assertEquals(0, map.size() % 3);
    small.kill("a");
  }

  @Test
  void theLastTenthTakesATransactionThatFreesRoom() {
    VirtualSwarm small = new VirtualSwarm(1, true, Quorum.ONE);
    small.add("a");
    small.configure("a", it -> it.storeMemory(1 << 20));
    small.start("a");
    SharedMap<Integer, String> map = small.node("a").map("m", Integer.class, String.class);
    String value = "v".repeat(5_000);
    assertThrows(
        OverlayException.class,
        () -> IntStream.range(0, 300).forEach(i -> map.putIfAbsent(i, value)));
    int full = map.size();
    IntConsumer replaceOneWith =
        bytes ->
            small
                .node("a")
                .transact(tx -> {
                  tx.put(map, -1, "s".repeat(bytes));
                  return tx.remove(map, 0);
                });

    String why =
        assertThrows(OverlayException.class, () -> replaceOneWith.accept(6_000)).getMessage();
    assertTrue(why.contains("last tenth"), why);
    replaceOneWith.accept(4_000);
    assertEquals(List.of(full, 4_000), List.of(map.size(), map.get(-1).orElseThrow().length()));
    small.kill("a");
  }

  @Test
  void itWaitsThirtySecondsForAKey() {
    CompletableFuture<Object> call = new CompletableFuture<>();
    List<Boolean> ended = new ArrayList<>();
    texts("c")
        .update(
            key(0),
            old -> {
              var _ =
                  swarm
                      .node("b")
                      .transactAsync(tx -> tx.remove(texts("b"), key(0)))
                      .whenComplete((done, why) -> call.complete(why));
              swarm.advance(ofSeconds(29));
              ended.add(call.isDone());
              swarm.advance(ofSeconds(2));
              ended.add(call.isDone());
              return "";
            });
    assertEquals(List.of(false, true), ended);
    assertEquals(
        LockException.Reason.TAKEN, assertInstanceOf(LockException.class, call.join()).reason());
  }

  @Test
  void aFloodIsRefusedAtOnceAndTheAcceptedOnesCount() {
    List<CompletableFuture<Integer>> calls = new ArrayList<>();
    isolate("b");
    while (calls.isEmpty() || !calls.getLast().isDone()) {
      assertTrue(calls.size() < 2_000, "nothing is refused");
      String key = key(calls.size());
      calls.add(
          swarm
              .node("b")
              .transactAsync(tx -> {
                tx.put(texts("b"), key, "v".repeat(60_000));
                return 0;
              })
              .toCompletableFuture());
    }
    Throwable why = calls.removeLast().exceptionNow();
    assertEquals(LockException.Reason.FULL, assertInstanceOf(LockException.class, why).reason());
    calls.subList(5, calls.size()).forEach(call -> call.cancel(false));
    swarm.healAll();
    calls.subList(0, 5).forEach(this::await);
    assertTrue(texts("b").size() >= 5);
  }
}
