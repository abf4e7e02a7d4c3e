package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.core.message.FeedMessage;
import dev.starling.testkit.support.RestrictedFleet;
import dev.starling.testkit.world.HostClock;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restricted leaf with short lives, a wrong clock, a narrow link, a full store or no disk. */
@Tag("full")
class RestrictedLimitsTest extends RestrictedFleet {
  private static Map<String, String> entries(String prefix, int count, int characters) {
    SplittableRandom random = new SplittableRandom(1);
    Map<String, String> all = new HashMap<>();
    for (int i = 0; i < count; i++) {
      byte[] bytes = new byte[characters / 2];
      random.nextBytes(bytes);
      all.put(prefix + i, HexFormat.of().formatHex(bytes));
    }
    return all;
  }

  @Test
  void aVehicleThatNeverRunsForAMinuteRepeatsNoOldWrite() {
    start(A, TRUCK);
    for (int life = 0; life < 12; life++) {
      swarm.cut(A, TRUCK);
      restart(TRUCK);
      put(TRUCK, "own", "k" + life, "v");
      swarm.heal(A, TRUCK);
      swarm.advance(ofSeconds(20));
    }
    restart(TRUCK);
    List<FeedMessage.Writes> batches = sent(TRUCK, FeedMessage.Writes.class);
    map(A, "own").asMap().clear();
    settle();
    assertMap(Map.of(), "own", A, TRUCK);
    assertTrue(batches.size() <= 1, batches::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWrongClockEndsNoUnsentWrite(boolean withoutDate) {
    start(A, TRUCK);
    HostClock clock = worldOf(swarm).clockOf(TRUCK);
    for (int i = 0; i < 2; i++) {
      swarm.cut(A, TRUCK);
      if (withoutDate) {
        clock.step(-clock.millis());
        restart(TRUCK);
      }
      join(map(TRUCK, "own").put("k", "v", ofMinutes(3)));
      clock.correct();
      swarm.stepClock(TRUCK, ofHours(withoutDate ? 0 : 5));
      restart(TRUCK);
      settle();
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("k", "v"), "own", A, TRUCK);
      swarm.advance(ofMinutes(3));
      assertMap(Map.of(), "own", A, TRUCK);
    }
  }

  @Test
  void anExpiredWriteOfUnknownAgeRemovesNoLaterValue() {
    start(A, TRUCK);
    for (String value : List.of("1", "2")) {
      swarm.cut(A, TRUCK);
      restart(TRUCK);
      join(map(TRUCK, "own").put("k", "truck", ofSeconds(10)));
      settle();
      put(A, "own", "k", value);
      swarm.stepClock(TRUCK, ofHours(5));
      restart(TRUCK);
      swarm.heal(A, TRUCK);
      settle();
      assertMap(Map.of("k", value), "own", A, TRUCK);
    }
  }

  @Test
  void aFailureOfTheDiskLeavesTheAgeOfAWriteKnown() {
    start(A, TRUCK);
    for (String value : List.of("1", "2")) {
      swarm.cut(A, TRUCK);
      swarm.stepClock(TRUCK, ofHours(5));
      restart(TRUCK);
      put(TRUCK, "own", "k", "earlier");
      worldOf(swarm).disks().makeReadOnly(TRUCK);
      assertThrows(CompletionException.class, () -> put(TRUCK, "own", "k", "refused"));
      settle();
      put(A, "own", "k", value);
      swarm.healAll();
      settle();
      assertMap(Map.of("k", value), "own", A, TRUCK);
    }
  }

  @Test
  void anInvalidValueIsRefusedAlsoIfItReplacesALargerOne() {
    start(A, TRUCK);
    String large = "x".repeat(60_000);
    put(TRUCK, "own", "k", large);
    for (String invalid : List.of("\ud800", "€".repeat(25_000))) {
      assertThrows(CompletionException.class, () -> put(TRUCK, "own", "k", invalid));
    }
    settle();
    assertMap(Map.of("k", large), "own", A, TRUCK);
  }

  @Test
  void aWriteThatWaitsForRoomYieldsToALaterValueAndExpires() {
    rights = restricted(GRANTS + " quota:1k");
    start(A, TRUCK);
    for (String value : List.of("1", "2")) {
      put(TRUCK, "own", "k", "x".repeat(2_000));
      settle();
      put(A, "own", "k", value);
      settle();
      assertMap(Map.of("k", value), "own", A, TRUCK);
      join(map(TRUCK, "own").put("k", "x".repeat(2_000), ofSeconds(10)));
      settle();
      assertMap(Map.of(), "own", A, TRUCK);
      assertFalse(reports("writes-delayed"));
    }
  }

  @Test
  void shortContactsOnANarrowLinkAddUp() {
    start(A, TRUCK);
    swarm.cutPower(TRUCK);
    swarm.link(TRUCK).rate(20_000).roundTrip(ofMillis(200));
    Map<String, String> all = entries("k", 3_000, 16);
    map(A, "limits").asMap().putAll(all);
    for (int contact = 0;
        contact < 45 && (contact == 0 || map(TRUCK, "limits").size() < all.size());
        contact++) {
      restart(TRUCK);
      swarm.advance(ofSeconds(8));
    }
    assertEquals(all.size(), map(TRUCK, "limits").size());
  }

  @Test
  void aResumedComparisonReturnsToTheFirstKeys() {
    start(A, TRUCK);
    map(A, "limits").asMap().putAll(entries("k", 500, 2));
    for (int characters : List.of(4, 6)) {
      settle();
      restart(TRUCK);
      map(A, "limits").asMap().putAll(entries("k", 500, characters));
      worldOf(swarm)
          .requireProcess(TRUCK)
          .lose((to, message) -> message instanceof FeedMessage.Page page && page.last() == null);
      settle();
      swarm.cutPower(TRUCK);
      join(map(A, "limits").remove("k0"));
      swarm.start(TRUCK);
      swarm.node(TRUCK).awaitData(ofSeconds(10));
      swarm.advance(ofMillis(100));
      assertMap(Map.copyOf(map(A, "limits").asMap()), "limits", TRUCK);
    }
  }

  @Test
  void tooManyChangedKeysLeadToAComparison() {
    start(A, TRUCK);
    List<FeedMessage.Open> opened = sent(TRUCK, FeedMessage.Open.class);
    for (int i = 1; i <= 2; i++) {
      map(A, "limits").asMap().putAll(entries("k", 1_200, 2));
      settle();
      map(A, "limits").asMap().clear();
      settle();
      assertMap(Map.of(), "limits", TRUCK);
      assertEquals(i, opened.size());
    }
  }

  @Test
  void eachDroppedBatchIsRepeatedAsSoonAsTheFirst() {
    start(A, TRUCK);
    var truck = worldOf(swarm).requireProcess(TRUCK);
    for (String value : List.of("1", "2", "3")) {
      truck.lose((to, message) -> message instanceof FeedMessage.Writes);
      put(TRUCK, "own", "k", value);
      settle();
      truck.lose((to, message) -> false);
      swarm.advance(ofMinutes(2));
      assertMap(Map.of("k", value), "own", A);
    }
  }

  @Test
  void manyWritesTravelInBoundedBatches() {
    start(A, TRUCK);
    List<FeedMessage.Writes> batches = sent(TRUCK, FeedMessage.Writes.class);
    Map<String, String> all = entries("k", 300, 300);
    map(TRUCK, "own").asMap().putAll(all);
    settle();
    assertMap(all, "own", A);
    assertTrue(batches.stream().allMatch(batch -> batch.items().size() <= 12_000 / 300));
  }

  @ParameterizedTest
  @ValueSource(strings = {A, TRUCK})
  void aFullStoreOnlyDelays(String full) {
    for (String node : List.of(A, TRUCK)) {
      start(node, A, it -> it.storeMemory(node.equals(full) ? 1 << 20 : 64 << 20));
    }
    String writer = full.equals(A) ? TRUCK : A;
    String code = full.equals(A) ? "writes-delayed" : "feed-stalled";
    change(restricted(GRANTS + " quota:9m"));
    for (int i = 0; i < 2; i++) {
      map(writer, "own").asMap().putAll(entries("k", 24, 50_000));
      swarm.advance(ofMinutes(7));
      assertTrue(reports(code));
      Set<String> arrived = Set.copyOf(map(full, "own").asMap().keySet());
      List<String> kept =
          map(writer, "own").asMap().keySet().stream()
              .filter(key -> !arrived.contains(key))
              .limit(2)
              .toList();
      map(writer, "own").asMap().keySet().retainAll(kept);
      swarm.advance(ofMinutes(3));
      assertEquals(Set.copyOf(kept), Set.copyOf(map(full, "own").asMap().keySet()));
      assertFalse(reports(code));
    }
  }

  @Test
  void aRemovalThatIsLostWithItsBaseIsReported() {
    start(A, TRUCK);
    put(A, "own", "k", "v");
    worldOf(swarm).disks().save(A);
    for (int i = 0; i < 2; i++) {
      settle();
      join(map(TRUCK, "own").remove("k"));
      swarm.advance(ofMinutes(2));
      swarm.kill(A);
      worldOf(swarm).startFromSavedDisk(A);
      settle();
      assertTrue(reports("history-lost"));
    }
  }

  @Test
  void nodesWithoutADiskRefillEachOtherAndPromiseNoFile() {
    swarm.add(A, TRUCK);
    for (String node : List.of(A, TRUCK)) {
      swarm.configure(
          node,
          it -> it.leaf(node.equals(TRUCK)).rights(rights).discovery("epmd", Map.of("hosts", A)));
      swarm.start(node);
    }
    for (String node : List.of(TRUCK, A, TRUCK, A)) {
      put(TRUCK, "own", "k", node);
      put(A, "limits", "k", node);
      settle();
      swarm.kill(node);
      swarm.start(node);
      settle();
      assertMap(Map.of("k", node), "own", A, TRUCK);
    }
    assertTrue(reports("history-lost"));
    assertFalse(swarm.node(TRUCK).problems().toString().contains("starling recover"));
  }

  @Test
  void aPeerThatMayNotWriteErasesNothingByItsGrants() {
    swarm.add(A, B, TRUCK);
    start(A);
    start(
        TRUCK,
        A + "," + B,
        it -> it.rights(Rights.parse(A + " all\n" + B + " send\ntruck*@fleet restricted")));
    put(A, "limits", "k", "v");
    settle();
    swarm.kill(A);
    put(TRUCK, "own", "k", "v");
    start(B, B, it -> it.rights(restricted("tag:x")));
    swarm.advance(ofMinutes(2));
    assertMap(Map.of("k", "v"), "limits", TRUCK);
    assertMap(Map.of("k", "v"), "own", TRUCK);
  }
}
