package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.testkit.scenario.TopologyScenario;
import dev.starling.testkit.world.ElectionBug;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulator's checks find bugs, with bugs planted on purpose. */
class PlantedBugsTest {
  private static final int MAX_SEEDS = 500;

  /** Seeds that found these bugs last time. The search begins there, which only saves time. */
  private static final Map<Enum<?>, Integer> FIRST_SEEDS =
      Map.of(
          PlantedBug.VECTOR_MERGED_TOO_EARLY,
          9,
          PlantedBug.STALE_RANGE,
          19,
          PlantedBug.NO_RETRANSMISSION,
          23,
          PlantedBug.RELAY_LOOP,
          14,
          PlantedBug.COUNTED_TWICE,
          0);

  /** One for each scenario. Of the others, the short tests check only that the patch compiles. */
  private static final Set<PlantedBug> SHORT =
      Set.of(PlantedBug.DROPPED_REMOVAL, PlantedBug.DELIVERED_WHEN_SENT, PlantedBug.COUNTED_TWICE);

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void findsPlantedBug(PlantedBug bug) throws Exception {
    try (URLClassLoader patched = Patch.load(bug.patches, directory)) {
      assumeTrue(
          Boolean.getBoolean("starling.long") || SHORT.contains(bug),
          "only ./test --long searches for each bug");
      Object copy = patched.loadClass(PlantedBug.class.getName()).getEnumConstants()[bug.ordinal()];
      @SuppressWarnings("unchecked")
      LongFunction<@Nullable String> problem = (LongFunction<@Nullable String>) copy;
      assertFound(bug, problem);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void findsPlantedElectionBug(ElectionBug bug) {
    assertFound(bug, seed -> problem(seed, bug));
  }

  @Test
  void refusesPatchesThatDoNotApply() {
    Patch missing = new Patch("overlay/OverlayReplica", "no such code", "");
    assertThrows(AssertionError.class, () -> Patch.load(List.of(missing), directory));
  }

  private static void assertFound(Enum<?> bug, LongFunction<@Nullable String> problem) {
    String found = null;
    int seeds = FIRST_SEEDS.getOrDefault(bug, 0);
    while (found == null && seeds < MAX_SEEDS) {
      found = problem.apply(seeds++);
    }
    assertNotNull(found, () -> bug + " was not found by " + MAX_SEEDS + " seeds");
    System.out.printf(
        "planted bug %s: found by seed %d: %s%n",
        bug.name().toLowerCase(Locale.ROOT),
        seeds - 1,
        found.substring(0, Math.min(160, found.length())));
  }

  private static @Nullable String problem(long seed, ElectionBug bug) {
    try {
      new TopologyScenario(seed, false, bug).run();
      return null;
    } catch (AssertionError | RuntimeException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
