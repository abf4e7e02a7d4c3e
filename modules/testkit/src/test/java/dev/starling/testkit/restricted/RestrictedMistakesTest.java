package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.journal.JournalException;
import dev.starling.testkit.support.RestrictedFleet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One mistake in the rights, or one faulty vehicle, harms nothing else. */
@Tag("slow")
class RestrictedMistakesTest extends RestrictedFleet {
  private static final Rights MISTYPED =
      Rights.parse("base@* all\ntruk*@fleet restricted " + GRANTS + "\nunlisted refuse");
  private static final String TWO_PARTS = "write:maps/jobs/{name}/* write:maps/hazards/* quota:1k";
  private static final String LARGE = "x".repeat(700);

  private void restartWith(Rights own) {
    swarm.cutPower(TRUCK);
    start(TRUCK, A, it -> it.rights(own));
    settle();
  }

  private long unsent() {
    return swarm.node(TRUCK).unsentWrites().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void startsWithMistypedOrForgottenRightsCostNothing(boolean inRange) throws JournalException {
    start(A, TRUCK);
    for (String value : List.of("1", "2")) {
      put(A, "limits", "route", value);
      map(A, "own").asMap().putAll(Map.of("done", value, "dropped", value, "edited", value));
      settle();
      swarm.cut(A, TRUCK);
      join(map(TRUCK, "own").remove("done"));
      put(TRUCK, "own", "unsent", value);
      put(TRUCK, "own", "dropped", "unsent");
      swarm.cutPower(TRUCK);
      if (inRange) {
        swarm.heal(A, TRUCK);
      }
      start(TRUCK, A, it -> it.rights(MISTYPED));
      assertMap(Map.of(), "limits", TRUCK);
      settle();
      restartWith(Rights.ALL); // Without any rights of its own, it accepts writes.
      assertTrue(reports("removals-lost"));
      join(map(TRUCK, "own").remove("dropped"));
      put(TRUCK, "own", "edited", "meanwhile");
      put(TRUCK, "own", "added", value);
      put(TRUCK, "forbidden", "k", value);

      swarm.cut(A, TRUCK);
      restartWith(rights);
      Map<String, String> own = Map.of("unsent", value, "edited", "meanwhile", "added", value);
      assertMap(Map.of("route", value), "limits", TRUCK);
      assertMap(own, "own", TRUCK);
      assertFalse(reports("removals-lost"));
      restart(TRUCK);
      swarm.heal(A, TRUCK);
      settle();
      assertMap(own, "own", A, TRUCK);
      assertMap(Map.of(), "forbidden", A, TRUCK);
      assertEquals(0, unsent());
    }
    assertEquals(List.of("1", "2"), setAside());
  }

  @Test
  void theRestrictedStoreEndsWhenABaseAcceptsTheReplica() {
    start(A, TRUCK);
    for (String value : List.of("first secret", "second secret")) {
      put(A, "limits", "k", value);
      settle();
      swarm.cutPower(TRUCK);
      swarm.cut(A, TRUCK);
      join(map(A, "limits").remove("k"));
      change(Rights.ALL);
      restartWith(rights);
      assertTrue(isOnDisk(value));
      swarm.heal(A, TRUCK);
      settle();
      assertFalse(isOnDisk(value));

      swarm.cut(A, TRUCK);
      change(restricted(GRANTS));
      restartWith(rights);
      assertMap(Map.of(), "limits", TRUCK);
      swarm.heal(A, TRUCK);
    }
  }

  @Test
  void aFullCommonMapDelaysNoKeyOfTheVehicleItself() {
    rights = restricted(TWO_PARTS);
    start(A, TRUCK);
    put(A, "hazards", "flood", LARGE + LARGE);
    put(TRUCK, "jobs", "truck1/0", LARGE);
    put(TRUCK, "hazards", "ice", "x");
    List<FeedMessage.Writes> batches = sent(TRUCK, FeedMessage.Writes.class);
    for (int i = 1; i <= 2; i++) {
      put(TRUCK, "jobs", "truck1/" + i, LARGE);
      settle();
      assertMap(Map.of("truck1/" + (i - 1), LARGE), "jobs", A);
      assertEquals(2, unsent());
      join(map(A, "jobs").remove("truck1/" + (i - 1)));
      settle();
      assertMap(Map.of("truck1/" + i, LARGE), "jobs", A);
      assertTrue(reports("writes-delayed"));
    }
    assertTrue(batches.size() <= 6, "a write is not repeated while its own part is full");
  }

  @Test
  void fullKeysOfTheVehicleItselfDelayNoCommonKey() {
    rights = restricted(TWO_PARTS);
    start(A, TRUCK);
    put(A, "jobs", "truck1/large", LARGE + LARGE);
    put(TRUCK, "jobs", "truck1/small", "x");
    put(TRUCK, "hazards", "0", LARGE);
    for (int i = 1; i <= 2; i++) {
      put(TRUCK, "hazards", "" + i, LARGE);
      settle();
      restart(TRUCK);
      assertMap(Map.of("" + (i - 1), LARGE), "hazards", A);
      join(map(A, "hazards").remove("" + (i - 1)));
      settle();
      assertMap(Map.of("" + i, LARGE), "hazards", A);
      assertEquals(1, map(A, "jobs").size());
    }
  }

  @Test
  void aChangeOfGrantsLogsWhatItErases() {
    start(A, TRUCK);
    map(A, "limits").asMap().putAll(Map.of("a", "1", "b", "2"));
    put(A, "own", "k", "v");
    List<String> log = new ArrayList<>();
    worldOf(swarm).requireProcess(TRUCK).core().problems().logNoticesTo(log::add);
    for (int i = 0; i < 2; i++) {
      settle();
      change(restricted("tag:x"));
      settle();
      change(restricted(GRANTS));
      settle();
      assertEquals(
          List.of(
              "this restricted leaf has erased 3 keys that it may no longer read: 2 under the"
                  + " grant read:maps/limits/*, 1 under the grant write:maps/own/*"),
          log);
      assertEquals(List.of(), swarm.node(TRUCK).problems());
      log.clear();
    }
  }

  @Test
  void unsentWritesCountsEachKeyUntilABaseHasIt() {
    start(A, TRUCK);
    assertEquals(OptionalLong.empty(), swarm.node(A).unsentWrites());
    for (String value : List.of("1", "2")) {
      put(A, "own", "done", value);
      settle();
      assertEquals(0, unsent());
      swarm.cut(A, TRUCK);
      put(TRUCK, "own", "k", "replaced");
      put(TRUCK, "own", "k", value);
      join(map(TRUCK, "own").remove("done"));
      assertEquals(2, unsent());
      restart(TRUCK);
      assertEquals(2, unsent());
      swarm.heal(A, TRUCK);
      settle();
      assertEquals(0, unsent());
    }
  }

  @Test
  void theValuesOfAFormerReplicaCountAsUnsentUntilABaseAnswers() {
    rights = Rights.ALL;
    start(A, TRUCK);
    assertEquals(OptionalLong.empty(), swarm.node(TRUCK).unsentWrites());
    put(A, "limits", "k", "v");
    settle();
    swarm.cut(A, TRUCK);
    List.of("a", "b").forEach(key -> put(TRUCK, "own", key, "1"));
    change(restricted(GRANTS));
    restartWith(rights);
    assertEquals(2, unsent());
    List.of("b", "c").forEach(key -> put(TRUCK, "own", key, "2"));
    assertEquals(3, unsent());
    restart(TRUCK);
    assertEquals(3, unsent());
    swarm.heal(A, TRUCK);
    settle();
    assertEquals(0, unsent());
  }

  @Test
  void aFormerLeaderSendsAndGetsNoHiddenEntries() {
    rights = Rights.ALL;
    start(A, A, it -> {});
    start(TRUCK, A, it -> it.leaf(false));
    settle();
    swarm.cut(A, TRUCK);
    settle();
    join(map(TRUCK, "own").async().putIfAbsent("a", "1"));
    assertTrue(hasHiddenEntries(TRUCK));
    change(restricted(GRANTS));
    restartWith(rights);
    assertEquals(1, unsent());
    swarm.heal(A, TRUCK);
    settle();
    join(map(A, "own").async().putIfAbsent("b", "2"));
    settle();
    assertMap(Map.of("a", "1", "b", "2"), "own", A, TRUCK);
    assertTrue(hasHiddenEntries(A));
    assertFalse(hasHiddenEntries(TRUCK));
  }

  private boolean hasHiddenEntries(String node) {
    return swarm.node(node).overlay().snapshot().store().range(0, Integer.MAX_VALUE).stream()
        .anyMatch(write -> AtomicEntries.includes(write.key()));
  }

  @Test
  void theRemovalsOfAFormerReplicaCountUntilTheyAreSent() {
    rights = Rights.ALL;
    start(A, TRUCK);
    put(A, "own", "done", "v");
    settle();
    swarm.cut(A, TRUCK);
    join(map(TRUCK, "own").remove("done"));
    change(restricted(GRANTS));
    restartWith(rights);
    assertEquals(1, unsent());
    swarm.heal(A, TRUCK);
    settle();
    assertEquals(0, unsent());
    assertMap(Map.of(), "own", A);
  }

  /** Moves the card of a vehicle that is off into another one. */
  private void moveCard(String from, String to) {
    swarm.cutPower(from);
    if (!swarm.nodes().contains(to)) {
      swarm.add(to);
    }
    swarm.cut(A, to);
    worldOf(swarm).disks().swap(from, to);
    start(to, A, it -> {});
    settle();
  }

  @Test
  void aRenamedUnitKeepsOnlyWhatItsNewNameMayRead() {
    rights = restricted("to:base@* write:maps/jobs/{name}/* write:maps/hazards/*");
    start(A, TRUCK);
    for (int i = 1; i <= 2; i++) {
      String from = "truck" + i + "@fleet";
      String to = "truck" + (i + 1) + "@fleet";
      put(A, "jobs", "truck" + (i + 1) + "/job", "open");
      swarm.cut(A, from);
      put(from, "jobs", "truck" + i + "/report", "unsent");
      put(from, "hazards", "ice", from);
      String id = join(swarm.node(from).outbox().send(A, "fuel", ofDays(1)));
      moveCard(from, to);
      for (int start = 0; start < 3; start++) {
        restart(to);
        settle();
        String told = swarm.node(to).problems().toString();
        assertTrue(told.contains("was " + from + ", and has 1 pending message of"), told);
      }
      join(swarm.node(to).outbox().cancel(id));
      join(swarm.node(to).outbox().send("base@absent", "new", ofMinutes(4)));
      restart(to);
      swarm.heal(A, to);
      settle();

      assertMap(Map.of("truck" + (i + 1) + "/job", "open"), "jobs", to);
      assertMap(Map.of("ice", from), "hazards", A, to);
      assertTrue(reports(to, "write-forbidden"));
      assertFalse(reports(to, "writes-delayed") || reports(to, "messages-of-old-name"));
      assertFalse(reports(A, "write-forbidden"));
      swarm.advance(ofMinutes(5));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"truck11@fleet", "truk1@fleet"})
  void aMistypedNameCostsNothingOutOfRange(String mistyped) {
    rights = restricted("to:base@* write:maps/jobs/{name}/*");
    start(A, TRUCK);
    for (String value : List.of("1", "2")) {
      map(A, "jobs").asMap().putAll(Map.of("truck1/open", value, "truck1/done", value));
      settle();
      swarm.cut(A, TRUCK);
      join(map(TRUCK, "jobs").remove("truck1/done"));
      join(swarm.node(TRUCK).outbox().send(A, "fuel", ofDays(1)));
      moveCard(TRUCK, mistyped);
      moveCard(mistyped, TRUCK);
      assertMap(Map.of("truck1/open", value), "jobs", TRUCK);
      assertFalse(reports("messages-of-old-name"));
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("truck1/open", value), "jobs", A, TRUCK);
    }
  }
}
