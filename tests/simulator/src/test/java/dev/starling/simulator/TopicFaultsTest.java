package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.view.ViewConfig;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.FaultSource;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes subscribe, unsubscribe and publish during random faults, in a full mesh or with two
 * neighbors. See {@link TopicChecker}.
 */
@Tag("full")
class TopicFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 1_000 : 4);

  @Test
  void streamsAreInOrderGapsAreReportedAndReceiptsAreTrue() {
    Long only = Long.getLong("starling.seed");
    long confirmed = 0;
    long lost = 0;
    for (long seed :
        (only == null ? LongStream.range(Seeds.FIRST, Seeds.FIRST + SEEDS) : LongStream.of(only))
            .toArray()) {
      try {
        TopicChecker checker = new Run(seed, only != null).run();
        confirmed += checker.confirmed;
        lost += checker.reportedLost;
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("to print the steps: -Dstarling.seed=" + seed, e);
      }
    }
    assertTrue(only != null || (confirmed > 0 && lost > 0), confirmed + " and " + lost);
  }

  static final class Run {
    private final SplittableRandom random;
    final World world;
    private final TopicChecker checker;
    private final List<String> names = new ArrayList<>();

    Run(long seed, boolean printed) {
      random = new SplittableRandom(seed);
      CommsConfig comms =
          CommsConfig.DEFAULT.withCriticalDeadline(Duration.ofSeconds(random.nextInt(2, 15)));
      if (random.nextInt(3) == 0) {
        comms = comms.withMemory(2_000, 2_000);
      }
      world =
          new World(
              new WorldSettings(seed, true, printed, OverlayConfig.DEFAULT, comms, List.of()));
      checker = new TopicChecker(world, () -> random.nextInt(10) == 0);
      if (seed % 3 == 1) {
        world.setViews(node -> new ViewConfig(2, 1));
      }
      for (int i = 3 + random.nextInt(4); i > 0; i--) {
        names.add("n" + i);
        world.add("n" + i);
      }
    }

    TopicChecker run() {
      Set<Fault> kinds = EnumSet.complementOf(EnumSet.of(Fault.STORAGE));
      // Without restarts, the checker knows nearly the exact number of lost messages.
      if (random.nextBoolean()) {
        kinds.removeAll(EnumSet.of(Fault.CRASH, Fault.DISK, Fault.LEAVE));
      }
      FaultSource faults = new FaultSource(world, random.split(), kinds);
      world.healAll();
      world.setLatency(any(), any(), Duration.ofMillis(random.nextInt(2, 600)));
      for (int step = 0; step < 200; step++) {
        world.advance(Duration.ofMillis(random.nextInt(300)));
        if (random.nextInt(8) == 0) {
          faults.inject();
        }
        act(world.process(any()), step < 12 || random.nextInt(12) == 0);
      }
      faults.end();
      assertTrue(world.advanceUntil(this::allKnowEachOther, Duration.ofMinutes(2)));
      world.advance(Duration.ofSeconds(30));
      checker.checkFinalState();
      return checker;
    }

    private boolean allKnowEachOther() {
      for (String node : names) {
        SimulatedProcess process = world.process(node);
        if (process == null
            || names.stream().filter(process.core().monitor().members()::isLive).count()
                < names.size() - 1) {
          return false;
        }
      }
      return true;
    }

    private void act(@Nullable SimulatedProcess process, boolean toggles) {
      String topic = random.nextBoolean() ? "one" : "two";
      int count = random.nextInt(5) == 0 ? random.nextInt(20) : 1;
      if (process != null) {
        process.input(
            CoreInput.of(CoreInput.Kind.SEND, topic),
            (core, now) -> {
              if (toggles) {
                checker.toggle(process, now, topic);
              }
              for (int i = 0; i < count; i++) {
                Priority priority = List.of(Priority.values()).get(random.nextInt(4));
                checker.publish(process, now, topic, priority, 1 + random.nextInt(3));
              }
            });
      }
    }

    private String any() {
      return names.get(random.nextInt(names.size()));
    }
  }
}
