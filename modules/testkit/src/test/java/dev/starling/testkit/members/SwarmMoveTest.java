package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmException;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.SetAsideContent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A truck that was in the swarm "bench" gets another swarm name. */
class SwarmMoveTest {
  private VirtualSwarm swarm = new VirtualSwarm(1, false, Quorum.ONE);
  private Duration retention = ofDays(1);
  private final List<Value> received = new ArrayList<>();

  private void start(String node, String name, String hosts, boolean leaf) {
    if (!swarm.nodes().contains(node)) {
      swarm.add(node);
    }
    swarm.configure(
        node,
        it -> {
          it.replicaRetention(retention)
              .leaf(leaf)
              .dataDirectory(Path.of("data"))
              .discovery("epmd", Map.of("hosts", hosts));
          if (!name.isEmpty()) {
            it.swarmName(name);
          }
        });
    swarm.start(node);
    swarm.node(node).comms().onMessage(message -> received.add(message.body()));
  }

  private void base(String node, String name) {
    start(node, name, node, false);
  }

  private void truck(String name, String hosts) {
    start("truck", name, hosts, true);
  }

  private SharedMap<String, Integer> config(String node) {
    return swarm.node(node).map("config", String.class, Integer.class);
  }

  private void put(String node, String key, int value) {
    config(node).put(key, value).toCompletableFuture().join();
  }

  private String send(String to, String text) {
    return swarm
        .node("truck")
        .outbox()
        .send(to, Value.of(text), ofDays(1))
        .toCompletableFuture()
        .join();
  }

  private void settle() {
    swarm.advance(ofSeconds(25));
  }

  private List<String> codes() {
    return swarm.node("truck").problems().stream()
        .map(Problem::code)
        .filter(code -> code.startsWith("swarm-"))
        .toList();
  }

  /** Leaves the truck switched off with the bench's data, and returns the id of its message. */
  private String bench(String truckName, String receiver) {
    base("bench", "bench");
    truck(truckName, "bench");
    put("bench", "limit", 250);
    put("bench", "test", 1);
    swarm.node("truck").counter("km").add(100).toCompletableFuture().join();
    settle();
    swarm.leave("bench");
    put("truck", "unsent", 1);
    String id = send(receiver, "old");
    swarm.kill("truck");
    return id;
  }

  private void production() {
    base("hq", "production");
    put("hq", "limit", 80);
  }

  private void assertState(String base, Map<String, Integer> values, String... messages) {
    assertEquals(values, config(base).entries());
    assertEquals(values, config("truck").entries());
    assertEquals(Stream.of(messages).map(Value::of).toList(), received);
    assertEquals(Readiness.READY, swarm.node("truck").readiness());
  }

  private void assertNothingLost(String base) {
    assertState(base, Map.of("limit", 250, "test", 1, "unsent", 1), "old");
    assertEquals(List.of(), codes());
  }

  @ParameterizedTest
  @CsvSource({"bench, production", "'', production", "'', ''"})
  void oldDataAndMessagesStayOutAndListenersSeeThemGo(String before, String after) {
    String id = bench(before, "hq");
    production();
    truck(after, "hq");
    List<String> removed = new ArrayList<>();
    swarm
        .node("truck")
        .subscribe(event -> {
          if (event instanceof SwarmEvent.SharedChanged change && change.after() == null) {
            removed.add(change.key());
          }
        });
    settle();
    assertState("hq", Map.of("limit", 80));
    assertEquals(List.of("limit", "test", "truck", "unsent"), removed.stream().sorted().toList());
    assertEquals(List.of("swarm-moved"), codes());
    OutboxMessage outcome = swarm.node("truck").outbox().outcome(id).orElseThrow();
    assertEquals(OutboxMessage.State.CANCELED, outcome.state());
    assertFalse(outcome.mayHaveArrived());
  }

  @Test
  void whatItDoesUnderTheNewNameArrivesAlsoAfterARestart() {
    bench("bench", "hq");
    truck("production", "hq");
    put("truck", "test", 2);
    send("hq", "first");
    swarm.node("truck").counter("km").add(3).toCompletableFuture().join();
    swarm.cutPower("truck");
    truck("production", "hq");
    config("truck").remove("limit").toCompletableFuture().join();
    send("hq", "second");
    swarm.node("truck").counter("km").add(4).toCompletableFuture().join();
    production();
    settle();
    assertState("hq", Map.of("limit", 80, "test", 2), "first", "second");
    assertEquals(7, swarm.node("hq").counter("km").value());
    assertEquals(7, swarm.node("truck").counter("km").value());
  }

  @Test
  void itIsNotReadyWithTheOldData() {
    bench("bench", "hq");
    truck("production", "hq");
    worldOf(swarm).disks().slowDown("truck", ofSeconds(1));
    settle();
    production();
    swarm.node("truck").awaitReady(ofSeconds(90));
    assertEquals(Map.of("limit", 80), config("truck").entries());
  }

