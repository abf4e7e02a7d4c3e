package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.FeedMessage;
import dev.starling.crdt.VersionVector;
import dev.starling.journal.JournalException;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.support.RestrictedFleet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shared data of a restricted leaf while its bases keep theirs. */
class RestrictedDataTest extends RestrictedFleet {
  @Test
  void readsAndWritesOnlyWhatIsGranted() {
    rights =
        restricted(
            "write:entities/{name} write:maps/jobs/{name}/* write:sets/*/{name} read:waypoints/*");
    start(A, TRUCK, "truck10@fleet");
    VirtualNode truck = swarm.node(TRUCK);
    join(truck.overlay().updateEntity("truck1", Map.of("x", 1)));
    join(truck.set("parked", String.class).add("truck1"));
    join(swarm.node("truck10@fleet").overlay().updateEntity("truck10", Map.of("x", "secret")));
    join(swarm.node(A).overlay().addWaypoint(Map.of("id", "depot")));
    put(A, "jobs", "truck1/a", "load");
    put(A, "jobs", "truck10/a", "secret");
    put(A, "jobs/truck1", "a", "secret");
    settle();

    assertEquals(
        Set.of("truck1", "truck10"), swarm.node(A).overlay().snapshot().entities().keySet());
    assertTrue(swarm.node(A).set("parked", String.class).contains("truck1"));
    assertMap(Map.of("truck1/a", "load"), "jobs", TRUCK);
    assertEquals(Set.of("depot"), truck.overlay().snapshot().waypoints().keySet());
    assertEquals(4, truck.overlay().snapshot().size());
    assertEquals(7, swarm.node(A).overlay().snapshot().size());
    assertFalse(isOnDisk("secret"));
    assertTrue(truck.readiness().isReady());

    swarm.cut(A, TRUCK);
    restart(TRUCK);
    truck = swarm.node(TRUCK);
    assertForbidden(truck.overlay().updateEntity("truck10", Map.of("x", 1)));
    assertForbidden(truck.overlay().removeWaypoint("depot"));
    assertForbidden(truck.counter("km").add(1));
    assertForbidden(truck.counter("km").remove());
    var counter = truck.counter("km");
    assertThrows(OverlayException.class, counter::value);
    assertThrows(OverlayException.class, () -> counter.subscribe(value -> {}));
    assertForbidden(truck.overlay().raw().merge(OverlaySnapshot.EMPTY));
    assertForbidden(swarm.node(A).overlay().raw().merge(truck.overlay().snapshot()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void aLeafThatStartsOutOfRangeIsReadyOnlyWithTheDataOfItsBase(boolean restricted) {
    rights = restricted ? rights : Rights.ALL;
    start(A, TRUCK);
    worldOf(swarm).disks().slowDown(TRUCK, ofSeconds(1));
    for (String value : List.of("50", "30")) {
      swarm.cut(A, TRUCK);
      put(A, "limits", "speed", value);
      restart(TRUCK);
      settle();
      swarm.heal(A, TRUCK);
      assertTrue(swarm.advanceUntil(() -> swarm.node(TRUCK).readiness().isReady(), ofMinutes(2)));
      assertMap(Map.of("speed", value), "limits", TRUCK);
    }
  }

  @Test
  void awaitDataReturnsWhenTheValuesCanBeRead() {
    start(A, TRUCK);
    worldOf(swarm).disks().slowDown(TRUCK, ofSeconds(1));
    for (String value : List.of("50", "30")) {
      swarm.cutPower(TRUCK);
      put(A, "limits", "speed", value);
      swarm.start(TRUCK);
      swarm.node(TRUCK).awaitData(ofSeconds(60));
      assertMap(Map.of("speed", value), "limits", TRUCK);
    }
  }

  @Test
  void startsAddNothingToAnyVectorAndDoNotStopRetirement() {
    start(A, A, it -> it.replicaRetention(ofSeconds(10)));
    start(TRUCK);
    for (int i = 0; i < 4; i++) {
      restart(TRUCK);
      restart(A);
      put(TRUCK, "own", "start", "" + i);
      settle();
    }
    assertMap(Map.of("start", "3"), "own", A, TRUCK);
    for (String node : List.of(A, TRUCK)) {
      VersionVector vector = swarm.node(node).overlay().snapshot().vector();
      assertEquals(Set.of(node), vector.byNode().keySet());
      assertEquals(2, vector.size());
    }
  }

  @Test
  void listenersHearEachChangeOnce() {
    start(A, TRUCK);
    swarm.cut(A, TRUCK);
    restart(TRUCK);
    List<String> heard = new ArrayList<>();
    swarm
        .node(TRUCK)
        .subscribe(event -> {
          if (event instanceof SwarmEvent.SharedChanged change) {
            heard.add(change.after() == null ? "removed" : change.after().as(String.class));
          }
        });
    put(TRUCK, "own", "k", "away");
    swarm.heal(A, TRUCK);
    settle();
    put(TRUCK, "own", "k", "near");
    settle();
    put(A, "own", "k", "base");
    settle();
    restart(A);
    settle();
    join(map(A, "own").remove("k"));
    settle();
    assertEquals(List.of("away", "near", "base", "removed"), heard);
  }

  @ParameterizedTest
  @ValueSource(ints = {-5, 0, 5})
  @Tag("slow")
  void theLaterWriteWinsWhateverTheClockOfTheLeafShows(int hours) {
    swarm.add(TRUCK);
    swarm.stepClock(TRUCK, ofHours(hours));
    start(A, TRUCK);
    for (int restarts = 0; restarts <= 2; restarts++) {
      put(A, "own", "removed", "seen");
      settle();
      swarm.cut(A, TRUCK);
      if (restarts > 0) {
        restart(TRUCK);
      }
      put(TRUCK, "own", "early", "truck");
      put(A, "own", "late", "base");
      put(A, "own", "removed", "unseen");
      settle();
      put(A, "own", "early", "base");
      put(TRUCK, "own", "late", "truck");
      join(map(TRUCK, "own").remove("removed"));
      if (restarts > 1) {
        restart(TRUCK);
      }
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("early", "base", "late", "truck", "removed", "unseen"), "own", A, TRUCK);
    }
  }

  @Test
  void aFadeDuringTheFirstAnswerBackdatesNoWrite() {
    rights = restricted("write:maps/*/*");
    start(A, TRUCK);
    for (String key : List.of("first", "second")) {
      var base = worldOf(swarm).requireProcess(A);
      base.lose((to, message) -> {
        if (message instanceof FeedMessage.Opened) {
          swarm.cut(A, TRUCK);
        }
        return false;
      });
      restart(TRUCK);
      assertTrue(swarm.advanceUntil(() -> worldOf(swarm).isCut(A, TRUCK), ofSeconds(30)));
      base.lose((to, message) -> false);
      put(A, key, "k", "base");
      swarm.advance(ofSeconds(3));
      put(TRUCK, key, "k", "truck");
      swarm.advance(ofSeconds(1));
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("k", "truck"), key, A, TRUCK);
    }
  }

  @Test
  @Tag("slow")
  void aRepeatThroughAnotherBaseRevivesNothing() {
    start(A, B, TRUCK);
    for (List<String> order : List.of(List.of(A, B), List.of(B, A))) {
      swarm.cut(order.get(1), TRUCK);
      settle();
      join(map(TRUCK, "own").withAck(Ack.ONE).put("k", "once"));
      swarm.cutPower(TRUCK); // The confirmation is not stored yet.
      assertTrue(join(map(order.get(0), "own").remove("k")));
      swarm.cut(order.get(0), TRUCK);
      swarm.heal(order.get(1), TRUCK);
      settle();
      swarm.start(TRUCK);
      settle();
      assertMap(Map.of(), "own", A, B, TRUCK);
    }
  }

  @Test
  void aMajorityIsCountedBehindTheBase() {
    start(A, B, TRUCK);
    for (List<String> order : List.of(List.of(A, B), List.of(B, A))) {
      swarm.cut(order.get(1), TRUCK);
      settle();
      join(map(TRUCK, "own").withAck(Ack.MAJORITY, ofSeconds(1)).put("k", order.get(0)));
      assertMap(Map.of("k", order.get(0)), "own", A, B);
      swarm.cut(A, B);
      var late =
          map(TRUCK, "own").withAck(Ack.ALL, ofMinutes(5)).put("k", "late").toCompletableFuture();
      Throwable why =
          assertThrows(
              CompletionException.class,
              () -> join(map(TRUCK, "own").withAck(Ack.MAJORITY).put("k", "alone")));
      assertInstanceOf(OutcomeUnknownException.class, why.getCause());
      join(map(TRUCK, "own").withAck(Ack.ONE).put("k", "one"));
      assertFalse(late.isDone());
      swarm.healAll();
      join(late);
    }
  }

  @Test
  void aFullQuotaDelaysWritesButNoRemoval() {
    rights = restricted(GRANTS + " quota:1k");
    start(A, TRUCK);
    String large = "x".repeat(700);
    put(TRUCK, "own", "0", large);
    for (int i = 1; i <= 2; i++) {
      put(TRUCK, "own", "" + i, large);
      settle();
      restart(TRUCK);
      settle();
      assertMap(Map.of("" + (i - 1), large), "own", A);
      assertTrue(reports("writes-delayed"));
      join(
          map(i == 1 ? TRUCK : A, "own")
              .withAck(i == 1 ? Ack.ONE : Ack.LOCAL)
              .remove("" + (i - 1)));
      settle();
      assertMap(Map.of("" + i, large), "own", A, TRUCK);
      assertFalse(reports("writes-delayed"));
    }
  }

  @Test
  void aFailingDiskOnEitherSideOnlyDelays() {
    start(A, TRUCK);
    for (String value : List.of("1", "2")) {
      worldOf(swarm).disks().makeReadOnly(A);
      put(TRUCK, "own", "k", value);
      settle();
      assertTrue(reports("feed-stalled"));
      worldOf(swarm).disks().heal(A);
      settle();
      assertMap(Map.of("k", value), "own", A);

      worldOf(swarm).disks().makeReadOnly(TRUCK);
      put(A, "limits", "k", value);
      settle();
      assertMap(Map.of("k", value), "limits", TRUCK);
      worldOf(swarm).disks().heal(TRUCK);
      settle();
      assertFalse(reports("feed-stalled"));
    }
  }

  @Test
  void aForbiddenWriteIsSetAsideAndUnreadableDataLeaveTheDisk() throws JournalException {
    start(A, TRUCK);
    put(A, "limits", "k", "secret");
    put(A, "own", "k", "base");
    for (String value : List.of("first", "second")) {
      settle();
      assertTrue(isOnDisk("secret"));
      swarm.cut(A, TRUCK);
      put(TRUCK, "own", "k", value);
      change(restricted("read:maps/own/*"));
      swarm.heal(A, TRUCK);
      settle();
      assertTrue(reports("write-forbidden"));
      assertFalse(isOnDisk("secret"));
      change(restricted(GRANTS));
      settle();
      assertMap(Map.of("k", "base"), "own", A, TRUCK);
    }
    assertEquals(List.of("first", "second"), setAside());
  }

  @Test
  void aForbiddenWriteStaysUntilTheDiskCanSetItAside() throws JournalException {
    start(A, TRUCK);
    for (String value : List.of("first", "second")) {
      swarm.cut(A, TRUCK);
      put(TRUCK, "own", "k", value);
      worldOf(swarm).disks().makeReadOnly(TRUCK);
      change(restricted("read:maps/*/*"));
      put(A, "limits", "k", value);
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("k", value), "own", TRUCK);
      assertMap(Map.of("k", value), "limits", TRUCK);
      worldOf(swarm).disks().heal(TRUCK);
      settle();
      assertMap(Map.of(), "own", A, TRUCK);
      assertTrue(setAside().contains(value));
      change(restricted(GRANTS));
      settle();
    }
  }

