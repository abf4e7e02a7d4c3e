package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.restricted.base.HistoryWait;
import dev.starling.crdt.CausalStore;
import dev.starling.testkit.support.RestrictedFleet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history of a restricted leaf reaches its base late, or in parts. */
@Tag("full")
class RestrictedLateHistoryTest extends RestrictedFleet {
  private static final String FULL = "truck0@fleet";
  private static final String AWAITED = "history-awaited";

  RestrictedLateHistoryTest() {
    rights =
        Rights.parse(
            "base@* all\n%s send-own write\n%s restricted %s\nunlisted refuse"
                .formatted(FULL, TRUCK, GRANTS));
  }

  private void destroy(String base) {
    swarm.kill(base);
    worldOf(swarm).disks().lose(base);
  }

  /** The full leaf is switched off before a route is made and a job is processed. */
  private void leaveAnOldCopy(String route) {
    swarm.leave(FULL);
    put(A, "limits", "route", route);
    put(TRUCK, "own", "job", "done");
    settle();
    swarm.leave(TRUCK);
    join(map(A, "own").remove("job"));
    settle();
  }

  private void assertWaits(String route) {
    swarm.advance(ofMinutes(12));
    assertMap(Map.of("route", route), "limits", TRUCK);
    assertMap(Map.of(), "own", A);
    assertTrue(reports(A, AWAITED) || reports(B, AWAITED));
  }

  @Test
  void theOldCopyOfAFullLeafDoesNotEndTheWaitForAPartner() {
    start(A, B, TRUCK, FULL);
    for (String route : List.of("first", "second")) {
      leaveAnOldCopy(route);
      swarm.kill(B);
      destroy(A);
      Stream.of(A, FULL, TRUCK).forEach(swarm::start);
      assertWaits(route);
      swarm.start(B);
      settle();
      assertMap(Map.of("route", route), "limits", A, TRUCK);
      assertMap(Map.of(), "own", A, TRUCK);
      assertFalse(reports(A, AWAITED));
    }
  }

  /** The second time, the old copy also says that a restore has ended the wait. */
  @Test
  void twoEmptyBasesWithAnOldCopyWaitThroughRestartsUntilTheyAreTold() {
    start(A, B, TRUCK, FULL);
    for (String route : List.of("first", "second")) {
      leaveAnOldCopy(route);
      Stream.of(A, B).forEach(this::destroy);
      Stream.of(A, B, FULL, TRUCK).forEach(swarm::start);
      assertWaits(route);
      swarm.leave(FULL);
      Stream.of(A, B).forEach(this::restart);
      assertWaits(route);
      restoreNothing(B);
      settle();
      assertMap(Map.of("job", "done"), "own", A, B, TRUCK);
      assertFalse(reports(A, AWAITED) || reports(B, AWAITED));
      join(map(A, "own").remove("job"));
      swarm.start(FULL);
      settle();
    }
  }

  @Test
  void aSecondEmptyBaseThatComesLaterAndHasNoLeafDoesNotEndTheWait() {
    start(A, B, TRUCK, FULL);
    swarm.cut(B, TRUCK);
    leaveAnOldCopy("north");
    Stream.of(A, B).forEach(this::destroy);
    Stream.of(A, FULL, TRUCK).forEach(swarm::start);
    for (int i = 0; i < 2; i++) {
      assertWaits("north");
      destroy(B);
      swarm.start(B);
    }
    assertWaits("north");
  }

  @Test
  void aFullLeafThatComesAfterTheHistoryBeginsNoWait() {
    start(A, TRUCK);
    for (String value : List.of("first", "second")) {
      var backup = swarm.node(A).overlay().snapshot();
      put(TRUCK, "own", "job", value);
      settle();
      destroy(A);
      swarm.start(A);
      settle();
      join(swarm.node(A).overlay().raw().merge(backup));
      start(FULL);
      assertMap(Map.of("job", value), "own", A, TRUCK);
      swarm.leave(FULL);
    }
  }

