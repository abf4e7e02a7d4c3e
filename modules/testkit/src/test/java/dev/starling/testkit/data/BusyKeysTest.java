package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.swarm.Transaction;
import dev.starling.testkit.support.ThreeVoters;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many transactions on one key, with round trips of 20 ms. */
@Tag("slow")
class BusyKeysTest extends ThreeVoters {
  @BeforeEach
  void slowLinks() {
    swarm.link("a", "b").roundTrip(ofMillis(20));
    swarm.link("a", "c").roundTrip(ofMillis(20));
    swarm.link("b", "c").roundTrip(ofMillis(20));
    swarm.advance(ofSeconds(5));
  }

  private CompletableFuture<Integer> begin(String node, Function<Transaction, Integer> function) {
    return swarm.node(node).transactAsync(function).toCompletableFuture();
  }

  private int raise(Transaction tx, String node, String key) {
    int next = tx.get(map(node), key).orElse(0) + 1;
    tx.put(map(node), key, next);
    return next;
  }

  /** Reads a setting first, so the counter is neither the first key nor the lowest. */
  private CompletableFuture<Integer> takeNumber(String node, String entries) {
    return begin(
        node,
        tx -> {
          int payload = tx.get(map(node), "a setting").orElse(7);
          int number = raise(tx, node, "n");
          tx.put(map(node), entries + number, payload);
          return number;
        });
  }

  private long millis() {
    return swarm.elapsed().toMillis();
  }

  private void assertNumbered(List<CompletableFuture<Integer>> calls) {
    assertEquals(
        IntStream.rangeClosed(1, calls.size()).boxed().toList(),
        calls.stream().map(this::await).sorted().toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"entry", "work"})
  void thoseOfOneNodeFollowEachOtherWithoutARoundTrip(String entries) {
    long began = millis();
    assertNumbered(Stream.generate(() -> takeNumber("b", entries)).limit(200).toList());
    assertTrue(millis() - began <= 200, millis() - began + " ms");
    assertEquals(201, map("b").size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"entry", "work"})
  void thoseOfOneNodeShareATurnAfterAConflict(String entries) {
    long began = millis();
    assertNumbered(
        IntStream.range(0, 300)
            .mapToObj(i -> takeNumber(List.of("a", "b", "c").get(i % 3), entries))
            .toList());
    assertTrue(millis() - began <= 1_000, millis() - began + " ms");
  }

  @ParameterizedTest
  @ValueSource(strings = {"entry", "work"})
  void noCallerStarvesIfOneKeyFollowsFromAnother(String entries) {
    Map<String, Integer> counts = new TreeMap<>();
    for (String node : swarm.nodes()) {
      loop(node, entries, node + 1, counts);
      loop(node, entries, node + 2, counts);
    }
    swarm.advance(ofSeconds(2));
    assertEquals(6, counts.size());
    assertTrue(counts.values().stream().allMatch(calls -> calls >= 10), counts.toString());
  }

  private void loop(String node, String entries, String caller, Map<String, Integer> counts) {
    var _ =
        takeNumber(node, entries)
            .thenRun(() -> {
              counts.merge(caller, 1, Integer::sum);
              loop(node, entries, caller, counts);
            });
  }

  /** A turn for the other key, or a second conflict, would cost a further round trip. */
  @ParameterizedTest
  @ValueSource(strings = {"entry", "work"})
  void afterAConflictOnlyTheBusyKeyTakesATurn(String own) {
    List<Integer> numbers = new ArrayList<>();
    swarm.nodes().forEach(node -> raiseForEver(node, own + node, numbers));
    swarm.advance(ofSeconds(4));
    assertTrue(numbers.size() >= 97, numbers.size() + " calls");
  }

  private void raiseForEver(String node, String own, List<Integer> numbers) {
    var _ =
        begin(node, tx -> raise(tx, node, own) + raise(tx, node, "n"))
            .thenAccept(sum -> {
              numbers.add(sum);
              raiseForEver(node, own, numbers);
            });
  }

  @Test
  void anExceptionThatRestsOnAWriteWhichFailsDoesNotPass() {
    List<Integer> seen = new ArrayList<>();
    var rival = map("a").async().putIfAbsent("n", 10);
    swarm.advance(ofMillis(25));
    var first = begin("b", tx -> raise(tx, "b", "n"));
    var second =
        begin(
            "b",
            tx -> {
              seen.add(tx.get(map("b"), "n").orElse(0));
              return 100 / (seen.getLast() - 1);
            });

    assertEquals(Optional.empty(), await(rival));
    assertEquals(List.of(11, 10), List.of(await(first), await(second)));
    assertEquals(List.of(0, 1, 11), seen);
  }

  @Test
  void anUpdateDoesNotBuildOnATransactionThatFails() {
    List<Integer> seen = new ArrayList<>();
    List<CompletableFuture<Integer>> calls = new ArrayList<>();
    map("c")
        .update(
            "held",
            _ -> {
              calls.add(map("b").async().update("n", _ -> 1).toCompletableFuture());
              calls.add(begin("b", tx -> raise(tx, "b", "n") + raise(tx, "b", "held")));
              calls.add(
                  map("b")
                      .async()
                      .update(
                          "n",
                          old -> {
                            seen.add(old.orElseThrow());
                            return 50;
                          })
                      .toCompletableFuture());
              swarm.advance(ofMillis(500));
              return 0;
            });

    assertEquals(List.of(1, 52, 50), calls.stream().map(this::await).toList());
    assertEquals(List.of(1), seen);
  }

