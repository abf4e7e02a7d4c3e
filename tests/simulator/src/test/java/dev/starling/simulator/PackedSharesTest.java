package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes count, leave, crash, forget each other in partitions, and restore each other's backups at
 * random. After each step, each counter on each node is the sum of the additions in its vector.
 */
@Tag("full")
class PackedSharesTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 200 : 1);
  private static final int STEPS = 60;
  private static final List<String> COUNTERS = List.of("c0", "c1", "c2");

  private record Addition(Dot dot, String counter, long amount) {}

  @Test
  void countersAreTheSumsOfTheKnownAdditions() {
    long rowBytes = 0;
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS; seed++) {
      rowBytes += new History(seed).run();
    }
    assertTrue(rowBytes > 0);
  }

  private static final class History {
    private final long seed;
    private final SplittableRandom random;
    private final DataWorld swarm;
    private final List<Addition> additions = new ArrayList<>();
    private final List<CausalStore<OverlayKey, Value.Dictionary>> backups = new ArrayList<>();
    private int started;

    History(long seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.swarm = new DataWorld(seed);
      swarm.world.setForgetAfter(DataWorld.FORGET_AFTER);
    }

    /** Returns the bytes in rows at the end. */
    long run() {
      for (int step = 0; step < STEPS; step++) {
        while (swarm.running().size() < 4) {
          swarm.start("n" + started++);
        }
        count(any());
        swarm.world.advance(Duration.ofMillis(random.nextInt(100)));
        disturb(any());
        swarm.world.advance(Duration.ofMillis(random.nextInt(20)));
        check("step " + step);
      }
      swarm.reunite();
      swarm.world.advance(DataWorld.PACKED);
      swarm.awaitEqual();
      check("the end");
      String node = any();
      assertTrue(
          swarm.entries(node) <= COUNTERS.size() * swarm.running().size(),
          "seed " + seed + ": " + swarm.entries(node) + " entries");
      return swarm.rowBytes(node);
    }

    private String any() {
      return swarm.running().get(random.nextInt(swarm.running().size()));
    }

    private void count(String node) {
      String counter = COUNTERS.get(random.nextInt(COUNTERS.size()));
      long amount = random.nextInt(-500, 1_000);
      SimulatedProcess process = swarm.world.requireProcess(node);
      Dot dot = swarm.store(node).next(Replica.of(node, process.core().incarnation()));
      swarm.count(node, counter, amount);
      additions.add(new Addition(dot, counter, amount));
    }

    private void disturb(String node) {
      switch (random.nextInt(9)) {
        case 0 -> {
          backups.add(swarm.store(node));
          swarm.world.kill(node);
        }
        case 1, 2 -> {
          swarm.input(node, (core, now) -> core.overlay().markForHandover(now));
          swarm.world.advance(Duration.ofMillis(random.nextInt(30)));
          swarm.world.leave(node);
        }
        case 3 -> swarm.isolate(List.of(node, any()));
        case 4 -> swarm.reunite();
        case 5 -> backups.add(swarm.store(node));
        case 6 -> {
          if (!backups.isEmpty()) {
            swarm.restore(node, backups.get(random.nextInt(backups.size())));
          }
        }
        default -> swarm.world.advance(Duration.ofSeconds(random.nextInt(240)));
      }
    }

    private void check(String when) {
      for (String node : swarm.running()) {
        for (String counter : COUNTERS) {
          long sum =
              additions.stream()
                  .filter(each -> each.counter().equals(counter))
                  .filter(each -> swarm.store(node).vector().contains(each.dot()))
                  .mapToLong(Addition::amount)
                  .sum();
          assertEquals(sum, swarm.value(node, counter), "seed " + seed + ", " + when + ", " + node);
        }
      }
    }
  }
}
