package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.swarm.AsyncMap;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Crashes and floods delay atomic calls only briefly, and only those of their key. */
class AtomicOverloadTest extends ThreeVoters {
  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  private static LockException.Reason reasonOf(CompletableFuture<?> call) {
    Throwable cause = assertThrows(CompletionException.class, call::join).getCause();
    return assertInstanceOf(LockException.class, cause).reason();
  }

  @ParameterizedTest
  @CsvSource({"b, false, 1000", "b, true, 3000", "a, false, 7500", "a, true, 7500"})
  void aCrashWithinAFunctionFreesItsKey(String dead, boolean silent, int mostMillis) {
    map("c").update("n", AtomicOverloadTest::plusOne);
    List<Integer> results = new ArrayList<>();
    AtomicLong waitedMillis = new AtomicLong();
    Function<Optional<Integer>, Integer> crash =
        old -> {
          if (silent) {
            swarm.cutPower(dead);
          } else {
            swarm.kill(dead);
          }
          Duration began = swarm.elapsed();
          results.add(map("c").update("n", AtomicOverloadTest::plusOne));
          waitedMillis.set(swarm.elapsed().minus(began).toMillis());
          return 100;
        };
    assertThrows(LockException.class, () -> map(dead).update("n", crash));
    assertEquals(List.of(2), results);
    assertTrue(waitedMillis.get() <= mostMillis, waitedMillis + " ms");
  }

  /** The pause of a garbage collection can begin at any point of the wait for a turn. */
  @Test
  void aTurnThatHasEndedDuringAPauseFailsNoCall() {
    map("c").update("n", AtomicOverloadTest::plusOne);
    int pausedWhileWaiting = 0;
    for (int micros = 0; micros < 10_000; micros += 250) {
      boolean[] ran = {false};
      CompletableFuture<Integer> paused =
          map("b")
              .async()
              .update(
                  "n",
                  old -> {
                    ran[0] = true;
                    return plusOne(old);
                  })
              .toCompletableFuture();
      swarm.advance(Duration.ofNanos(micros * 1_000L));
      if (!ran[0]) {
        pausedWhileWaiting++;
        swarm.stop("b");
        swarm.advance(ofMillis(100));
        int meanwhile = map("c").update("n", AtomicOverloadTest::plusOne);
        swarm.resume("b");
        swarm.advance(ofSeconds(2));
        assertEquals(meanwhile + 1, paused.getNow(0), "paused after " + micros + " µs");
      }
      swarm.advance(ofSeconds(1));
    }
    assertTrue(pausedWhileWaiting > 1 && pausedWhileWaiting < 40, "" + pausedWhileWaiting);
  }

  private void keepUpdating(String node, Duration until, Map<String, Integer> counts) {
    var unused =
        map(node)
            .async(ofSeconds(2))
            .update("n", AtomicOverloadTest::plusOne)
            .whenComplete((value, failure) -> {
              counts.merge(failure == null ? node : failure.toString(), 1, Integer::sum);
              if (swarm.elapsed().compareTo(until) < 0) {
                keepUpdating(node, until, counts);
              }
            });
  }

  private Map<String, Integer> updateFor(Duration time, int callers) {
    Map<String, Integer> counts = new TreeMap<>();
    for (String node : swarm.nodes()) {
      IntStream.range(0, callers)
          .forEach(i -> keepUpdating(node, swarm.elapsed().plus(time), counts));
    }
    return counts;
  }

  @Test
  void aHotKeyServesAllNodesFasterThanOneRoundTripForEachCall() {
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(10)));
    swarm.advance(ofSeconds(5));
    Map<String, Integer> counts = updateFor(ofSeconds(2), 16);
    swarm.advance(ofSeconds(3));
    int all = counts.values().stream().mapToInt(it -> it).sum();
    assertEquals(swarm.nodes(), counts.keySet());
    assertEquals(all, read("b"));
    assertTrue(all > 2 * 400 && Collections.min(counts.values()) > all / 5, counts.toString());
  }

  @Test
  void aLeaderThatLeavesCostsTheOthersNoCall() {
    swarm.add("d");
    swarm.start("d");
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(20)));
    swarm.advance(ofSeconds(5));
    Map<String, Integer> counts = new TreeMap<>();
    for (String node : List.of("b", "c", "b", "c")) {
      keepUpdating(node, swarm.elapsed().plusSeconds(3), counts);
    }
    swarm.advance(ofMillis(500));
    swarm.leave("a");
    swarm.advance(ofSeconds(5));
    assertEquals(Set.of("b", "c"), counts.keySet());
    assertEquals(counts.values().stream().mapToInt(it -> it).sum(), read("d"));
  }

  @Test
  void aFloodForOneKeyRefusesOnlyItsOwnCalls() {
    List<CompletableFuture<Integer>> flood = new ArrayList<>();
    map("c")
        .update(
            "n",
            old -> {
              for (int i = 0; i < 5_000; i++) {
                flood.add(
                    map("b")
                        .async()
                        .update("n", AtomicOverloadTest::plusOne)
                        .toCompletableFuture());
              }
              assertEquals(1, map("b").update("other", ofMillis(100), AtomicOverloadTest::plusOne));
              return 0;
            });
    assertEquals(LockException.Reason.FULL, reasonOf(flood.get(4_096)));
    assertEquals(4_096, await(flood.get(4_095)));
  }

  @Test
  @Tag("slow")
  void callsForMoreKeysThanTheLeaderKeepsWaitOnTheirNode() {
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      calls.add(map("b").async().update("u" + i, AtomicOverloadTest::plusOne));
      calls.add(map("b").async().putIfAbsent("p" + i, 1));
    }
    calls.forEach(this::await);
    assertEquals(6_000, map("b").size());
  }

  @Test
  void theCallsOfANodeHaveALimitInBytes() {
    isolate("b");
    AsyncMap<Integer, String> texts = swarm.node("b").map("t", Integer.class, String.class).async();
    String large = "x".repeat(60_000);
    List<CompletableFuture<Optional<String>>> calls =
        IntStream.range(0, 600)
            .mapToObj(i -> texts.putIfAbsent(i, large).toCompletableFuture())
            .toList();
    swarm.advance(ofMillis(10));
    assertFalse(calls.get(500).isDone());
    assertEquals(LockException.Reason.FULL, reasonOf(calls.get(599)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 20})
  void aShortWaitIsKeptWithoutALeader(int secondsAfterTheCut) {
    isolate("b");
    swarm.advance(ofSeconds(secondsAfterTheCut));
    Duration began = swarm.elapsed();
    LockException e =
        assertThrows(LockException.class, () -> map("b").update("n", ofMillis(100), old -> 1));
    assertEquals(LockException.Reason.UNAVAILABLE, e.reason());
    assertTrue(swarm.elapsed().minus(began).toMillis() <= 105);
  }
}
