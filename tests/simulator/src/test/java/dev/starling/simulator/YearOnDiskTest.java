package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests nodes with data directories over weeks and months. No acknowledged write may be lost, no
 * matter how nodes are stopped, what their clocks show, and how long they are off.
 */
@Tag("full")
class YearOnDiskTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int DAYS = Integer.getInteger("starling.days", LONG ? 90 : 25);
  private static final int SEEDS = Integer.getInteger("starling.seeds", LONG ? 8 : 2);
  private static final Duration SOON = Duration.ofSeconds(100);

  /** Clock errors in days: the clock shows 1970, last year, the correct date, or 2040. */
  private static final List<Integer> WRONG_BY_DAYS = List.of(-20_700, -365, 0, 4_800);

  private enum Stop {
    CLEAN,
    KILL,
    POWER_CUT
  }

  /** The time at which a clock is wrong. */
  private enum When {
    AT_THE_FIRST_START,
    IN_THE_MIDDLE,
    AT_THE_RESTART
  }

  /** The numbers that each id may show: the last acknowledged one, and those refused after it. */
  private static final class Expected {
    private final Map<String, List<Long>> numbers = new TreeMap<>();

    void acknowledged(String id, long number) {
      numbers.put(id, new ArrayList<>(List.of(number)));
    }

    /** A refused write may still be on disk. */
    void refused(String id, long number) {
      List<Long> possible = numbers.get(id);
      if (possible != null) {
        possible.add(number);
      }
    }

    boolean matches(SimulatedProcess process) {
      Map<String, Value.Dictionary> shown = process.core().overlay().snapshot().entities();
      return numbers.entrySet().stream()
          .allMatch(entry ->
              entry.getValue().stream()
                  .anyMatch(number -> value(number).equals(shown.get(entry.getKey()))));
    }
  }

  private final Expected expected = new Expected();
  private long numbers;

  private static Value.Dictionary value(long number) {
    return Value.map(Map.of("n", Value.of(number)));
  }

  private static World world(long seed, String... nodes) {
    World world =
        new World(new WorldSettings(seed, true, false, OverlayConfig.DEFAULT, true, List.of()));
    world.add(nodes);
    return world;
  }

  private void write(World world, String node, String id) {
    long number = ++numbers;
    SimulatedProcess process = world.requireProcess(node);
    process.input(
        CoreInput.of(CoreInput.Kind.WRITE, id),
        (core, now) -> {
          WriteCallback outcome =
              new WriteCallback() {
                @Override
                public void done() {
                  expected.acknowledged(id, number);
                }

                @Override
                public void refused(OverlayException reason) {
                  expected.refused(id, number);
                }
              };
          try {
            core.overlay().put(now, OverlayKind.ENTITY, id, value(number), outcome);
          } catch (OverlayException e) {
            expected.refused(id, number);
          }
        });
  }

  private static void stop(World world, String node, Stop how) {
    switch (how) {
      case CLEAN -> world.leave(node);
      case KILL -> world.kill(node);
      case POWER_CUT -> world.cutPower(node);
    }
  }

  private void assertAllHaveExpectedState(World world, String when) {
    boolean shown =
        world.advanceUntil(
            () ->
                world.nodes().stream()
                    .map(world::process)
                    .allMatch(process -> process == null || expected.matches(process)),
            SOON);
    assertTrue(shown, () -> when + ": some node does not have " + expected.numbers);
  }

  static Stream<List<Object>> stopsAndClocks() {
    return Stream.of(Stop.values())
        .flatMap(stop ->
            Stream.of(When.values())
                .flatMap(
                    when -> WRONG_BY_DAYS.stream().map(days -> List.<Object>of(stop, when, days))));
  }

  /** Writes every three hours. Then the node is off for zero, three or 400 days. */
  @ParameterizedTest
  @MethodSource("stopsAndClocks")
  void allWritesOfAMonthExistAfterARestart(List<Object> plan) {
    Stop stop = (Stop) plan.get(0);
    When when = (When) plan.get(1);
    long wrongMillis = Duration.ofDays((Integer) plan.get(2)).toMillis();
    for (Duration off : List.of(Duration.ZERO, Duration.ofDays(3), Duration.ofDays(400))) {
      World world = world(1, "a");
      if (when == When.AT_THE_FIRST_START) {
        world.clockOf("a").step(wrongMillis);
      }
      world.start("a");
      for (int i = 0; i < 240; i++) {
        if (i == 80) {
          world.clockOf("a").correct();
        }
        if (when == When.IN_THE_MIDDLE && (i == 100 || i == 160)) {
          world.clockOf("a").step(i == 100 ? wrongMillis : -wrongMillis);
        }
        write(world, "a", "unit " + i % 20);
        world.advance(Duration.ofMillis(10));
        world.skip(Duration.ofHours(3));
      }
      stop(world, "a", stop);
      world.skip(off);
      if (when == When.AT_THE_RESTART) {
        world.clockOf("a").step(wrongMillis);
      }
      world.start("a");
      assertTrue(expected.matches(world.requireProcess("a")), () -> "off for " + off);
      assertEquals(20, expected.numbers.size());
    }
  }

  @Test
  void noWriteIsLostInAYearOfFaults() {
    Long one = Long.getLong("starling.seed");
    long from = one == null ? Seeds.FIRST : one;
    long to = one == null ? from + SEEDS : one + 1;
    for (long seed = from; seed < to; seed++) {
      expected.numbers.clear();
      try {
        new Year(seed).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  /** Runs three nodes with one common fault per day. */
  private final class Year {
    private final List<String> nodes = List.of("a", "b", "c");
    private final SplittableRandom random;
    private final World world;
    private final Map<String, Integer> events = new HashMap<>();

    Year(long seed) {
      this.random = new SplittableRandom(seed);
      this.world = world(seed, "a", "b", "c");
    }

    void run() {
      nodes.forEach(world::start);
      nodes.forEach(world.disks()::save);
      for (int day = 0; day < DAYS; day++) {
        String what = injectFault(nodes.get(random.nextInt(nodes.size())));
        events.merge(what, 1, Integer::sum);
        nodes.forEach(world::start);
        assertAllHaveExpectedState(world, "day " + day + ", " + what);
        for (int i = 0; i < 5; i++) {
          String writer = nodes.get(random.nextInt(nodes.size()));
          write(world, writer, writer + " " + random.nextInt(8));
          world.advance(Duration.ofMillis(random.nextInt(1, 500)));
        }
        nodes.forEach(world.disks()::heal);
        assertAllHaveExpectedState(world, "evening of day " + day + ", " + what);
        world.skip(Duration.ofHours(random.nextInt(12, 36)));
      }
      System.out.printf("a year on disk: %d days, %s%n", DAYS, new TreeMap<>(events));
    }

    private String injectFault(String node) {
      Stop how = Stop.values()[random.nextInt(3)];
      switch (random.nextInt(8)) {
        case 0 -> {
          stop(world, node, how);
          return "restart";
        }
        case 1 -> {
          nodes.forEach(each -> stop(world, each, how));
          world.skip(Duration.ofDays(random.nextInt(60)));
          return "all off";
        }
        case 2 -> {
          stop(world, node, how);
          world.skip(Duration.ofDays(random.nextInt(60)));
          write(world, nodes.get(node.equals("a") ? 1 : 0), "while one is off");
          world.advance(Duration.ofSeconds(40));
          return "one off";
        }
        case 3 -> {
          world.disks().save(node);
          return "backup";
        }
        case 4 -> {
          stop(world, node, how);
          world.advance(Duration.ofSeconds(1));
          world.startFromSavedDisk(node);
          return "old backup";
        }
        case 5 -> {
          int days = WRONG_BY_DAYS.get(random.nextInt(WRONG_BY_DAYS.size()));
          world.clockOf(node).correct();
          world.clockOf(node).step(Duration.ofDays(days).toMillis());
          stop(world, node, how);
          return "wrong clock";
        }
        case 6 -> {
          world.disks().fill(node);
          return "full disk";
        }
        default -> {
          world.cut(node, node.equals("a") ? "b" : "a");
          world.cut(node, node.equals("c") ? "b" : "c");
          write(world, node, node + " cut off");
          write(world, node.equals("a") ? "b" : "a", "beside");
          world.advance(Duration.ofSeconds(40));
          stop(world, node, how);
          world.skip(Duration.ofDays(random.nextInt(60)));
          nodes.forEach(each -> nodes.forEach(other -> heal(each, other)));
          return "cut off, then off";
        }
      }
    }

    private void heal(String a, String b) {
      if (a.compareTo(b) < 0) {
        world.heal(a, b);
      }
    }
  }
}