  @Test
  void aHolderOfALockSeesOnlyTheNewData() throws InterruptedException {
    bench("bench", "hq");
    production();
    settle();
    worldOf(swarm).disks().slowDown("truck", ofSeconds(1));
    truck("production", "hq");
    Lease lease = swarm.node("truck").lock("gate").acquire(ofSeconds(60));
    assertEquals(Map.of("limit", 80), config("truck").entries());
    lease.close();
  }

  @Test
  void aTypingErrorCostsNothingAndDoesNotWeakenALaterMove() {
    bench("bench", "bench");
    base("bench", "bench");
    truck("bnech", "bench");
    settle();
    assertEquals(List.of("swarm-changed"), codes());
    assertEquals(3, config("truck").entries().size());
    swarm.kill("truck");
    truck("bench", "bench");
    settle();
    assertNothingLost("bench");

    put("truck", "later", 1);
    swarm.kill("truck");
    production();
    truck("production", "hq");
    settle();
    assertEquals(Map.of("limit", 80), config("hq").entries());
  }

  @Test
  void aNameThatNoBaseHasAcceptedIsNotRemembered() {
    production();
    truck("prodution", "hq");
    put("truck", "own", 1);
    send("hq", "report");
    settle();
    swarm.kill("truck");
    truck("production", "hq");
    settle();
    assertState("hq", Map.of("limit", 80, "own", 1), "report");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRenamedFleetKeepsEverything(boolean baseLosesItsData) {
    bench("bench", "bench");
    if (baseLosesItsData) {
      worldOf(swarm).disks().lose("bench");
    }
    swarm.configure("bench", it -> it.formerSwarmName("bench"));
    base("bench", "renamed");
    truck("renamed", "bench");
    settle();
    assertNothingLost("bench");
  }

  @Test
  void aRenamedFleetWithoutSharedDataKeepsItsMessages() {
    base("hq", "first");
    truck("first", "hq");
    settle();
    swarm.leave("hq");
    send("hq", "report");
    swarm.kill("truck");
    swarm.configure("hq", it -> it.formerSwarmName("first"));
    base("hq", "second");
    truck("second", "hq");
    settle();
    assertState("hq", Map.of(), "report");
  }

  @Test
  void aNewBaseOfARenamedFleetMayFirstFetchItsData() {
    bench("bench", "spare");
    swarm.add("spare");
    swarm.configure("spare", it -> it.joinOnly(true).quorumSize(2));
    start("spare", "renamed", "bench", false);
    put("spare", "test", 1);
    truck("renamed", "spare");
    swarm.advance(ofSeconds(90));
    assertEquals(Map.of("test", 1), config("spare").entries());
    swarm.configure("bench", it -> it.formerSwarmName("bench").quorumSize(2));
    start("bench", "renamed", "spare", false);
    settle();
    assertNothingLost("spare");
  }

  @Test
  void anEmptyBaseLeavesTimeForAnotherOne() {
    bench("bench", "bench");
    base("spare", "renamed");
    settle();
    truck("renamed", "spare,bench");
    swarm.advance(ofSeconds(2));
    swarm.configure("bench", it -> it.formerSwarmName("bench"));
    base("bench", "renamed");
    settle();
    assertNothingLost("bench");
  }

  @Test
  void aNewSwarmWithoutDataGetsNothingOld() {
    bench("bench", "hq");
    base("hq", "production");
    truck("production", "hq");
    send("hq", "new");
    settle();
    assertState("hq", Map.of(), "new");
  }

  @Test
  void aBaseWithTheSameNameAndOtherDataGetsNothingOld() {
    bench("bench", "bench");
    worldOf(swarm).disks().lose("bench");
    base("bench", "production");
    put("bench", "limit", 80);
    truck("production", "bench");
    settle();
    assertState("bench", Map.of("limit", 80));
  }

  @Test
  void aLargeBacklogIsSetAsideInParts() {
    bench("bench", "hq");
    truck("bench", "bench");
    for (int i = 0; i < 10; i++) {
      send("hq", "x".repeat(500_000));
    }
    swarm.kill("truck");
    production();
    truck("production", "hq");
    settle();
    assertState("hq", Map.of("limit", 80));
    assertTrue(swarm.node("truck").problems().toString().contains("11 pending messages"));
  }

  @Test
  @Tag("slow")
  void theRetiredStartsOfAnEarlierVehicleProveNoCommonPast() {
    retention = ofSeconds(60);
    base("bench", "bench");
    production();
    for (String truck : List.of("one", "two", "three")) {
      trip(truck, "bench", "bench", "limit");
      trip(truck, "production", "hq", truck);
      trip(truck, "production", "hq", truck);
      assertEquals(80, config("hq").get("limit").orElseThrow(), truck);
      swarm.advance(ofMinutes(15));
    }
  }

  private void trip(String truck, String name, String base, String key) {
    start(truck, name, base, true);
    settle();
    put(truck, key, 250);
    swarm.leave(truck);
  }

  @Test
  void anOrdinaryNodeRefusesTheDirectoryOfAnotherSwarm() {
    bench("bench", "hq");
    base("hq", "production");
    SwarmException refused =
        assertThrows(SwarmException.class, () -> start("truck", "production", "hq", false));
    assertTrue(String.valueOf(refused.getMessage()).contains("(--former-swarm) to \"bench\""));
    swarm.configure("truck", it -> it.formerSwarmName("another"));
    assertThrows(SwarmException.class, () -> swarm.start("truck"));
    settle();
    assertFalse(swarm.node("truck").isAlive());
    assertEquals(Map.of(), config("hq").entries());
    assertEquals(List.of(), received);

    base("truck", "bench");
    assertEquals(Map.of("limit", 250, "test", 1, "unsent", 1), config("truck").entries());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFormerNameBringsTheDataAlong(boolean leaf) {
    bench("bench", "hq");
    base("hq", "production");
    swarm.configure("truck", it -> it.formerSwarmName("bench"));
    start("truck", "production", "hq", leaf);
    settle();
    assertState("hq", Map.of("limit", 250, "test", 1, "unsent", 1), "old");
    assertEquals(List.of(), codes());
  }

  @Test
  void aLoneNodeIsNamedAndRenamedOnce() {
    base("hq", "");
    settle();
    put("hq", "limit", 80);
    swarm.leave("hq");
    base("hq", "first");
    settle();
    swarm.leave("hq");
    swarm.configure("hq", it -> it.formerSwarmName("first"));
    base("hq", "second");
    settle();
    swarm.kill("hq");

    swarm.configure("hq", it -> it.formerSwarmName("none"));
    assertThrows(SwarmException.class, () -> base("hq", "first"));
    base("hq", "second");
    assertEquals(Map.of("limit", 80), config("hq").entries());
  }

  @Test
  void aNodeWithoutANameStaysInTheSwarmThatItHasMet() {
    base("bench", "bench");
    start("spare", "", "bench", false);
    settle();
    put("spare", "limit", 250);
    swarm.leave("spare");
    swarm.leave("bench");
    base("hq", "production");
    start("spare", "", "hq", false);
    settle();
    assertEquals(Map.of(), config("hq").entries());

    swarm.leave("spare");
    swarm.configure("spare", it -> it.formerSwarmName("bench"));
    swarm.start("spare");
    settle();
    assertEquals(Map.of("limit", 250), config("hq").entries());
  }

  @Test
  void aMistypedFirstNameIsSimplyCorrected() {
    base("hq", "production");
    settle();
    put("hq", "limit", 80);
    swarm.add("new");
    swarm.configure(
        "new", it -> it.swarmName("prodution").joinOnly(true).dataDirectory(Path.of("data")));
    worldOf(swarm).start("new");
    settle();
    swarm.kill("new");

    start("new", "production", "hq", false);
    settle();
    assertEquals(Map.of("limit", 80), config("new").entries());
  }

  @ParameterizedTest
  @ValueSource(strings = {"power", "disk", "base"})
  @Tag("full")
  void aFailureAtAnyMomentLetsNothingOldInAndLosesNothing(String failing) throws IOException {
    Set<Boolean> hadMoved = new HashSet<>();
    for (int moment = 0; moment < 40; moment++) {
      swarm = new VirtualSwarm(moment);
      received.clear();
      String id = bench("bench", "hq");
      production();
      settle();
      worldOf(swarm).disks().slowDown("truck", ofMillis(40));
      truck("production", "hq");
      Set<String> written = new HashSet<>();
      for (int i = 0; i < moment; i++) {
        String key = "new" + i;
        var unused = config("truck").put(key, i).thenRun(() -> written.add(key));
        swarm.advance(ofMillis(15));
      }
      hadMoved.add(codes().contains("swarm-moved"));
      failAndRecover(failing);
      swarm.advance(ofSeconds(60));
      Map<String, Integer> values = new HashMap<>(config("hq").entries());
      assertState("hq", values);
      assertTrue(values.keySet().containsAll(written), "moment " + moment);
      values.keySet().removeIf(key -> key.startsWith("new"));
      assertEquals(Map.of("limit", 80), values, "moment " + moment);
      Set<String> aside = SetAsideContent.of(worldOf(swarm), "truck");
      assertTrue(aside.containsAll(Set.of("limit", "test", "unsent", id)), moment + ": " + aside);
    }
    assertEquals(Set.of(false, true), hadMoved);
  }

  private void failAndRecover(String failing) {
    switch (failing) {
      case "power" -> {
        swarm.cutPower("truck");
        truck("production", "hq");
      }
      case "disk" -> {
        worldOf(swarm).disks().makeReadOnly("truck");
        settle();
        worldOf(swarm).disks().heal("truck");
      }
      default -> {
        swarm.kill("hq");
        base("hq", "production");
      }
    }
  }
}