  @Test
  void aReplacedBaseBesideItsPartnerDoesNotWaitBecauseOfAFullLeaf() {
    start(A, B, TRUCK, FULL);
    for (String value : List.of("first", "second")) {
      swarm.advance(ofMinutes(1));
      Stream.of(B, FULL).forEach(node -> swarm.cut(A, node));
      swarm.cut(B, TRUCK);
      settle();
      join(map(TRUCK, "own").withAck(Ack.ONE, ofMinutes(2)).put("position", value));
      destroy(A);
      swarm.healAll();
      swarm.start(A);
      swarm.advance(ofMinutes(2));
      assertMap(Map.of("position", value), "own", A, B, TRUCK);
    }
  }

  @Test
  void keysLeaveDoubtWhenTheChangeOfAnotherWriterArrives() {
    start(A, B, TRUCK, FULL);
    for (String value : List.of("first", "second")) {
      swarm.cut(B, TRUCK);
      swarm.cut(B, FULL);
      settle();
      put(TRUCK, "own", "job", value);
      settle();
      // B gets the notes of A, but not the change of the full leaf that they name.
      worldOf(swarm)
          .requireProcess(A)
          .lose((to, message) -> to.equals(B) && message.toString().contains("speed"));
      put(FULL, "limits", "speed", value);
      swarm.advance(ofSeconds(2));
      swarm.cut(A, B);
      join(map(TRUCK, "own").withAck(Ack.ONE).put("position", value));
      swarm.kill(A);
      join(map(B, "own").remove("job"));
      swarm.heal(B, TRUCK);
      settle();
      assertEquals(value, map(TRUCK, "own").asMap().get("job"), "the job is in doubt");
      swarm.heal(B, FULL);
      settle();
      assertMap(Map.of("position", value), "own", TRUCK);
      swarm.healAll();
      swarm.start(A);
      settle();
    }
  }

  @Test
  void theEndOfTheWaitDoesNotOvertakeARestoredHistory() {
    start(A, B, TRUCK);
    Random random = new Random(1);
    for (int i = 0; i < 400; i++) {
      put(A, "other", "k" + i, random.longs(50).boxed().toList().toString());
    }
    put(A, "limits", "route", "north");
    settle();
    // A backup of an earlier release has no note of its beginning.
    var whole = swarm.node(A).overlay().snapshot().store();
    var saved = new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(whole.vector());
    whole.forEach(write -> {
      if (!write.key().equals(HistoryWait.KEY)) {
        saved.add(write);
      }
    });
    for (int i = 0; i < 2; i++) {
      Stream.of(A, B).forEach(this::destroy);
      swarm.cut(A, TRUCK);
      Stream.of(A, B).forEach(swarm::start);
      swarm.link(A).rate(64_000);
      swarm.advance(ofMinutes(2));
      join(swarm.node(A).overlay().raw().merge(new OverlaySnapshot(saved.toStore())));
      restoreNothing(A);
      for (int second = 0; second < 100; second++) {
        swarm.advance(ofSeconds(1));
        assertMap(Map.of("route", "north"), "limits", TRUCK);
      }
      assertMap(Map.of("route", "north"), "limits", B);
    }
  }

  @Test
  void aRemovalIsTheLeafsOwnWhileItStillStoresThatOfTheBase() {
    start(A, TRUCK);
    worldOf(swarm).disks().slowDown(TRUCK, ofSeconds(1));
    for (String value : List.of("first", "second")) {
      put(TRUCK, "own", "job", value);
      settle();
      var backup = swarm.node(A).overlay().snapshot();
      join(map(A, "own").remove("job"));
      swarm.advance(Duration.ofMillis(10));
      assertMap(Map.of("job", value), "own", TRUCK);
      join(map(TRUCK, "own").remove("job"));
      settle();
      destroy(A);
      swarm.start(A);
      settle();
      join(swarm.node(A).overlay().raw().merge(backup));
      settle();
      assertMap(Map.of(), "own", A, TRUCK);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {A, TRUCK})
  void afterARestoreALeafRepeatsOnlyItsOwnRemovals(String remover) {
    start(A, TRUCK);
    for (String value : List.of("first", "second")) {
      put(TRUCK, "own", "job", value);
      settle();
      var backup = swarm.node(A).overlay().snapshot();
      join(map(remover, "own").remove("job"));
      settle();
      destroy(A);
      swarm.start(A);
      settle();
      join(swarm.node(A).overlay().raw().merge(backup));
      settle();
      assertMap(remover.equals(A) ? Map.of("job", value) : Map.of(), "own", A, TRUCK);
    }
  }
}
