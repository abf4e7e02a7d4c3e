package dev.starling.testkit.leaves;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A base that is behind meets a leaf with the data before it meets the other base. */
@Tag("slow")
class LeafAsSourceTest {
  private static final String OLD = "base@a";
  private static final String NEW = "base@b";
  private static final String LEAF = "truck@fleet";
  private static final int KEYS = 600;

  /** After so many writes of each key, a new node gets a snapshot instead of the changes. */
  private static final int LONG_HISTORY = 8;

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final Random random = new Random(1);

  @AfterEach
  void end() {
    swarm.nodes().forEach(swarm::kill);
  }

  private SharedMap<String, byte[]> map(String node, String name) {
    return swarm.node(node).map(name, String.class, byte[].class);
  }

  private void write(String node, String name, int passes) {
    for (int i = 0; i < passes * KEYS; i++) {
      byte[] noise = new byte[150];
      random.nextBytes(noise);
      var unused = map(node, name).put("k" + i % KEYS, noise);
    }
  }

  private boolean has(String name) {
    return map(NEW, name).size() == KEYS;
  }

  private void startTheOthers(int passes) {
    swarm.add(OLD, NEW, LEAF);
    for (String node : swarm.nodes()) {
      swarm.configure(
          node,
          it -> it.leaf(node.equals(LEAF)).discovery("epmd", Map.of("hosts", OLD + "," + NEW)));
    }
    swarm.start(OLD, LEAF);
    swarm.advance(ofSeconds(20));
    write(LEAF, "roads", passes);
    swarm.advance(ofSeconds(10));
    assertEquals(KEYS, map(OLD, "roads").size());
  }

  private void startUntilTheLeafSends() {
    long before = swarm.link(LEAF, NEW).bytes();
    swarm.start(NEW);
    assertTrue(
        swarm.advanceUntil(() -> swarm.link(LEAF, NEW).bytes() > before + 15_000, ofMinutes(2)));
  }

  /** Returns when the bases have met, while the leaf is sending. */
  private void startBesideTheLeaf() {
    swarm.cut(OLD, NEW);
    startUntilTheLeafSends();
    swarm.heal(OLD, NEW);
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, ofMinutes(1)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, LONG_HISTORY})
  void aBaseOnTheLanTakesOverFromASlowLeaf(int passes) {
    startTheOthers(passes);
    swarm.link(LEAF, NEW).rate(9_600).roundTrip(ofMillis(100));
    for (int round = 0; round < 2; round++) {
      startBesideTheLeaf();
      assertTrue(swarm.advanceUntil(() -> has("roads"), ofSeconds(2)));
      swarm.kill(NEW);
      swarm.advance(ofSeconds(30));
    }
  }

  @Test
  void aFarBaseDoesNotTakeOverFromANearerLeaf() {
    startTheOthers(LONG_HISTORY);
    swarm.link(LEAF, NEW).rate(40_000).roundTrip(ofMillis(40));
    swarm.link(OLD, NEW).rate(4_800).roundTrip(ofMillis(600));
    startBesideTheLeaf();
    assertTrue(swarm.advanceUntil(() -> has("roads"), ofSeconds(30)));
  }

  @Test
  void regularImportsOfAnotherBaseLetTheSnapshotOfALeafEnd() {
    startTheOthers(1);
    swarm.start(NEW);
    swarm.advance(ofSeconds(20));
    swarm.cut(LEAF, OLD);
    swarm.link(LEAF, NEW).rate(19_200).roundTrip(ofMillis(100));
    for (int round = 0; round < 2; round++) {
      swarm.cut(LEAF, NEW);
      swarm.advance(ofMinutes(1));
      String logs = "logs" + round;
      write(LEAF, logs, 3 * LONG_HISTORY);
      long before = swarm.link(LEAF, NEW).bytes();
      swarm.heal(LEAF, NEW);
      assertTrue(
          swarm.advanceUntil(() -> swarm.link(LEAF, NEW).bytes() > before + 15_000, ofMinutes(3)));
      for (int imports = 0; !has(logs); imports++) {
        assertTrue(imports < 12, "the data of the leaf have not arrived in round " + round);
        write(OLD, "prices", 3 * LONG_HISTORY);
        swarm.advance(ofSeconds(20));
      }
      swarm.advance(ofMinutes(5));
    }
  }

  @Test
  void anImportOfAnotherBaseDoesNotWaitForTheSnapshotOfALeaf() {
    startTheOthers(1);
    swarm.start(NEW);
    swarm.advance(ofSeconds(20));
    for (int round = 0; round < 2; round++) {
      swarm.cut(LEAF, OLD);
      swarm.kill(NEW);
      // Only the leaf has these, and most of them are replaced.
      String logs = "logs" + round;
      write(LEAF, logs, 3 * LONG_HISTORY);
      swarm.link(LEAF, NEW).rate(9_600).roundTrip(ofMillis(100));
      startUntilTheLeafSends();
      String name = "import" + round;
      write(OLD, name, 1);
      assertTrue(swarm.advanceUntil(() -> has(name), ofSeconds(2)));
      assertFalse(has(logs));
      assertTrue(swarm.advanceUntil(() -> map(OLD, logs).size() == KEYS, ofMinutes(5)));
    }
  }
}
