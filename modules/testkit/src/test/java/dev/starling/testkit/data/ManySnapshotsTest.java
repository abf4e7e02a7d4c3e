package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** More nodes need a snapshot of one base than it keeps at a time. */
@Tag("full")
class ManySnapshotsTest {
  private static final String BASE = "base@a";
  private static final int ROADS = 600;

  private final VirtualSwarm swarm = new VirtualSwarm(1);

  /** Most changes are replaced, so a new node gets a snapshot instead of them. */
  @BeforeEach
  void startABaseWithALongHistory() {
    add(BASE, false);
    swarm.start(BASE);
    swarm.advance(ofSeconds(20));
    Random random = new Random(1);
    for (int i = 0; i < 8 * ROADS; i++) {
      byte[] noise = new byte[150];
      random.nextBytes(noise);
      var unused = roads(BASE).put("road" + i % ROADS, noise);
    }
    swarm.advance(ofSeconds(1));
  }

  @AfterEach
  void end() {
    swarm.nodes().forEach(swarm::kill);
  }

  private SharedMap<String, byte[]> roads(String node) {
    return swarm.node(node).map("roads", String.class, byte[].class);
  }

  private void add(String node, boolean isLeaf) {
    swarm.add(node);
    swarm.configure(node, it -> it.leaf(isLeaf).discovery("epmd", Map.of("hosts", BASE)));
  }

  private List<String> add(String name, int count, boolean areLeaves) {
    List<String> nodes = IntStream.range(0, count).mapToObj(i -> name + i + "@host" + i).toList();
    nodes.forEach(node -> add(node, areLeaves));
    return nodes;
  }

  private List<String> startSlowLeaves(String name, int count) {
    List<String> leaves = add(name, count, true);
    leaves.forEach(leaf -> swarm.link(leaf).rate(19_200).roundTrip(ofMillis(100)));
    leaves.forEach(swarm::start);
    swarm.advance(ofSeconds(8));
    assertEquals(0, countLoaded(leaves));
    return leaves;
  }

  private long countLoaded(List<String> nodes) {
    return nodes.stream().filter(node -> roads(node).size() == ROADS).count();
  }

  private void assertLoadedWithin(Duration time, List<String> nodes) {
    assertTrue(
        swarm.advanceUntil(() -> countLoaded(nodes) == nodes.size(), time),
        () -> countLoaded(nodes) + " of " + nodes.size() + " have the data");
  }

  @Test
  void instancesThatStartTogetherWaitForNoTimeout() {
    for (String name : List.of("blue", "green")) {
      List<String> instances = add(name, 24, false);
      instances.forEach(swarm::start);
      assertLoadedWithin(ofSeconds(3), instances);
      instances.forEach(swarm::kill);
    }
  }

  @Test
  void aNewBaseDoesNotWaitForSlowLeaves() {
    List<String> leaves = startSlowLeaves("truck", 20);
    for (String base : add("base", 2, false)) {
      swarm.start(base);
      assertLoadedWithin(ofSeconds(3), List.of(base));
    }
    assertEquals(0, countLoaded(leaves));
  }

  @Test
  void aLeafGetsThePlaceOfOneThatHasFinished() {
    for (String name : List.of("truck", "van")) {
      List<String> slow = startSlowLeaves(name, 16);
      List<String> fast = add("parked-" + name, 1, true);
      fast.forEach(swarm::start);
      assertTrue(swarm.advanceUntil(() -> countLoaded(slow) > 0, ofMinutes(3)));
      assertEquals(0, countLoaded(fast));
      assertLoadedWithin(ofSeconds(2), fast);
      assertLoadedWithin(ofSeconds(30), slow);
    }
  }
}
