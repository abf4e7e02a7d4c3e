package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The rules of {@link SharedMap#update} in a swarm with voters. */
class MapUpdateTest extends ThreeVoters {

  private record Older(int count) {}

  private record Newer(int count, String note) {}

  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  private static Integer never(Optional<Integer> old) {
    return fail("the function has run with " + old);
  }

  private void assertNothingWritten() {
    heal();
    swarm.nodes().forEach(node -> assertEquals(Map.of(), map(node).entries(), node));
    assertEquals(1, map("c").update("n", ofSeconds(1), MapUpdateTest::plusOne));
  }

  private static void assertLate(
      SharedMap<String, Integer> map, Function<Optional<Integer>, Integer> change) {
    OverlayException e = assertThrows(OverlayException.class, () -> map.update("n", change));
    assertEquals(OverlayException.Reason.NOT_ALLOWED, e.reason());
    assertTrue(String.valueOf(e.getMessage()).contains("lease has ended"), e.getMessage());
  }

  @Test
  void eachUpdateSeesTheOneBeforeAndRunsOnTheCallingThread() {
    swarm.link("c").roundTrip(ofMillis(200));
    List<Thread> threads = new ArrayList<>();
    int expected = 0;
    for (String node : List.of("a", "c", "b", "b", "c", "a")) {
      int result =
          map(node)
              .update(
                  "n",
                  old -> {
                    threads.add(Thread.currentThread());
                    return plusOne(old);
                  });
      assertEquals(++expected, result);
      assertEquals(expected, read(node));
    }
    assertEquals(Collections.nCopies(6, Thread.currentThread()), threads);
    assertEquals(List.of(), await(swarm.node("a").locks()));
    swarm.nodes().forEach(node -> assertEquals(List.of(), swarm.node(node).problems()));
  }

  @Test
  void aKeyHasNoLockAndOthersWaitOnlyForThatKey() {
    map("b")
        .update(
            "n",
            old -> {
              assertEquals(List.of(), await(swarm.node("a").locks()));
              Duration before = swarm.elapsed();
              LockException e =
                  assertThrows(
                      LockException.class, () -> map("c").update("n", MapUpdateTest::never));
              assertEquals(LockException.Reason.TAKEN, e.reason());
              assertEquals(30, swarm.elapsed().minus(before).toSeconds());
              assertThrows(
                  LockException.class,
                  () -> map("c").update("n", Duration.ZERO, MapUpdateTest::never));
              assertEquals(1, map("c").update("other", Duration.ZERO, MapUpdateTest::plusOne));
              assertEquals(
                  1,
                  swarm
                      .node("c")
                      .map("m2", String.class, Integer.class)
                      .update("n", MapUpdateTest::plusOne));
              return 5;
            });
    assertEquals(6, map("c").update("n", MapUpdateTest::plusOne));
  }

  @Test
  void aFailureOfTheFunctionPassesThroughAndFreesTheKey() {
    RuntimeException own = new ArithmeticException("sold out");
    for (int i = 0; i < 2; i++) {
      assertSame(
          own,
          assertThrows(
              RuntimeException.class,
              () ->
                  map("b")
                      .update(
                          "n",
                          old -> {
                            throw own;
                          })));
      assertThrows(AssertionError.class, () -> map("b").update("n", MapUpdateTest::never));
    }
    assertNothingWritten();
  }

  @Test
  void aChangeOfTheOldValueIsExplainedAndOtherFailuresPassThrough() {
    SharedMap<String, List<Integer>> lists =
        swarm.node("b").map("lists", String.class, new TypeRef<List<Integer>>() {});
    Function<Optional<List<Integer>>, List<Integer>> append =
        old -> {
          List<Integer> list = old.orElseGet(ArrayList::new);
          list.add(1);
          return list;
        };
    lists.update("n", append);
    String message =
        assertThrows(UnsupportedOperationException.class, () -> lists.update("n", append))
            .getMessage();
    assertTrue(String.valueOf(message).matches(".*maps/lists/n.*unmodifiable.*copy"), message);

    RuntimeException own = new UnsupportedOperationException();
    Function<Optional<List<Integer>>, List<Integer>> refuse =
        old -> {
          throw own;
        };
    assertSame(own, assertThrows(RuntimeException.class, () -> lists.update("n", refuse)));
    assertEquals(Optional.of(List.of(1)), lists.get("n"));
  }

  @Test
  @SuppressWarnings("NullAway") // Programs without the annotations can return null.
  void nullRemovesNothing() {
    write(map("b"), 1);
    assertThrows(NullPointerException.class, () -> map("b").update("n", old -> null));
    assertEquals(2, map("c").update("n", MapUpdateTest::plusOne));
  }

  @Test
  void badArgumentsAreRefusedBeforeTheFunctionRuns() {
    assertThrows(
        OverlayException.class, () -> map("b").update("k".repeat(189), MapUpdateTest::never));
    assertThrows(
        IllegalArgumentException.class,
        () -> map("b").update("n", ofSeconds(-1), MapUpdateTest::never));
    assertNothingWritten();
    assertEquals(1, map("b").update("\u00e4\n".repeat(62), MapUpdateTest::plusOne));
    assertEquals(1, map("b").update("", MapUpdateTest::plusOne));
  }

  @Test
  void aValueThatDoesNotFitIsNeitherReplacedNorWritten() {
    SharedMap<String, String> texts = swarm.node("b").map("m", String.class, String.class);
    assertEquals("one", texts.update("n", old -> "one"));
    assertThrows(ValueException.class, () -> map("c").update("n", MapUpdateTest::never));
    OverlayException e =
        assertThrows(OverlayException.class, () -> texts.update("n", old -> "x".repeat(70_000)));
    assertEquals(OverlayException.Reason.TOO_LARGE, e.reason());
    assertEquals("one more", texts.update("n", old -> old.orElseThrow() + " more"));
  }

  @Test
  void fieldsOfANewerProgramSurvive() {
    SharedMap<String, Newer> newer = swarm.node("a").map("r", String.class, Newer.class);
    newer.update("n", old -> new Newer(1, "kept"));
    swarm.node("b").map("r", String.class, Older.class).update("n", old -> new Older(2));
    assertEquals(new Newer(2, "kept"), newer.update("n", Optional::orElseThrow));
  }

  @Test
  void anEntryGetsItsTimeToLiveAgain() {
    await(map("a").withAck(Ack.ALL).put("n", 1, ofSeconds(10)));
    for (int i = 2; i <= 3; i++) {
      swarm.advance(ofSeconds(8));
      assertEquals(i, map("b").update("n", MapUpdateTest::plusOne));
    }
    // The entry expires while this function runs.
    map("c")
        .update(
            "n",
            old -> {
              swarm.advance(ofSeconds(13));
              return 4;
            });
    swarm.advance(ofSeconds(9));
    assertEquals(4, read("a"));
    swarm.advance(ofSeconds(4));
    assertNothingWritten();
  }

  @Test
  void theFunctionMayNotUpdateItsOwnKey() {
    map("b")
        .update(
            "n",
            old -> {
              Duration before = swarm.elapsed();
              for (int i = 0; i < 2; i++) {
                assertThrows(
                    IllegalStateException.class,
                    () -> map("b").withAck(Ack.ONE).update("n", MapUpdateTest::never));
              }
              assertEquals(before, swarm.elapsed());
              return 11;
            });
    assertEquals(12, map("b").update("n", MapUpdateTest::plusOne));
  }

  @Test
  void withoutAMajorityTheFunctionDoesNotRun() {
    isolate("b");
    LockException e =
        assertThrows(LockException.class, () -> map("b").update("n", MapUpdateTest::never));
    assertEquals(LockException.Reason.UNAVAILABLE, e.reason());
    assertNothingWritten();
  }

  private Integer updateWithAPause(Runnable meanwhile) {
    return map("b")
        .update(
            "n",
            old -> {
              swarm.stop("b");
              swarm.advance(ofSeconds(20));
              meanwhile.run();
              swarm.resume("b");
              return 100;
            });
  }

  @Test
  void aTurnThatIsLostDuringTheFunctionWritesOnlyIfTheKeyIsUnchanged() {
    LockException e =
        assertThrows(
            LockException.class,
            () -> updateWithAPause(() -> map("c").update("n", MapUpdateTest::plusOne)));
    assertEquals(LockException.Reason.UNAVAILABLE, e.reason());
    heal();
    swarm.nodes().forEach(node -> assertEquals(1, read(node)));
    assertEquals(100, updateWithAPause(() -> {}));
    assertEquals(Optional.of(100), map("c").getLatest("n"));
  }

  @Test
  void aFunctionThatIsOnlySlowKeepsItsTurnAlsoThroughAnElection() {
    List<CompletionStage<Integer>> later = new ArrayList<>();
    map("b")
        .update(
            "n",
            old -> {
              later.add(map("c").async(ofMinutes(2)).update("n", MapUpdateTest::plusOne));
              swarm.advance(ofSeconds(20));
              swarm.kill("a");
              swarm.advance(ofSeconds(20));
              return 100;
            });
    assertEquals(101, await(later.get(0)));
  }

  @Test
  void aNodeThatEndsDuringTheFunctionWritesNothing() {
    assertThrows(
        LockException.class,
        () ->
            map("b")
                .update(
                    "n",
                    old -> {
                      swarm.kill("b");
                      return 100;
                    }));
    assertNothingWritten();
  }

  private void updateAndGetCutOff(String node, int value) {
    assertThrows(
        OutcomeUnknownException.class,
        () ->
            map(node)
                .update(
                    "n",
                    old -> {
                      isolate(node);
                      return value;
                    }));
  }

  @Test
  void anUnknownCreationOnAReplacedLeaderNeverAppears() {
    map("a").update("other", MapUpdateTest::plusOne);
    updateAndGetCutOff("a", 100);
    assertEquals(Optional.empty(), map("c").getLatest("n"));
    heal();
    swarm.nodes().forEach(node -> assertEquals(0, read(node), node));
  }

  @Test
  void aLaterUpdateSettlesAnUnknownOneAlsoIfItKeepsTheValue() {
    map("c").update("n", MapUpdateTest::plusOne);
    for (int i = 0; i < 2; i++) {
      updateAndGetCutOff("b", 100);
      assertEquals(1, map("c").update("n", Optional::orElseThrow));
      heal();
      swarm.nodes().forEach(node -> assertEquals(1, read(node)));
    }
  }

  @Test
  void aViewWaitsForItsAcknowledgementWithoutKeepingTheKey() {
    swarm.link("c").roundTrip(ofMillis(600));
    assertEquals(1, map("b").withAck(Ack.ALL).update("n", MapUpdateTest::plusOne));
    assertEquals(1, read("c"));

    isolate("c");
    assertThrows(
        OutcomeUnknownException.class,
        () -> map("b").withAck(Ack.ALL, ofSeconds(2)).update("n", MapUpdateTest::plusOne));
    assertEquals(3, map("a").update("n", Duration.ZERO, MapUpdateTest::plusOne));
  }

  @Test
  void aViewWritesOnlyWhileItsLeaseLasts() {
    Lease lease = await(lock("b").acquireAsync(WAIT));
    SharedMap<String, Integer> guarded = map("b").guardedBy(lease).withAck(Ack.MAJORITY);
    assertEquals(1, guarded.update("other", MapUpdateTest::plusOne));
    await(guarded.remove("other"));
    assertLate(
        guarded,
        old -> {
          lease.close();
          return 100;
        });
    assertLate(guarded, MapUpdateTest::never);
    assertNothingWritten();
  }

  @Test
  void aThreadWritesOnlyWhileItsOtherLockLasts() {
    NamedLock outer = lock("b").atMost(ofSeconds(3));
    outer.asLock().lock();
    assertLate(
        map("b"),
        old -> {
          swarm.advance(ofSeconds(4));
          return 100;
        });
    assertLate(map("b"), MapUpdateTest::never);

    assertFalse(outer.leaseOfThread().orElseThrow().isCurrent());
    assertLate(map("b"), MapUpdateTest::never);
    assertEquals(
        1,
        swarm
            .node("b")
            .map("unrelated", String.class, Integer.class)
            .update("n", MapUpdateTest::plusOne));
    assertThrows(LockException.class, outer.asLock()::unlock);
    assertNothingWritten();
  }

  @Test
  void aLeaseThatEndsWhileTheUpdateWaitsStopsIt() {
    Lease lease = await(lock("b").atMost(ofSeconds(3)).acquireAsync(WAIT));
    map("c")
        .update(
            "n",
            old -> {
              assertLate(map("b").guardedBy(lease), MapUpdateTest::never);
              return 1;
            });
    assertEquals(2, map("b").update("n", ofSeconds(1), MapUpdateTest::plusOne));
  }

  @Test
  void aJobUpdatesOnlyWithinItsTerm() {
    List<Object> results = new ArrayList<>();
    List<TaskTerm> terms = new ArrayList<>();
    Subscription job =
        swarm
            .node("a")
            .topology()
            .whileCommander(term -> {
              terms.add(term);
              results.add(map("a").update("n", MapUpdateTest::plusOne));
              try {
                term.sleep(ofMinutes(10));
              } catch (InterruptedException ended) {
                results.add(
                    assertThrows(
                            OverlayException.class,
                            () -> map("a").update("n", MapUpdateTest::never))
                        .reason());
              }
            });
    swarm.advance(ofSeconds(5));
    SharedMap<String, Integer> guarded = map("a").guardedBy(terms.get(0));
    assertEquals(2, guarded.update("n", MapUpdateTest::plusOne));

    // The node still commands, so only the term has ended.
    job.close();
    swarm.advance(ofSeconds(1));
    assertEquals(List.of(1, OverlayException.Reason.NOT_ALLOWED), results);
    assertLate(guarded, MapUpdateTest::never);
    assertEquals(2, read("b"));
  }

  @Test
  void aListenerOfTheTestKitIsToldThatItCannotWait() {
    List<String> errors = new ArrayList<>();
    SharedSet<String> orders = swarm.node("b").set("orders", String.class);
    var unused =
        orders.watch(order ->
            errors.add(
                String.valueOf(
                    assertThrows(
                            IllegalStateException.class,
                            () -> map("b").update("n", MapUpdateTest::never))
                        .getMessage())));
    await(orders.add("first"));

    assertTrue(errors.get(0).contains("call update from the test or from a job"), errors.get(0));
    assertNothingWritten();
    assertEquals(2, map("b").update("n", MapUpdateTest::plusOne));
  }
}
