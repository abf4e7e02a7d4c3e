package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Transaction;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link Swarm#transact} promises. {@code AtomicFaultsTest} adds random faults. */
class TransactionsTest extends ThreeVoters {
  private SharedMap<String, Integer> other(String node) {
    return swarm.node(node).map("other", String.class, Integer.class);
  }

  private Function<Transaction, Integer> addToBoth(String node) {
    return tx -> {
      int next = tx.get(map(node), "n").orElse(0) + 1;
      tx.put(map(node), "n", next);
      tx.put(other(node), "n", tx.get(other(node), "n").orElse(0) + 1);
      return next;
    };
  }

  private void slowLinks() {
    swarm.link("a", "b").roundTrip(ofMillis(20));
    swarm.link("a", "c").roundTrip(ofMillis(20));
    swarm.link("b", "c").roundTrip(ofMillis(20));
    swarm.advance(ofSeconds(5));
  }

  @Test
  void aRunSeesItsOwnWritesInMapsThatDoNotExistYet() {
    List<Optional<Integer>> seen =
        swarm
            .node("b")
            .transact(tx -> {
              tx.put(map("b"), "n", 1);
              tx.put(map("b"), "n", 2);
              tx.put(other("b"), "gone", 3);
              return List.of(
                  tx.get(map("b"), "n"), tx.remove(other("b"), "gone"), tx.get(other("b"), "gone"));
            });

    assertEquals(List.of(Optional.of(2), Optional.of(3), Optional.empty()), seen);
    assertEquals(Map.of("n", 2), map("b").entries());
    assertEquals(Map.of(), other("b").entries());
  }

  @Test
  void oneWithoutKeysNeedsNoLeaderAndMayReturnNull() {
    isolate("b");
    Object result = swarm.node("b").transact(tx -> null);
    assertNull(result);
  }

  @Test
  void aloneItTakesTwoRoundTripsAndOneRun() {
    slowLinks();
    swarm.node("b").transact(addToBoth("b"));
    AtomicInteger runs = new AtomicInteger();
    long began = swarm.elapsed().toMillis();
    swarm.node("b").transact(addToBoth("b").andThen(n -> runs.incrementAndGet()));
    assertTrue(swarm.elapsed().toMillis() - began < 50);
    assertEquals(1, runs.get());
  }

  @Test
  void nodesAndUpdatesShareHotKeysFairly() {
    slowLinks();
    Map<String, Integer> done = new TreeMap<>();
    List<CompletionStage<?>> loops = new ArrayList<>();
    for (String node : swarm.nodes()) {
      loops.add(repeat(node, done, () -> swarm.node(node).transactAsync(addToBoth(node))));
    }
    loops.add(repeat("update", done, () -> map("c").async().update("n", old -> old.orElse(0) + 1)));
    loops.forEach(this::await);

    int all = done.values().stream().mapToInt(it -> it).sum();
    assertEquals(Optional.of(all), map("a").getLatest("n"));
    assertEquals(Optional.of(all - done.get("update")), other("a").getLatest("n"));
    done.forEach((who, calls) -> assertTrue(calls > all / 10, done.toString()));
  }

  private CompletionStage<?> repeat(
      String who, Map<String, Integer> done, Supplier<CompletionStage<?>> call) {
    return done.values().stream().mapToInt(it -> it).sum() >= 100
        ? CompletableFuture.completedStage(0)
        : call.get()
            .thenCompose(any -> {
              done.merge(who, 1, Integer::sum);
              return repeat(who, done, call);
            });
  }

