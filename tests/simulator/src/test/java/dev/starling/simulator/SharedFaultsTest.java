package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.counter.CounterShare;
import dev.starling.crdt.CausalStore;
import dev.starling.simulator.scenario.SharedScenario;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests named maps, sets and counters, and entries that expire, under random faults. */
@Tag("full")
class SharedFaultsTest {
  private static final long DAY_MILLIS = 86_400_000;
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 600 : 15);

  @Test
  @Tag("smoke")
  void contentsFollowFromTheOperationsUnderFaults() {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      new SharedScenario(one, true).run();
      return;
    }
    long operations = 0;
    long comparisons = 0;
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS; seed++) {
      SharedScenario scenario = new SharedScenario(seed, false);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + "; run it again with -Dstarling.seed=" + seed, e);
      }
      operations += scenario.log().size();
      comparisons += scenario.log().comparisons();
    }
    System.out.printf(
        "maps, sets and counters under faults: %,d seeds, %,d operations, %,d comparisons%n",
        SEEDS, operations, comparisons);
    assertTrue(comparisons > operations);
  }

  /**
   * Retired incarnations must neither be lost from a counter nor be counted twice. Now and then the
   * clock of the node is a day behind at its start. It then counts first under an incarnation that
   * the others have retired.
   */
  @Test
  void aCounterOfANodeThatRestartsAgainAndAgainStaysRightAndSmall() {
    int restarts = 150;
    World world =
        new World(
            new WorldSettings(
                3,
                true,
                false,
                OverlayConfig.DEFAULT
                    .withIntervals(Duration.ofMillis(200), Duration.ofSeconds(2))
                    .withReplicaRetention(Duration.ofSeconds(20)),
                false,
                List.of()));
    world.add("a", "b", "c");
    world.start("a", "b", "c");
    long expected = 0;
    for (int i = 0; i < restarts; i++) {
      int early = i % 3 == 0 ? -1 : 2;
      count(world, early);
      assertTrue(world.advanceUntil(world::isFullyConnected, Duration.ofSeconds(20)));
      count(world, 1);
      expected += early + 1;
      world.advance(Duration.ofSeconds(2));
      assertEquals(expected, total(world, "a"), "after " + i + " restarts");
      world.kill("c");
      long stepMillis = i % 50 == 20 ? -DAY_MILLIS : i % 50 == 21 ? DAY_MILLIS : 0;
      world.clockOf("c").step(stepMillis);
      world.start("c");
    }

    assertEquals(expected, total(world, "b"));
    int shares = store(world, "a").size();
    assertTrue(shares < restarts / 2, shares + " incarnations are not combined");
  }

  private static void count(World world, long amount) {
    world
        .requireProcess("c")
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, "c"),
            (core, now) -> core.overlay().count(now, "hits", amount, WriteCallback.IGNORED));
  }

  private static CausalStore<OverlayKey, Value.Dictionary> store(World world, String node) {
    return world.requireProcess(node).core().overlay().snapshot().store();
  }

  private static long total(World world, String node) {
    var store = store(world, node);
    long[] total = {0};
    store.forEach(write -> total[0] += CounterShare.of(store.writes(write.key())).total());
    return total[0];
  }
}