  @Test
  void aTimeToLiveCountsFromTheWriteAlsoOutOfRange() {
    start(A, TRUCK);
    put(A, "own", "short", "old");
    join(map(A, "limits").put("k", "v", ofSeconds(60)));
    settle();
    assertMap(Map.of("k", "v"), "limits", TRUCK);
    swarm.cut(A, TRUCK);
    join(map(TRUCK, "own").put("short", "v", ofSeconds(10)));
    join(map(TRUCK, "own").put("long", "v", ofSeconds(100)));
    settle();
    assertMap(Map.of(), "limits", TRUCK);
    swarm.heal(A, TRUCK);
    settle();
    assertMap(Map.of("long", "v"), "own", A, TRUCK);
    swarm.advance(ofSeconds(22));
    assertMap(Map.of(), "own", A, TRUCK);
  }

  @Test
  @Tag("slow")
  void aReconnectCostsAboutWhatDiffers() {
    start(A);
    Map<String, String> all = new HashMap<>();
    IntStream.range(0, 3_000)
        .forEach(i ->
            all.put(
                "k" + i,
                UUID.nameUUIDFromBytes(("" + i).getBytes(StandardCharsets.UTF_8)).toString()));
    map(A, "limits").asMap().putAll(all);
    start(TRUCK);
    for (int changes : List.of(2, 500)) {
      swarm.leave(TRUCK);
      for (int i = 0; i < changes; i++) {
        map(A, "limits").asMap().remove("k" + 2 * i);
        map(A, "limits").asMap().put("k" + (2 * i + 1), "new");
      }
      settle();
      long before = worldOf(swarm).bytes();
      swarm.start(TRUCK);
      swarm.node(TRUCK).awaitData(ofSeconds(30));
      assertMap(Map.copyOf(map(A, "limits").asMap()), "limits", TRUCK);
      long bytes = worldOf(swarm).bytes() - before;
      assertTrue(bytes < 8_000 + 200L * changes, bytes + " bytes");
    }
  }