  @Test
  void keysInOppositeOrdersDoNotDeadlock() {
    slowLinks();
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      String node = i % 2 == 0 ? "b" : "c";
      List<String> keys = i % 2 == 0 ? List.of("x", "y", "z") : List.of("z", "y", "x");
      calls.add(
          swarm
              .node(node)
              .transactAsync(tx -> {
                keys.forEach(key -> tx.put(map(node), key, tx.get(map(node), key).orElse(0) + 1));
                return 0;
              }));
    }
    calls.forEach(this::await);
    swarm.node("a").sync();
    assertEquals(Map.of("x", 30, "y", 30, "z", 30), map("a").entries());
  }

  @Test
  void aRepeatedRunThatNeedsOtherKeysSeesAStateThatHasExisted() {
    slowLinks();
    swarm
        .node("a")
        .transact(tx -> {
          tx.put(map("a"), "where", 0);
          tx.put(map("a"), "at0", 1);
          return 0;
        });
    swarm.advance(ofSeconds(1));
    AtomicInteger runs = new AtomicInteger();
    AtomicInteger missed = new AtomicInteger();
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      SharedMap<String, Integer> map = map(List.of("a", "b", "c").get(i % 3));
      calls.add(
          swarm
              .node(List.of("a", "b", "c").get(i % 3))
              .transactAsync(tx -> {
                runs.incrementAndGet();
                int at = tx.get(map, "where").orElseThrow();
                missed.addAndGet(tx.remove(map, "at" + at).isEmpty() ? 1 : 0);
                tx.put(map, "at" + (at + 1), 1);
                tx.put(map, "where", at + 1);
                return at;
              }));
      swarm.advance(ofMillis(30));
    }
    calls.forEach(this::await);

    assertTrue(runs.get() > 60, "too few conflicts");
    assertEquals(0, missed.get());
    swarm.node("a").sync();
    assertEquals(Map.of("where", 30, "at30", 1), map("a").entries());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusalThatStemsFromAStaleCopyDoesNotPass(boolean asError) {
    swarm.link("c").roundTrip(ofMillis(200));
    swarm.advance(ofSeconds(5));
    map("a").putIfAbsent("n", 50);
    assertEquals(0, read("c"));

    int left =
        swarm
            .node("c")
            .transact(tx -> {
              int has = tx.get(map("c"), "n").orElse(0);
              if (has < 30 && asError) {
                throw new AssertionError();
              } else if (has < 30) {
                throw new ArithmeticException();
              }
              tx.put(map("c"), "n", has - 30);
              return has - 30;
            });
    assertEquals(20, left);
  }

  @Test
  void afterAnExceptionNothingIsWritten() {
    assertThrows(
        ArithmeticException.class,
        () ->
            swarm
                .node("b")
                .transact(tx -> {
                  tx.put(map("b"), "n", 1);
                  throw new ArithmeticException();
                }));
    assertEquals(Optional.empty(), map("a").getLatest("n"));
  }

  @Test
  void itSeesTheEarlierPlainWritesOfItsNode() {
    slowLinks();
    var _ = map("b").put("n", 41);
    assertEquals(42, swarm.node("b").transact(addToBoth("b")));
  }

  @Test
  void otherUsesOfTheSharedDataWithinItAreRefused() {
    Swarm b = swarm.node("b");
    List<Runnable> uses =
        List.of(
            () -> map("b").get("n"),
            () -> map("b").entries("seat/"),
            () -> map("b").page(PageQuery.first(5)),
            () -> map("b").size(),
            () -> assertFalse(map("b").asMap().containsKey("n")),
            () -> map("b").put("n", 1),
            () -> map("b").remove("n"),
            () -> map("b").getLatest("n"),
            () -> map("b").async().putIfAbsent("n", 1),
            () -> b.set("s", String.class).add("x"),
            () -> b.set("s", String.class).contains("x"),
            () -> b.counter("c").add(1),
            () -> b.counter("c").value(),
            () -> b.overlay().updateEntity("e", Value.map(Map.of())),
            () -> b.transact(inner -> 0),
            b::sync);
    for (Runnable use : uses) {
      IllegalStateException refused =
          assertThrows(
              IllegalStateException.class,
              () ->
                  b.transact(tx -> {
                    tx.put(other("b"), "n", 1);
                    use.run();
                    return 0;
                  }),
              "use " + uses.indexOf(use));
      assertTrue(refused.getMessage().contains("within a transaction"), refused.getMessage());
    }
    b.sync();
    assertEquals(Map.of(), map("b").entries());
    assertEquals(Map.of(), other("b").entries());
  }

  @Test
  void itServesOnlyItsFunctionAndItsNode() {
    Transaction kept = swarm.node("b").transact(tx -> tx);
    assertThrows(IllegalStateException.class, () -> kept.put(map("b"), "n", 1));
    assertThrows(
        IllegalArgumentException.class,
        () -> swarm.node("b").transact(tx -> tx.get(map("c"), "n")));
  }

  @Test
  void theTimeToLiveComesFromTheViewOrElseFromTheEntry() {
    await(map("b").put("kept", 0, ofSeconds(10)));
    swarm
        .node("b")
        .transact(tx -> {
          tx.put(map("b").expireAfterWrite(ofSeconds(5)), "brief", 1);
          tx.put(map("b"), "kept", 1);
          tx.put(map("b"), "lasting", 1);
          return 0;
        });
    swarm.advance(ofSeconds(8));
    assertEquals(Set.of("kept", "lasting"), map("c").entries().keySet());
    swarm.advance(ofSeconds(5));
    assertEquals(Set.of("lasting"), map("c").entries().keySet());
  }

  @Test
  void theStrongestAckCounts() {
    swarm.link("c").roundTrip(ofMillis(300));
    swarm.advance(ofSeconds(5));
    swarm
        .node("b")
        .transact(tx -> {
          tx.put(other("b").withAck(Ack.ALL), "n", 1);
          tx.put(map("b").withAck(Ack.ONE), "n", 1);
          return 0;
        });
    assertEquals(1, read("c"));
  }

  @Test
  void theEndOfTheLeaseOfOneViewRefusesAll() {
    Lease lease = await(lock("b").acquireAsync(WAIT));
    SharedMap<String, Integer> guarded = other("b").guardedBy(lease);
    lease.close();
    assertThrows(
        OverlayException.class,
        () ->
            swarm
                .node("b")
                .transact(tx -> {
                  tx.put(map("b"), "n", 1);
                  tx.put(guarded, "n", 1);
                  return 0;
                }));
    assertEquals(Optional.empty(), map("a").getLatest("n"));
  }

  @Test
  void oneThatIsGivenUpBeforeItLeavesWritesNothing() {
    isolate("b");
    swarm.advance(ofSeconds(10));
    CompletableFuture<Integer> call =
        swarm.node("b").transactAsync(addToBoth("b")).toCompletableFuture();
    swarm.advance(ofMillis(10));
    assertTrue(call.cancel(false));
    heal();
    assertEquals(Optional.empty(), map("c").getLatest("n"));
  }

  @Test
  void whenItsWaitEndsItGivesItsTurnsBack() {
    List<Throwable> failures = new ArrayList<>();
    other("c")
        .update(
            "n",
            old -> {
              var _ =
                  swarm
                      .node("b")
                      .transactAsync(ofSeconds(2), addToBoth("b"))
                      .whenComplete((n, why) -> failures.add(why));
              swarm.advance(ofSeconds(3));
              return 7;
            });

    assertEquals(
        LockException.Reason.TAKEN,
        assertInstanceOf(LockException.class, failures.getFirst()).reason());
    assertEquals(1, map("c").update("n", Duration.ZERO, old -> old.orElse(0) + 1));
    assertEquals(Optional.of(7), other("c").getLatest("n"));
  }

  @Test
  void moreConflictsThanANodeHasPlacesAllEnd() {
    slowLinks();
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int i = 0; i < 2 * 20; i++) {
      String prefix = i / 2 + "/";
      calls.add(
          swarm
              .node("b")
              .transactAsync(tx -> {
                IntStream.range(0, 64)
                    .forEach(k ->
                        tx.put(map("b"), prefix + k, tx.get(map("b"), prefix + k).orElse(0) + 1));
                return 0;
              }));
    }
    calls.forEach(this::await);
    assertEquals(Set.of(2), Set.copyOf(map("b").entries().values()));
  }

  @Test
  void anUpdateCanReadAKeyWhoseTurnATransactionHasWhileItWaitsForThatUpdate() {
    List<CompletionStage<Integer>> calls = new ArrayList<>();
    long began = swarm.elapsed().toSeconds();
    other("c")
        .update(
            "n",
            old -> {
              calls.add(swarm.node("b").transactAsync(addToBoth("b")));
              swarm.advance(ofMillis(200));
              return map("c").getLatest("n").orElse(10);
            });
    assertEquals(1, await(calls.getFirst()));
    assertEquals(Optional.of(11), other("c").getLatest("n"));
    assertTrue(swarm.elapsed().toSeconds() - began < 3);
  }

  @Test
  void aTurnThatWasLostInAPauseIsNotMixedWithALaterOne() {
    List<Integer> sums = new ArrayList<>();
    swarm.link("a", "b").roundTrip(ofMillis(100));
    swarm.advance(ofSeconds(5));
    Function<String, Function<Transaction, Integer>> transfer =
        node ->
            tx -> {
              int from = tx.get(map(node), "n").orElse(0);
              int to = tx.get(other(node), "n").orElse(0);
              sums.add(from + to);
              tx.put(map(node), "n", from - 1);
              tx.put(other(node), "n", to + 1);
              return 0;
            };
    for (int millis = 150; millis < 350; millis += 40) {
      swarm.node("a").transact(transfer.apply("a"));
      CompletionStage<Integer> paused = swarm.node("b").transactAsync(transfer.apply("b"));
      swarm.advance(ofMillis(millis));
      swarm.stop("b");
      swarm.node("c").transact(transfer.apply("c"));
      swarm.resume("b");
      await(paused);
      swarm.advance(ofSeconds(5));
    }
    assertEquals(Set.of(0), Set.copyOf(sums));
  }

  @Test
  void anExpiredEntryThatNobodyHasRemovedYetCostsFewRuns() {
    await(map("c").put("n", 1, ofSeconds(1)));
    swarm.advance(ofMillis(100));
    swarm.kill("c");
    swarm.advance(ofMillis(950));
    AtomicInteger runs = new AtomicInteger();
    boolean free =
        swarm
            .node("b")
            .transact(tx -> {
              runs.incrementAndGet();
              return tx.get(map("b"), "n").isEmpty() && tx.get(other("b"), "n").isEmpty();
            });
    assertTrue(free);
    assertEquals(3, runs.get());
  }

  @Test
  void aLostAnswerOfALeaderThatDiesCountsOnce() {
    slowLinks();
    swarm.node("b").transact(addToBoth("b"));
    CompletionStage<Integer> call = swarm.node("b").transactAsync(addToBoth("b"));
    swarm.advance(ofMillis(25));
    swarm.kill("a");
    assertEquals(2, await(call));
    assertEquals(Optional.of(2), other("c").getLatest("n"));
  }

  @Test
  void theOutcomeIsUnknownIfNoAnswerComes() {
    slowLinks();
    CompletionStage<Integer> call = swarm.node("b").transactAsync(addToBoth("b"));
    swarm.advance(ofMillis(15));
    isolate("b");
    Throwable why = assertThrows(CompletionException.class, () -> await(call)).getCause();
    assertTrue(
        assertInstanceOf(OutcomeUnknownException.class, why).getMessage().contains("transaction"));
  }

  @Test
  void aNodeThatLeavesFinishesThoseThatItHasAccepted() {
    slowLinks();
    List<CompletionStage<Integer>> calls =
        IntStream.range(0, 10)
            .mapToObj(i -> swarm.node("b").transactAsync(addToBoth("b")))
            .toList();
    swarm.leave("b");
    calls.forEach(this::await);
    assertEquals(Optional.of(10), other("c").getLatest("n"));
  }

  @Test
  void anInterruptedThreadMakesItsCallAndKeepsTheFlag() {
    Thread.currentThread().interrupt();
    int result = swarm.node("b").transact(addToBoth("b"));
    assertTrue(Thread.interrupted());
    assertEquals(1, result);
  }
}
