package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.SeveralSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Links that fall silent and return, with the pauses of TCP. */
@Tag("full")
class OutagesTest {
  private static final int SEEDS = Integer.getInteger("starling.seeds", 2);
  private static final String BASE = "base";
  private static final String RELAY = "relay";
  private static final String TRUCK = "truck";
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final double SUSPECT_AFTER_SECONDS = 5;

  private VirtualSwarm swarm = new VirtualSwarm(0);

  /** The messages of the truck that the base has received, and when they were sent. */
  private final List<Long> receivedMillis = new ArrayList<>();

  private long longestDelayMillis;

  private void create(long seed, Quorum quorum, String... nodes) {
    swarm = new VirtualSwarm(seed, true, quorum);
    swarm.add(nodes);
    receivedMillis.clear();
    longestDelayMillis = 0;
  }

  /** Starts the nodes, and ends at a moment of the ping interval that the seed decides. */
  private void start(long seed) {
    swarm.start(swarm.nodes().toArray(String[]::new));
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, MINUTE.multipliedBy(3)));
    swarm.advance(Duration.ofMillis(20_000 + seed * 370));
    swarm
        .node(BASE)
        .comms()
        .onMessage(message -> {
          long sentMillis = ((Value.Int) message.body()).value().longValueExact();
          receivedMillis.add(sentMillis);
          longestDelayMillis = Math.max(longestDelayMillis, nowMillis() - sentMillis);
        });
  }

  private long nowMillis() {
    return swarm.elapsed().toMillis();
  }

  private void send(Priority priority) {
    swarm.node(TRUCK).comms().send(BASE, Value.of(nowMillis()), priority);
  }

  private void sendEachSecond(Priority priority, int seconds) {
    for (int i = 0; i < seconds; i++) {
      send(priority);
      swarm.advance(SECOND);
    }
  }

  private double secondsUntil(BooleanSupplier condition) {
    long startMillis = nowMillis();
    assertTrue(swarm.advanceUntil(condition, MINUTE.multipliedBy(2)));
    return (nowMillis() - startMillis) / 1e3;
  }

  private Link link(String from, String to) {
    return swarm.node(from).comms().links().stream()
        .filter(link -> link.node().equals(to))
        .findAny()
        .orElseThrow();
  }

  private List<NodeStatus> statusChanges(String observer, String node) {
    List<NodeStatus> changes = new ArrayList<>();
    swarm
        .node(observer)
        .subscribe(event -> {
          if (event instanceof SwarmEvent.StatusChange change && change.node().equals(node)) {
            changes.add(change.to());
          }
        });
    return changes;
  }

  private static VirtualLink shape(VirtualLink link, int kilobits, int roundTripMillis) {
    return link.rate(kilobits * 1_000L).roundTrip(Duration.ofMillis(roundTripMillis));
  }

  private static void assertAtMost(double limit, double actual, long seed) {
    assertTrue(actual <= limit, "seed " + seed + ": " + actual + " is above " + limit);
  }

  @ParameterizedTest
  @CsvSource({
    "1000,80,both", "1000,80,up", "1000,80,down",
    "64,200,both", "64,200,up", "64,200,down",
    "1000,600,both"
  })
  void aRelayTakesOverAndGivesBack(int kilobits, int roundTripMillis, String cut) {
    for (long seed = 0; seed < SEEDS; seed++) {
      assertAtMost(
          SUSPECT_AFTER_SECONDS, secondsToGiveBack(seed, kilobits, roundTripMillis, cut), seed);
    }
  }

  /**
   * On links without packets, a one-way cut lets the other flow. One seed of 20 gives back late.
   */
  @ParameterizedTest
  @ValueSource(strings = {"both", "up", "down"})
  void aRelayTakesOverAndGivesBackOnLinksWithoutPackets(String cut) {
    SeveralSeeds seeds = SeveralSeeds.medianOfNine();
    seeds.judge(seed -> {
      double back = secondsToGiveBack(seed, 0, 0, cut);
      seeds.expect(back <= SUSPECT_AFTER_SECONDS, back + " s");
    });
  }

  private double secondsToGiveBack(long seed, int kilobits, int roundTripMillis, String cut) {
    create(seed, Quorum.ONE, BASE, RELAY, TRUCK);
    if (kilobits > 0) {
      shape(swarm.link(TRUCK), kilobits, roundTripMillis);
    }
    start(seed);
    List<NodeStatus> changes = statusChanges(TRUCK, BASE);
    if (!cut.equals("down")) {
      swarm.cutOneWay(TRUCK, BASE);
    }
    if (!cut.equals("up")) {
      swarm.cutOneWay(BASE, TRUCK);
    }

    sendEachSecond(Priority.CRITICAL, 12);
    assertEquals(RELAY, link(TRUCK, BASE).via());
    assertEquals(RELAY, link(BASE, TRUCK).via());
    assertEquals(LinkQuality.DISCONNECTED, link(TRUCK, BASE).quality());
    assertAtMost(2, link(TRUCK, BASE).queued(), seed);
    sendEachSecond(Priority.CRITICAL, 78);
    swarm.healAll();
    double back = secondsUntil(() -> link(TRUCK, BASE).via() == null);
    sendEachSecond(Priority.CRITICAL, 10);

    assertAtMost(1.5 * SUSPECT_AFTER_SECONDS, longestDelayMillis / 1e3, seed);
    assertEquals(100, receivedMillis.size());
    assertEquals(receivedMillis.stream().sorted().distinct().toList(), receivedMillis);
    assertNull(link(BASE, TRUCK).via());
    assertTrue(changes.size() <= 2 && !changes.contains(NodeStatus.DOWN), changes::toString);
    return back;
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void sharedDataPassASilentLinkThroughOthers(int nodes) {
    for (long seed = 0; seed < SEEDS; seed++) {
      create(seed, Quorum.ONE, BASE, TRUCK);
      IntStream.range(2, nodes).forEach(i -> swarm.add(RELAY + i));
      shape(swarm.link(TRUCK), 1_000, 80);
      start(seed);
      var written = swarm.node(TRUCK).map("positions", String.class, Long.class);
      var read = swarm.node(BASE).map("positions", String.class, Long.class);
      long oldestMillis = 0;
      for (int second = 0; second < 90; second++) {
        if (second == 5) {
          swarm.cut(BASE, TRUCK);
        }
        written.put(TRUCK, nowMillis());
        swarm.advance(SECOND);
        oldestMillis = Math.max(oldestMillis, nowMillis() - read.get(TRUCK).orElseThrow());
      }

      assertAtMost(1.5 * SUSPECT_AFTER_SECONDS + 1, oldestMillis / 1e3, seed);
    }
  }

  @Test
  void aRelayAvoidsItsOwnSilentLink() {
    create(1, Quorum.ONE, BASE, RELAY, "second", TRUCK);
    swarm.cut(TRUCK, BASE);
    swarm.cut(TRUCK, "second");
    swarm.start(BASE, RELAY, "second", TRUCK);
    secondsUntil(() -> swarm.node(TRUCK).comms().links().size() == 3);
    swarm.advance(Duration.ofSeconds(20));
    List<NodeStatus> changes = statusChanges(RELAY, BASE);
    swarm.node(BASE).comms().onMessage(message -> {});
    swarm.cut(RELAY, BASE);

    sendEachSecond(Priority.CRITICAL, 10);

    assertEquals("second", link(RELAY, BASE).via());
    assertEquals(0, link(TRUCK, BASE).queued());
    assertEquals(List.of(), changes);
  }

  @Test
  void aNodeBehindTwoRelaysIsNotDown() {
    create(1, Quorum.ONE, BASE, RELAY, "second", TRUCK);
    start(1);
    swarm.cut(TRUCK, "second");
    swarm.cut(RELAY, BASE);
    swarm.advance(MINUTE.multipliedBy(2));
    List<NodeStatus> changes = statusChanges(TRUCK, BASE);
    swarm.cut(TRUCK, BASE);

    sendEachSecond(Priority.CRITICAL, 90);

    assertEquals(90, receivedMillis.size());
    assertEquals(List.of(NodeStatus.SUSPECT, NodeStatus.HEALTHY), changes);
  }

  @ParameterizedTest
  @CsvSource({
    "1000,80,7", "1000,80,14", "1000,80,27", "1000,80,45", "1000,80,130", "1000,80,4000",
    "64,200,15", "64,200,130", "10,200,15", "10,200,130", "1000,600,15", "1000,600,130"
  })
  void messagesFlowSoonAfterAnOutage(int kilobits, int roundTripMillis, int outageSeconds) {
    for (long seed = 0; seed < SEEDS; seed++) {
      create(seed, Quorum.ONE, BASE, TRUCK);
      shape(swarm.link(TRUCK), kilobits, roundTripMillis);
      start(seed);
      swarm.cut(BASE, TRUCK);
      swarm.advance(Duration.ofMillis(outageSeconds * 1_000L + seed * 1_300));
      swarm.healAll();

      long healedMillis = nowMillis();
      while (receivedMillis.isEmpty() && nowMillis() - healedMillis < MINUTE.toMillis()) {
        send(Priority.HIGH);
        swarm.advance(Duration.ofMillis(250));
      }

      // A new connection begins with about 2 kB in each direction.
      double greetingSeconds = 16.0 / kilobits;
      assertAtMost(
          SUSPECT_AFTER_SECONDS + greetingSeconds, (nowMillis() - healedMillis) / 1e3, seed);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 28, 120})
  void aLeaderIsBackWithinSeconds(int outageSeconds) {
    String[] voters = {BASE, "b", "c", "d", "e"};
    for (long seed = 0; seed < SEEDS; seed++) {
      create(seed, Quorum.majorityOf(voters.length), voters);
      swarm.nodes().forEach(node -> shape(swarm.link(node), 100_000, 1));
      start(seed);
      secondsUntil(this::hasLeader);
      swarm.nodes().forEach(this::isolate);
      swarm.advance(Duration.ofSeconds(outageSeconds));
      swarm.healAll();

      assertAtMost(SUSPECT_AFTER_SECONDS, secondsUntil(this::hasLeader), seed);
    }
  }

  private boolean hasLeader() {
    return swarm.nodes().stream().anyMatch(n -> swarm.node(n).topology().role() == Role.COMMANDER);
  }

  private void isolate(String node) {
    swarm.nodes().stream().filter(n -> !n.equals(node)).forEach(other -> swarm.cut(node, other));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 6, 10, 20})
  void normalMessagesFlowAgainAfterAFade(int fadeSeconds) {
    for (long seed = 0; seed < SEEDS; seed++) {
      create(seed, Quorum.ONE, BASE, TRUCK);
      shape(swarm.link(TRUCK), 1_000, 80);
      start(seed);
      swarm.cut(BASE, TRUCK);
      swarm.advance(Duration.ofSeconds(fadeSeconds));
      if (fadeSeconds > SUSPECT_AFTER_SECONDS) {
        assertEquals(LinkQuality.DISCONNECTED, link(TRUCK, BASE).quality());
      }
      swarm.healAll();
      swarm.advance(Duration.ofSeconds(fadeSeconds > SUSPECT_AFTER_SECONDS ? 4 : 3));

      sendEachSecond(Priority.NORMAL, 60);

      assertEquals(60, receivedMillis.size(), "seed " + seed);
      assertEquals(LinkQuality.DEGRADED, link(TRUCK, BASE).quality());
    }
  }

  /** Alone, each ping and each answer would take a packet and an acknowledgement. */
  @ParameterizedTest
  @ValueSource(ints = {80, 200, 600})
  void thePingsOfAnIdleLinkSharePackets(int roundTripMillis) {
    for (long seed = 0; seed < SEEDS; seed++) {
      create(seed, Quorum.ONE, BASE, TRUCK);
      VirtualLink radio = shape(swarm.link(TRUCK), 64, roundTripMillis);
      start(seed);
      long before = radio.bytes();

      swarm.advance(MINUTE);

      assertAtMost(225, (radio.bytes() - before) / 120.0, seed);
    }
  }

  @Test
  void manyDeadMembersLeaveARadioFreeAndHideNoReturningOne() {
    List<String> dead = IntStream.range(0, 20).mapToObj(i -> "dead" + i).toList();
    create(1, Quorum.ONE, BASE, TRUCK);
    dead.forEach(swarm::add);
    start(1);
    VirtualLink radio = shape(swarm.link(TRUCK), 10, 200);
    dead.forEach(this::isolate);
    dead.forEach(swarm::kill);
    swarm.advance(MINUTE.multipliedBy(3));
    isolate(BASE);
    swarm.advance(MINUTE.multipliedBy(2));
    long bytesBefore = radio.bytes();
    swarm.advance(MINUTE);
    double bytesPerSecond = (radio.bytes() - bytesBefore) / 60.0;
    swarm.heal(BASE, TRUCK);

    assertAtMost(500, bytesPerSecond, 1);
    assertAtMost(
        SUSPECT_AFTER_SECONDS,
        secondsUntil(() -> link(TRUCK, BASE).quality() != LinkQuality.DISCONNECTED),
        1);
  }
}