  @Test
  void theConfirmationOfAWriteDoesNotEndTheNextOneOfItsKey() {
    start(A, TRUCK);
    for (String value : List.of("1", "2")) {
      swarm.cut(A, TRUCK);
      put(TRUCK, "own", "k", "under way");
      put(TRUCK, "own", "k", value);
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("k", value), "own", A, TRUCK);
    }
  }

  @Test
  void aDelayedWriteIsNoRepeatIfTheAnswerWasLost() {
    start(A, TRUCK);
    for (String key : List.of("1", "2")) {
      change(restricted(GRANTS + " quota:1"));
      settle();
      swarm.cutOneWay(A, TRUCK);
      put(TRUCK, "own", key, "v");
      settle();
      change(restricted(GRANTS));
      restart(TRUCK);
      swarm.healAll();
      settle();
      assertEquals("v", map(A, "own").asMap().get(key));
    }
  }

  @Test
  void aValueWithTheSameTimestampInheritsNoTimeToLive() {
    start(A, TRUCK);
    swarm.cut(A, TRUCK);
    for (int lagMillis = 0; lagMillis < 5; lagMillis++) {
      var stored = map(A, "own").put("" + lagMillis, "lasting");
      swarm.advance(ofMillis(lagMillis));
      join(map(TRUCK, "own").put("" + lagMillis, "brief", ofSeconds(10)));
      join(stored);
      swarm.advance(ofMillis(10));
    }
    swarm.heal(A, TRUCK);
    settle();
    assertMap(Map.copyOf(map(A, "own").asMap()), "own", TRUCK);
  }

  @Test
  void aStopWaitsForTheLastWrite() {
    start(A, TRUCK);
    map(TRUCK, "own").asMap().put("k", "last");
    assertEquals(List.of(), swarm.node(TRUCK).leave().missed());
    assertMap(Map.of("k", "last"), "own", A);
  }
}
