package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.journal.JournalException;
import dev.starling.testkit.support.RestrictedFleet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restricted leaf meets bases that lack its history, and changes its kind or its swarm. */
@Tag("full")
class RestrictedHistoryTest extends RestrictedFleet {
  @Test
  void aBaseThatLagsErasesAndRevivesNothing() {
    start(A, B, TRUCK);
    for (List<String> order : List.of(List.of(A, B), List.of(B, A))) {
      String first = order.get(0);
      String second = order.get(1);
      map(first, "limits").asMap().clear();
      map(first, "limits").asMap().putAll(Map.of("changed", "old", "removed", "old"));
      swarm.cut(second, TRUCK);
      settle();
      swarm.cut(A, B);
      map(first, "limits").asMap().putAll(Map.of("changed", "new", "added", "new"));
      join(map(first, "limits").remove("removed"));
      put(TRUCK, "own", "done", "soon");
      settle();
      swarm.cut(first, TRUCK);
      swarm.heal(second, TRUCK);
      join(map(TRUCK, "own").remove("done"));
      put(TRUCK, "own", "at", second);
      put(second, "limits", "later", "new");
      swarm.advance(ofMinutes(3));

      Map<String, String> limits = Map.of("changed", "new", "added", "new", "later", "new");
      assertMap(limits, "limits", TRUCK);
      assertMap(Map.of("at", second), "own", second, TRUCK);
      assertTrue(reports("feed-stalled"));
      swarm.heal(A, B);
      swarm.advance(ofMinutes(2));
      assertMap(limits, "limits", A, B, TRUCK);
      assertMap(Map.of("at", second), "own", A, B, TRUCK);
      assertFalse(reports("feed-stalled") || reports("history-lost"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostHistoryIsSentAgainOrSetAsideEvenAfterItsRetirement(boolean restored)
      throws JournalException {
    start(A, A, it -> it.replicaRetention(ofSeconds(10)));
    start(TRUCK);
    put(A, "own", "k", "saved");
    worldOf(swarm).disks().save(A);
    for (String value : List.of("first", "second")) {
      settle();
      put(TRUCK, "own", "k", value);
      put(A, "limits", "k", value);
      settle();
      swarm.leave(TRUCK);
      swarm.kill(A);
      if (restored) {
        worldOf(swarm).startFromSavedDisk(A);
      } else {
        worldOf(swarm).disks().lose(A);
        swarm.start(A);
        restoreNothing(A);
      }
      put(A, "other", "k", value);
      restart(A);
      settle();
      swarm.start(TRUCK);
      settle();
      assertMap(Map.of("k", value), "own", A, TRUCK);
      assertMap(Map.of(), "limits", TRUCK);
      assertTrue(reports("history-lost"));
      String told = swarm.node(TRUCK).problems().toString();
      assertTrue(told.contains("sends its writable values again"), told);
      assertTrue(told.contains("write them on a base"), told);
    }
    assertEquals(List.of("first", "second"), setAside());
  }

  @Test
  void theOldOfferOfABaseOutOfRangeErasesNothing() {
    start(A, B, TRUCK);
    for (List<String> order : List.of(List.of(A, B), List.of(B, A))) {
      change(restricted("tag:mistake"));
      settle();
      swarm.cut(order.get(0), TRUCK);
      change(restricted(GRANTS));
      swarm.advanceUntil(
          () -> join(map(TRUCK, "own").put("k", order.get(0)).handle((done, why) -> why == null)),
          ofSeconds(20));
      swarm.kill(order.get(1));
      swarm.advance(ofSeconds(1));
      assertMap(Map.of("k", order.get(0)), "own", TRUCK);
      swarm.healAll();
      settle();
    }
  }

  @Test
  void anOfferThatALinkHasHeldUpErasesNothing() {
    start(A, B, TRUCK);
    for (List<String> order : List.of(List.of(A, B), List.of(B, A))) {
      swarm.cut(order.get(0), TRUCK);
      change(restricted("tag:mistake"));
      swarm.advance(ofSeconds(1));
      change(restricted(GRANTS));
      swarm.advance(ofSeconds(1));
      swarm.kill(order.get(1));
      put(TRUCK, "own", "k", order.get(0));
      swarm.healAll();
      settle();

      assertMap(Map.of("k", order.get(0)), "own", TRUCK, A, B);
    }
  }

  /** The truck replaces a value of one base, and reaches only the other, whose clock is slow. */
  private void replaceAValueFromTheFuture() {
    swarm.add(A, B, TRUCK);
    swarm.stepClock(B, ofSeconds(-50));
    swarm.cut(A, B);
    swarm.cut(B, TRUCK);
    start(A, B, TRUCK);
    put(A, "own", "k", "replaced");
    swarm.advance(ofSeconds(1));
    swarm.cut(A, TRUCK);
    swarm.heal(B, TRUCK);
    restart(TRUCK);
    put(TRUCK, "own", "k", "truck");
  }

  @Test
  void aLaggingBaseWithASlowClockLetsNoWriteLoseToTheValueThatItReplaced() {
    replaceAValueFromTheFuture();
    settle();
    swarm.healAll();
    swarm.advance(ofMinutes(2));
    assertMap(Map.of("k", "truck"), "own", A, B, TRUCK);
  }

  @Test
  void aWriteThatALaggingBaseHasShownAndReplacedDoesNotReturn() {
    replaceAValueFromTheFuture();
    assertTrue(swarm.advanceUntil(() -> map(B, "own").asMap().containsKey("k"), ofMinutes(2)));
    put(B, "own", "k", "answer");
    swarm.healAll();
    swarm.advance(ofMinutes(2));
    assertMap(Map.of("k", "answer"), "own", A, B, TRUCK);
  }

  @Test
  void writesFromANewOrRestoredDiskAreNoRepeats() {
    start(A, TRUCK);
    worldOf(swarm).disks().save(TRUCK);
    for (int i = 0; i < 4; i++) {
      swarm.kill(TRUCK);
      if (i % 2 == 0) {
        worldOf(swarm).startFromSavedDisk(TRUCK);
      } else {
        worldOf(swarm).disks().lose(TRUCK);
        swarm.start(TRUCK);
      }
      put(TRUCK, "own", "k", "" + i);
      settle();
      assertMap(Map.of("k", "" + i), "own", A, TRUCK);
    }
  }

  @Test
  void aReplicaConvertsWithItsUnsentWritesAndBack() throws JournalException {
    rights = Rights.ALL;
    start(A, TRUCK);
    put(A, "wages", "k", "secret");
    for (String value : List.of("first", "second")) {
      put(A, "own", "by truck", "to remove");
      put(TRUCK, "own", "by base", "to remove");
      settle();
      swarm.cut(A, TRUCK);
      settle();
      join(map(TRUCK, "own").remove("by truck"));
      join(map(A, "own").remove("by base"));
      put(TRUCK, "own", "k", value);
      put(TRUCK, "forbidden", "k", value);
      put(A, "own", "unseen", value);
      swarm.cutPower(TRUCK);
      change(restricted(GRANTS));
      swarm.start(TRUCK);
      settle();
      restart(TRUCK);
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("k", value, "unseen", value), "own", A, TRUCK);
      assertMap(Map.of(), "forbidden", A, TRUCK);
      assertFalse(isOnDisk("secret"));
      restart(TRUCK);
      settle();

      swarm.cut(A, TRUCK);
      put(TRUCK, "own", "k", "back");
      join(map(A, "own").remove("unseen"));
      swarm.cutPower(TRUCK);
      change(Rights.ALL);
      swarm.healAll();
      settle();
      assertMap(Map.of("k", "back"), "own", A, TRUCK);
      assertMap(Map.of("k", "secret"), "wages", A, TRUCK);
    }
    assertEquals(List.of("first", "second"), setAside());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesOfAnotherSwarmStayOutButARenamedOneKeepsThem(boolean moved) throws JournalException {
    start(A, A, it -> it.swarmName("bench"));
    start(TRUCK, A, it -> it.swarmName("bench"));
    for (String name : List.of("trial", "production")) {
      put(TRUCK, "own", "sent", "old");
      settle();
      swarm.leave(A);
      put(TRUCK, "own", "unsent", "old");
      swarm.kill(TRUCK);
      if (moved) {
        worldOf(swarm).disks().lose(A);
      }
      start(TRUCK, A, it -> it.swarmName(name));
      put(TRUCK, "own", "fresh", name);
      restart(TRUCK);
      String former = name.equals("trial") ? "bench" : "trial";
      start(A, A, it -> it.swarmName(name).formerSwarmName(former));
      settle();
      assertMap(
          moved ? Map.of("fresh", name) : Map.of("fresh", name, "sent", "old", "unsent", "old"),
          "own",
          A,
          TRUCK);
      assertEquals(moved, reports("swarm-moved"));
    }
    assertEquals(moved ? List.of("old", "old", "old", "old") : List.of(), setAside());
  }
}
