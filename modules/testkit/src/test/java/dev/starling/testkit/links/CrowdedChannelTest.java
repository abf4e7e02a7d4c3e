package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.port.Pace;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pings keep to their share of a channel, and to the guide's times where there is room. */
@Tag("full")
class CrowdedChannelTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final List<SwarmEvent> downs = new ArrayList<>();

  private String[] add(int count) {
    String[] names = IntStream.range(0, count).mapToObj(i -> "u" + i).toArray(String[]::new);
    swarm.add(names);
    return names;
  }

  private VirtualLink radio(int count, int rate) {
    return swarm.channel(add(count)).rate(rate).roundTrip(ofMillis(200));
  }

  private void start(int secondsApart) {
    for (String node : swarm.nodes()) {
      swarm.start(node);
      swarm.node(node).comms().onMessage(message -> {});
      swarm
          .node(node)
          .subscribe(event -> {
            if (event instanceof SwarmEvent.NodeDown) {
              downs.add(event);
            }
          });
      swarm.advance(ofSeconds(secondsApart));
    }
  }

  private Pace pace(String node, String other) {
    return worldOf(swarm).requireProcess(node).core().monitor().members().pace(other);
  }

  private List<String> problems() {
    return swarm.node("u0").problems().stream().map(Problem::code).toList();
  }

  private void assertNothingIsStretched(int seconds) {
    for (int i = 0; i < seconds; i++) {
      swarm.advance(ofSeconds(1));
      swarm.nodes().forEach(node -> assertNull(pace("u0", node), node + " at " + swarm.elapsed()));
    }
  }

  /** The pings of only two nodes need not wait for each other, and then keep their interval. */
  @ParameterizedTest
  @CsvSource({"8, 64000, 10, 0.333", "8, 64000, 0, 0.333", "2, 9600, 0, 0.4"})
  void upkeepLeavesMostOfTheChannelToOrders(int nodes, int rate, int secondsApart, double most) {
    VirtualLink radio = radio(nodes, rate);
    start(secondsApart);
    swarm.advance(ofMinutes(8));
    long before = radio.bytes();
    swarm.advance(ofMinutes(5));
    double share = (radio.bytes() - before) * 8.0 / 300 / rate;

    assertTrue(share < most, "share " + share);
    assertEquals(List.of(), downs);
    for (int i = 1; i < nodes; i++) {
      var outcome =
          swarm.node("u0").comms().send("u" + i, Value.of("stop"), Priority.CRITICAL).completion();
      swarm.advance(ofSeconds(1));
      assertEquals(SendOutcome.DELIVERED, outcome.toCompletableFuture().getNow(null));
    }
  }

  @ParameterizedTest
  @CsvSource({"6, 64000", "12, 256000"})
  void pingsGiveWayToATransfer(int nodes, int rate) {
    radio(nodes, rate);
    start(5);
    swarm.advance(ofMinutes(2));
    Random random = new Random(1);
    int[] arrived = {0};
    swarm.node("u1").comms().onMessage(message -> arrived[0]++);
    for (int second = 0; second < 90; second++) {
      byte[] noise = new byte[rate / 8];
      random.nextBytes(noise);
      swarm.node("u0").comms().send("u1", Value.from(noise), Priority.HIGH);
      swarm.advance(ofSeconds(1));
    }
    assertTrue(arrived[0] >= 40, arrived[0] + " of 90 seconds of the channel");
  }

  @ParameterizedTest
  @CsvSource({"2", "60"})
  void aFleetThatLeavesAFastNetworkFindsItsPace(int millisBefore) {
    VirtualLink radio = radio(7, 50_000_000).roundTrip(ofMillis(millisBefore));
    start(5);
    radio.rate(64_000).roundTrip(ofMillis(200));
    swarm.advance(ofMinutes(5));
    assertEquals(List.of("channel-crowded"), problems());
    assertEquals(List.of(), downs);
  }

  @ParameterizedTest
  @CsvSource({"15", "30"})
  void ordersAreAsFastAfterAFadeAsBefore(int seconds) {
    VirtualLink radio = radio(8, 64_000);
    for (String node : swarm.nodes()) {
      swarm.configure(node, builder -> builder.discovery("epmd", Map.of("hosts", "u0")));
    }
    start(10);
    swarm.advance(ofMinutes(4));
    long before = medianMillisOfOrders();

    radio.fade(ofSeconds(seconds));
    swarm.advance(ofSeconds(seconds));

    long after = medianMillisOfOrders();
    assertTrue(after <= 2 * before, after + " ms, and before " + before);
  }

  private long medianMillisOfOrders() {
    List<Long> millis = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      Duration sent = swarm.elapsed();
      swarm
          .node("u0")
          .comms()
          .send("u" + (1 + i % 7), Value.of(i), Priority.CRITICAL)
          .completion()
          .thenAccept(outcome -> {
            if (outcome.equals(SendOutcome.DELIVERED)) {
              millis.add(swarm.elapsed().minus(sent).toMillis());
            }
          });
      swarm.advance(ofSeconds(2));
    }
    assertEquals(60, millis.size(), "orders that were delivered");
    return millis.stream().sorted().toList().get(30);
  }

  @Test
  void noCrowdHidesASilentNodeForLongerThanTheManualSays() {
    VirtualLink radio = radio(12, 64_000);
    start(15);
    swarm.advance(ofMinutes(3));
    // In a jam, the pings of 66 pairs would need an interval of 40 s.
    radio.rate(9_600);
    long longestNanos = 0;
    for (int second = 0; second < 120; second++) {
      swarm.advance(ofSeconds(1));
      for (String node : swarm.nodes()) {
        Pace pace = pace("u0", node);
        longestNanos = Math.max(longestNanos, pace == null ? 0 : pace.intervalNanos());
      }
    }
    assertEquals(ofSeconds(30), Duration.ofNanos(longestNanos), "the longest interval");

    radio.fade(ofMinutes(10));
    swarm.advance(ofMinutes(7));
    assertEquals(NodeStatus.DOWN, swarm.node("u0").monitor().health("u4").orElseThrow().status());
  }

  @Test
  void withoutPacingNothingIsStretched() {
    worldOf(swarm).setPacing(false);
    radio(6, 64_000);
    start(10);
    assertNothingIsStretched(30);
  }

  @Test
  void theProblemEndsAndThePaceReturnsWhenNodesLeave() {
    radio(8, 64_000);
    start(10);
    swarm.advance(ofMinutes(3));
    assertEquals(List.of("channel-crowded"), problems());
    assertTrue(swarm.node("u0").problems().get(0).text().contains("--leaf"));

    IntStream.range(3, 8).forEach(i -> swarm.leave("u" + i));
    swarm.advance(ofMinutes(1));
    assertFalse(problems().contains("channel-crowded"));
    assertNull(pace("u0", "u1"));
  }

  @Test
  void thePaceReturnsWhenTheChannelHasBecomeWide() {
    VirtualLink radio = radio(7, 64_000);
    start(10);
    swarm.advance(ofMinutes(2));
    assertNotNull(pace("u0", "u1"));
    radio.rate(10_000_000);
    swarm.advance(ofMinutes(8));
    assertNothingIsStretched(10);
  }

  @Test
  void aSilentNodeIsStillFoundOnACrowdedChannel() {
    radio(8, 64_000);
    start(10);
    swarm.advance(ofMinutes(3));
    worldOf(swarm).stop("u4");
    swarm.advance(ofSeconds(75));
    assertEquals(7, downs.size(), downs.toString());
  }

  @Test
  void theTimeoutOfCrowdedLeavesIsNotThatOfARelayedMember() {
    radio(4, 9_600);
    swarm.add("office", "relay");
    swarm.cut("u0", "office");
    for (String leaf : List.of("u1", "u2", "u3")) {
      swarm.configure(leaf, builder -> builder.leaf(true).downAfter(ofMinutes(60)));
      swarm.nodes().stream()
          .filter(other -> !other.equals("u0"))
          .forEach(other -> swarm.cut(leaf, other));
    }
    start(10);
    swarm.advance(ofMinutes(3));
    assertTrue(problems().contains("channel-crowded"), problems().toString());
    assertEquals(
        NodeStatus.HEALTHY, swarm.node("u0").monitor().health("office").orElseThrow().status());

    swarm.stop("office");
    swarm.advance(ofMinutes(4));

    assertEquals(
        NodeStatus.DOWN, swarm.node("u0").monitor().health("office").orElseThrow().status());
  }

  @Test
  void votersKeepTheirPace() {
    radio(7, 64_000);
    for (String node : swarm.nodes()) {
      if (node.compareTo("u3") >= 0) {
        swarm.configure(node, builder -> builder.role(Role.OBSERVER));
      }
      swarm.configure(node, builder -> builder.quorum(Quorum.majorityOf(3)));
    }
    start(10);
    swarm.advance(ofMinutes(3));
    assertNull(pace("u0", "u1"));
    assertNotNull(pace("u0", "u5"));
  }

  @Test
  void narrowLinksThatShareNothingAreNotStretched() {
    String[] names = add(8);
    for (int a = 0; a < names.length; a++) {
      for (int b = 0; b < a; b++) {
        swarm.link(names[a], names[b]).rate(64_000).roundTrip(ofMillis(200));
      }
    }
    start(0);
    assertNothingIsStretched(120);
  }

  @Test
  void jitterStretchesNothing() {
    for (String node : add(10)) {
      swarm.link(node).rate(5_000_000).roundTrip(ofMillis(80)).jitter(ofMillis(0), ofMillis(300));
    }
    start(0);
    assertNothingIsStretched(120);
  }

  @ParameterizedTest
  @CsvSource({"3, 64000", "8, 1000000"})
  void aDownloadStretchesNothing(int nodes, int rate) {
    VirtualLink radio = radio(nodes, rate).buffer(rate / 4);
    start(10);
    radio.otherTraffic(1);
    assertNothingIsStretched(120);
  }
}
