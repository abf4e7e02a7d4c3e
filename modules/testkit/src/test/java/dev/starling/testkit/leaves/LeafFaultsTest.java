package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Quorum;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.FleetMode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** After any faults, all nodes agree on the members, their tags and the commander. */
@Tag("full")
class LeafFaultsTest {
  private static final List<String> NODES = List.of("a", "b", "c", "t1", "t2", "t3", "t4");

  static LongStream seeds() {
    long first = Long.getLong("starling.firstSeed", 13);
    return LongStream.range(
        first,
        first + Long.getLong("starling.seeds", Boolean.getBoolean("starling.long") ? 300 : 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theFleetRecoversAndKeepsNoGhost(long seed) {
    Star star = new Star(seed);
    VirtualSwarm swarm = star.swarm;
    worldOf(swarm).setSlices(FleetMode.of(seed));
    SplittableRandom random = new SplittableRandom(seed);
    star.bases(Quorum.ONE, "a", "b", "c");
    star.leaf("t1", "a");
    star.leaf("t2", "a", "b");
    star.leaf("t3", "b", "c");
    star.leaf("t4", "c");
    for (int step = 0; step < 40; step++) {
      disturb(swarm, random);
      swarm.advance(ofMillis(random.nextInt(random.nextBoolean() ? 200 : 30_000)));
    }
    swarm.healAll();
    swarm.advance(ofMinutes(2));
    star.awaitAll();

    for (String node : NODES) {
      assertEquals(4, swarm.node(node).monitor().withTag("kind", "truck").size(), node);
      assertEquals(
          NODES.subList(3, 7),
          NODES.stream().filter(swarm.node(node).monitor()::isLeaf).toList(),
          node);
      assertEquals(star.commander("a"), star.commander(node), node);
      star.assertExchange(node, "t1");
      star.assertExchange(node, "t3");
    }
    swarm.stop("t2");
    swarm.advance(ofMinutes(2));
    for (String node : List.of("a", "b", "c", "t1", "t3", "t4")) {
      assertEquals(NodeStatus.DOWN, star.status(node, "t2"), node);
    }
  }

  private static void disturb(VirtualSwarm swarm, SplittableRandom random) {
    int index = random.nextInt(3);
    String base = NODES.get(index);
    String node = NODES.get((index + random.nextInt(1, NODES.size())) % NODES.size());
    switch (random.nextInt(9)) {
      case 0 -> swarm.kill(node);
      case 1 -> swarm.leave(node);
      case 2 -> swarm.stop(node);
      case 3, 4 -> swarm.cut(base, node);
      case 5 -> worldOf(swarm).reset(base, node);
      case 6 -> {
        swarm.kill(node);
        swarm.stepClock(node, ofMinutes(-random.nextInt(10)));
        swarm.start(node);
      }
      case 7 -> swarm.start(node);
      default -> swarm.healAll();
    }
  }
}
