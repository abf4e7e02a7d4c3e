package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node joins a swarm over a link that its own handshakes fill. It lists only {@code n0}. */
@Tag("slow")
class RadioStartTest {
  private VirtualSwarm swarm = new VirtualSwarm(1, false);

  private void run(int count) {
    String[] members = IntStream.range(0, count).mapToObj(i -> "n" + i).toArray(String[]::new);
    swarm.add(members);
    swarm.add("new");
    for (String node : swarm.nodes()) {
      swarm.configure(node, it -> it.discovery("epmd", Map.of("hosts", "n0")));
    }
    swarm.start(members);
    map("n0").put("k", 1);
    swarm.advance(ofSeconds(20));
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private int healthy() {
    return swarm.node("new").monitor().healthy().size();
  }

  @Test
  void theMembersStayHealthyWhileItsDialsWait() {
    run(8);
    swarm.link("new").rate(32_000).roundTrip(ofMillis(200));
    swarm.start("new");

    assertFalse(swarm.advanceUntil(() -> healthy() < 8, ofSeconds(40)));
  }

  @Test
  void aMemberBehindARelayStaysHealthyUntilTheSlowLinkIsMeasured() {
    run(2);
    swarm.link("new").roundTrip(ofMillis(600));
    swarm.cut("new", "n1");
    swarm.start("new");

    assertFalse(swarm.advanceUntil(() -> healthy() < 2, ofSeconds(40)));
  }

  @Test
  void itDoesNotWaitForDialsThatCannotEndInTime() {
    run(3);
    swarm.link("new").roundTrip(ofSeconds(1));
    worldOf(swarm).start("new");
    assertTrue(swarm.advanceUntil(() -> healthy() == 3, ofSeconds(15)));
    Duration listed = swarm.elapsed();
    swarm.node("new").awaitReady(ofSeconds(5));

    assertTrue(swarm.elapsed().minus(listed).toMillis() <= 1_100);
  }

  @Test
  void itDialsAllMembersAtOnceOnAWideAreaNetwork() {
    run(12);
    swarm.link("new").roundTrip(ofMillis(150));
    Duration before = swarm.elapsed();
    swarm.start("new");

    assertEquals(12, worldOf(swarm).requireProcess("new").connectedTo().size());
    assertTrue(swarm.elapsed().minus(before).toMillis() <= 2_500);
  }

  @Test
  void noMemberGoesDownWhileItsDialsJamASharedRadio() {
    for (int seed = 1; seed <= 8; seed++) {
      swarm = new VirtualSwarm(seed, false);
      swarm.add("n0", "n1", "new");
      swarm.channel("n0", "n1", "new").rate(9_600).roundTrip(ofMillis(200));
      for (String node : List.of("n0", "n1", "new")) {
        swarm.configure(node, it -> it.discovery("epmd", Map.of("hosts", "n0")));
        swarm.advance(ofSeconds(node.equals("new") ? 20 : 0));
        swarm.start(node);
      }
      List<SwarmEvent> events = new ArrayList<>();
      swarm.node("new").subscribe(events::add);
      swarm.advance(ofSeconds(90));

      events.removeIf(event -> !(event instanceof SwarmEvent.NodeDown));
      assertEquals(List.of(), events, "seed " + seed);
      assertEquals(2, healthy(), "seed " + seed);
    }
  }

  /** The host has answered once, so the dials that time out afterwards do not show it absent. */
  @Test
  void itDoesNotBeginEmptyInAJamThatFollowsAStalledHandshake() {
    run(1);
    swarm.link("new").rate(64_000).roundTrip(ofMillis(200));
    var world = worldOf(swarm);
    world.start("new");
    swarm.advance(ofMillis(500));
    swarm.link("new").fade(ofSeconds(30));
    var process = world.requireProcess("new");
    assertTrue(swarm.advanceUntil(() -> process.core().lifecycle().knowsSwarm(), ofSeconds(60)));

    assertEquals(Optional.of(1), map("new").get("k"));
  }
}
