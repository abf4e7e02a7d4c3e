package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A third of the nodes may only read. In a swarm of this size they would forward changes, and what
 * they write themselves must neither spread nor delay anything.
 */
@Tag("full")
class ReadersTest {
  private static final int NODES = 24;
  private static final int SEEDS = Boolean.getBoolean("starling.long") ? 20 : 2;

  @Test
  void nodesWithoutRightsDoNotDisturbOthers() {
    for (int seed = 0; seed < SEEDS; seed++) {
      World world =
          new World(new WorldSettings(seed, true, false, OverlayConfig.DEFAULT, false, List.of()));
      world.setRights(Rights.NONE.grant("writer*@*", Right.values()));
      Random random = new Random(seed);
      for (int i = 0; i < NODES; i++) {
        world.start(node(i));
      }
      Set<String> expected = new TreeSet<>();
      for (int i = 0; i < 60; i++) {
        int node = random.nextInt(NODES);
        boolean mayWrite = node % 3 != 0;
        String id = (mayWrite ? "w" : "r") + i;
        write(world, node(node), id);
        if (mayWrite) {
          expected.add(id);
        }
        world.cut(node(random.nextInt(NODES)), node(random.nextInt(NODES)));
        if (i % 10 == 9) {
          world.healAll();
        }
        world.advance(Duration.ofMillis(random.nextInt(1_000)));
      }
      world.healAll();
      assertTrue(
          world.advanceUntil(() -> isConverged(world, expected), Duration.ofMinutes(2)),
          "seed " + seed);
      assertEquals(1, commanders(world).size(), "seed " + seed + ": " + commanders(world));
      assertTrue(commanders(world).toString().contains("writer"));
    }
  }

  private static String node(int index) {
    return (index % 3 == 0 ? "reader" : "writer") + index;
  }

  private static void write(World world, String node, String id) {
    world
        .requireProcess(node)
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, id),
            (core, now) -> core.overlay().put(now, OverlayKind.ENTITY, id, Value.map(Map.of())));
  }

  /** Every node has all permitted writes, and no writer has another one. */
  private static boolean isConverged(World world, Set<String> expected) {
    return world.nodes().stream()
        .allMatch(node -> {
          OverlaySnapshot state = world.requireProcess(node).core().overlay().snapshot();
          Set<String> ids = state.entities().keySet();
          return node.startsWith("writer") ? ids.equals(expected) : ids.containsAll(expected);
        });
  }

  private static Set<String> commanders(World world) {
    Set<String> commanders = new TreeSet<>();
    for (String node : world.nodes()) {
      Commander commander = world.requireProcess(node).core().topology().commander();
      commanders.add(commander == null ? "none" : commander.node());
    }
    return commanders;
  }
}