  @Test
  @Tag("full")
  void aKeyWithTooManyHoldsUpNoOtherKey() {
    List<CompletableFuture<Integer>> flood = new ArrayList<>();
    int before =
        map("c")
            .update(
                "n",
                _ -> {
                  do {
                    flood.add(begin("b", tx -> raise(tx, "b", "n")));
                  } while (!flood.getLast().isDone() && flood.size() < 5_000);
                  swarm.advance(ofSeconds(1));
                  var rival = begin("a", tx -> raise(tx, "a", "quiet"));
                  swarm.advance(ofMillis(25));
                  var quiet = begin("b", tx -> raise(tx, "b", "quiet"));
                  swarm.advance(ofMillis(200));
                  assertEquals(List.of(1, 2), List.of(rival.resultNow(), quiet.resultNow()));
                  return 0;
                });

    Throwable why = flood.removeLast().exceptionNow();
    assertEquals(LockException.Reason.FULL, assertInstanceOf(LockException.class, why).reason());
    assertEquals(0, before);
    assertNumbered(flood);
  }

  /** All of them meet a conflict twice, and then ask for their own key and the setting. */
  @ParameterizedTest
  @ValueSource(strings = {"entry", "work"})
  @Tag("full")
  void thoseThatWaitForOneKeyLeavePlacesToOthers(String entries) {
    List<CompletableFuture<Integer>> flood = new ArrayList<>();
    map("c")
        .update(
            "setting",
            _ -> {
              for (int i = 0; i < 600; i++) {
                String own = entries + i;
                flood.add(
                    begin("b", tx -> tx.get(map("b"), "setting").orElse(0) + raise(tx, "b", own)));
              }
              swarm.advance(ofMillis(500));
              var rival = begin("a", tx -> raise(tx, "a", "x") + raise(tx, "a", "y"));
              swarm.advance(ofMillis(25));
              var quiet = begin("b", tx -> raise(tx, "b", "x") + raise(tx, "b", "y"));
              swarm.advance(ofMillis(200));
              assertEquals(List.of(2, 4), List.of(rival.getNow(0), quiet.getNow(0)));
              return 10;
            });

    flood.forEach(call -> assertEquals(11, await(call)));
  }

  /** The leader answers the repeated request for the key with a second turn. */
  @Test
  void anUpdateGetsNoTurnThatIsOlderThanATransactionBeforeIt() {
    for (int millis = 1; millis < 20; millis += 3) {
      int before = map("a").update("n", old -> old.orElse(0));
      swarm.advance(ofSeconds(1));
      var first = map("a").async().update("n", Optional::orElseThrow);
      swarm.advance(ofMillis(millis));
      var second = begin("a", tx -> raise(tx, "a", "n"));
      int last =
          map("a")
              .update(
                  "n",
                  old -> {
                    swarm.advance(ofMillis(100));
                    return old.orElseThrow() + 1;
                  });

      assertEquals(
          List.of(before, before + 1, before + 2), List.of(await(first), await(second), last));
    }
  }

  @Test
  void aFinishedRunKeepsNoOldStoreInMemory() {
    List<WeakReference<?>> stores = new ArrayList<>();
    var rival = map("a").async().putIfAbsent("n", 10);
    swarm.advance(ofMillis(25));
    var reader =
        begin(
            "b",
            tx -> {
              stores.add(new WeakReference<>(swarm.node("b").overlay().snapshot().store()));
              return tx.get(map("b"), "n").orElse(0);
            });
    assertEquals(Optional.empty(), await(rival));
    assertEquals(10, await(reader));
    await(map("b").put("later", 1));
    swarm.advance(ofSeconds(1));

    System.gc();
    assertEquals(2, stores.size());
    assertTrue(stores.getLast().refersTo(null));
  }

  @Test
  void noRunOnAPausedMachineSeesHalfOfATransaction() {
    List<Integer> differences = new ArrayList<>();
    Function<Transaction, Integer> both = tx -> raise(tx, "a", "x") + raise(tx, "a", "y");
    for (int millis = 15; millis < 100; millis += 10) {
      var first = begin("a", both);
      var audit =
          begin(
              "b",
              tx -> {
                differences.add(tx.get(map("b"), "x").orElse(0) - tx.get(map("b"), "y").orElse(0));
                return 0;
              });
      swarm.advance(ofMillis(millis));
      var second = begin("a", both);
      worldOf(swarm).requireProcess("b").pauseMachine(() -> swarm.advance(ofSeconds(3)));
      List.of(first, second, audit).forEach(this::await);
      swarm.advance(ofSeconds(6));
    }
    assertTrue(differences.size() > 9, "no audit has met a conflict");
    assertEquals(Set.of(0), Set.copyOf(differences));
  }
}
