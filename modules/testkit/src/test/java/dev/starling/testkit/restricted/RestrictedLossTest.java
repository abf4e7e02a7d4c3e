package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.message.FeedMessage;
import dev.starling.testkit.support.RestrictedFleet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bases of a restricted leaf begin empty, or die with rounds that nobody else has. */
@Tag("full")
class RestrictedLossTest extends RestrictedFleet {
  private static final String AWAITED = "history-awaited";

  private static Map<String, String> entries(int count) {
    return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "x"));
  }

  private void startEmpty(String base) {
    swarm.kill(base);
    worldOf(swarm).disks().lose(base);
    swarm.start(base);
  }

  private void startWithoutDisk(String base, String hosts) {
    swarm.configure(base, it -> it.rights(rights).discovery("epmd", Map.of("hosts", hosts)));
    swarm.start(base);
  }

  /** The truck is fed by A, which then confirms a position that B never gets. */
  private void loseAPosition(Runnable before) {
    swarm.cut(B, TRUCK);
    settle();
    before.run();
    settle();
    swarm.cut(A, B);
    join(map(TRUCK, "own").withAck(Ack.ONE).put("position", swarm.elapsed().toString()));
    swarm.cutPower(A);
  }

  @Test
  void anEmptyBaseWaitsThroughRestartsForARestore() {
    start(A, TRUCK);
    for (String value : List.of("first", "second")) {
      put(A, "limits", "route", value);
      put(TRUCK, "own", "job", value);
      settle();
      swarm.leave(TRUCK);
      join(map(A, "own").remove("job"));
      var backup = swarm.node(A).overlay().snapshot();
      startEmpty(A);
      swarm.start(TRUCK);
      put(TRUCK, "own", "position", value);
      settle();
      restart(A);
      swarm.advance(ofMinutes(12));
      assertMap(Map.of("route", value), "limits", TRUCK);
      assertMap(Map.of("position", value), "own", A);
      swarm.leave(TRUCK);
      settle();
      assertTrue(reports(A, AWAITED));

      join(swarm.node(A).overlay().raw().merge(backup));
      swarm.start(TRUCK);
      settle();
      assertMap(Map.of("position", value), "own", A, TRUCK);
      assertMap(Map.of("route", value), "limits", A, TRUCK);
      assertFalse(reports(A, AWAITED) || reports("history-lost") || reports("feed-stalled"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWaitEndsAfterADayOrWhenAnOperatorSaysSo(boolean told) {
    start(A, B, TRUCK);
    for (String value : List.of("first", "second")) {
      put(TRUCK, "own", "job", value);
      settle();
      swarm.kill(B);
      startEmpty(A);
      startEmpty(B);
      swarm.advance(ofMinutes(2));
      if (told) {
        restoreNothing(B);
      } else {
        swarm.nodes().forEach(node -> swarm.stepClock(node, ofHours(23)));
        settle();
        assertMap(Map.of(), "own", A, B);
        swarm.nodes().forEach(node -> swarm.stepClock(node, ofHours(1)));
      }
      settle();
      assertMap(Map.of("job", value), "own", A, B, TRUCK);
      assertFalse(reports(A, AWAITED) || reports(B, AWAITED));
    }
  }

  @Test
  void anEstablishedBaseDoesNotWaitInTheFirstDay() {
    start(A, B, TRUCK);
    for (String value : List.of("first", "second")) {
      swarm.cut(A, B);
      swarm.cut(B, TRUCK);
      restart(A);
      join(map(TRUCK, "own").withAck(Ack.ONE, ofMinutes(2)).put("job", value));
      startEmpty(A);
      swarm.healAll();
      swarm.advance(ofMinutes(2));
      assertMap(Map.of("job", value), "own", A, B, TRUCK);
    }
  }

  @Test
  void aBaseWithoutADataDirectoryWaitsForAPartnerThatHasOne() {
    swarm.add(A, B, TRUCK);
    startWithoutDisk(A, A + "," + B);
    start(TRUCK, A + "," + B, it -> {});
    settle();
    start(B, A + "," + B, it -> {});
    for (String value : List.of("first", "second")) {
      put(A, "limits", "route", value);
      settle();
      swarm.kill(B);
      restart(A);
      swarm.advance(ofMinutes(12));
      assertMap(Map.of("route", value), "limits", TRUCK);
      assertTrue(reports(A, AWAITED));
      swarm.start(B);
      settle();
      assertFalse(reports(A, AWAITED) || reports("history-lost"));
    }
  }

  @Test
  void aSwarmWithoutDataDirectoriesWaitsForNothing() {
    swarm.add(A);
    startWithoutDisk(A, A);
    start(TRUCK);
    map(A, "limits").asMap().putAll(entries(3));
    put(TRUCK, "own", "job", "open");
    settle();
    for (int routes : new int[] {2, 0}) {
      restart(A);
      map(A, "limits").asMap().putAll(entries(routes));
      settle();
      assertMap(entries(routes), "limits", TRUCK);
      assertMap(Map.of("job", "open"), "own", A);
    }
  }

  @Test
  void aDeadBasePutsOnlyItsLastKeysInDoubtAmongThousands() {
    start(A, B, TRUCK);
    for (int i = 0; i < 2; i++) {
      loseAPosition(() -> map(TRUCK, "own").asMap().putAll(entries(2_000)));
      String position = map(TRUCK, "own").asMap().get("position");
      entries(1_999).keySet().forEach(map(B, "own")::remove);
      swarm.leave(TRUCK);
      swarm.start(TRUCK);
      swarm.heal(B, TRUCK);
      settle();
      assertMap(Map.of("k1999", "x", "position", position), "own", TRUCK);
      assertTrue(swarm.node(TRUCK).problems().toString().contains("maps/own/position"));
      swarm.healAll();
      startEmpty(A);
      swarm.advance(ofMinutes(2));
      assertMap(Map.of("k1999", "x", "position", position), "own", A, B, TRUCK);
    }
  }

  @Test
  void besideADeadBaseARemovalIsConfirmedAndItsKeyIsFreeAgain() {
    start(A, B, TRUCK);
    loseAPosition(() -> put(TRUCK, "own", "job", "open"));
    swarm.heal(B, TRUCK);
    settle();
    put(TRUCK, "own", "position", "next");
    for (String value : List.of("first", "second")) {
      join(map(TRUCK, "own").withAck(Ack.ONE, ofSeconds(5)).remove("job"));
      put(B, "own", "job", value);
      settle();
      assertMap(Map.of("job", value, "position", "next"), "own", B, TRUCK);
      assertFalse(reports("feed-stalled"));
    }
  }

  @Test
  void aRemovalIsRepeatedIfTheAbsentBaseMayHaveACopyOfItsValue() {
    start(A, B, TRUCK);
    swarm.cut(B, TRUCK);
    settle();
    swarm.cut(A, B);
    join(map(TRUCK, "own").withAck(Ack.ONE).put("position", "here"));
    worldOf(swarm).requireProcess(A).lose((to, message) -> message instanceof FeedMessage.Written);
    put(TRUCK, "own", "job", "open");
    swarm.advance(ofSeconds(1));
    swarm.kill(A);
    swarm.healAll();
    settle();
    join(map(TRUCK, "own").remove("job"));
    settle();
    swarm.start(A);
    swarm.advance(ofMinutes(1));
    assertMap(Map.of("position", "here"), "own", A, B, TRUCK);
  }

  @ParameterizedTest
  @ValueSource(strings = {B, TRUCK})
  void aRemovalIsRepeatedIfTheAbsentBaseHasAnEarlierValue(String writer) {
    start(A, B, TRUCK);
    loseAPosition(() -> {});
    swarm.heal(B, TRUCK);
    for (String value : List.of("first", "second")) {
      put(writer, "own", "position", value);
      settle();
    }
    swarm.leave(TRUCK);
    swarm.start(TRUCK);
    join(map(TRUCK, "own").remove("position"));
    settle();
    swarm.healAll();
    swarm.start(A);
    swarm.advance(ofMinutes(1));
    assertMap(Map.of(), "own", A, B, TRUCK);
  }

  @Test
  void restartsOfABaseDoNotMakeTheRequestsGrow() {
    start(A, B, TRUCK);
    swarm.leave(B);
    List<FeedMessage.Open> opened = sent(TRUCK, FeedMessage.Open.class);
    for (int i = 0; i < 20; i++) {
      restart(A);
      join(map(TRUCK, "own").withAck(Ack.ONE, ofMinutes(2)).put("k" + i, "x"));
    }
    assertEquals(8, opened.stream().mapToInt(open -> open.asked().size()).max().orElseThrow());
    swarm.start(B);
    loseAPosition(() -> {});
    entries(20).keySet().forEach(map(B, "own")::remove);
    swarm.heal(B, TRUCK);
    settle();
    assertEquals(1, map(TRUCK, "own").size());
  }

  @Test
  void theRoundsOfKeysGiveWayToValuesInAFullStore() {
    start(A);
    start(TRUCK, A, it -> it.storeMemory(1 << 20));
    map(A, "limits").asMap().putAll(entries(6_000));
    settle();
    assertTrue(reports("feed-stalled"));
    int notes = swarm.node(TRUCK).overlay().snapshot().store().size() - map(TRUCK, "limits").size();
    assertTrue(notes < 16, notes + " notes");
  }
}
