package dev.starling.simulator;

import dev.starling.simulator.scenario.TopologyScenario;
import dev.starling.testkit.world.ElectionBug;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that the simulator's checks find bugs, with bugs planted on purpose. */
@Tag("full")
class PlantedBugsTest {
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

  @TempDir Path directory;

  /** The short form plants one for each scenario. */
  static List<PlantedBug> bugs() {
    return Boolean.getBoolean("starling.long")
        ? List.of(PlantedBug.values())
        : List.of(
            PlantedBug.DROPPED_REMOVAL, PlantedBug.DELIVERED_WHEN_SENT, PlantedBug.COUNTED_TWICE);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void findsPlantedBug(PlantedBug bug) throws Exception {
    try (URLClassLoader patched = Patch.load(bug.patches, directory)) {
      Object copy = patched.loadClass(PlantedBug.class.getName()).getEnumConstants()[bug.ordinal()];
      @SuppressWarnings("unchecked")
      LongFunction<@Nullable String> problem = (LongFunction<@Nullable String>) copy;
      Patch.assertFound(bug, FIRST_SEEDS.getOrDefault(bug, 0), problem);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("long")
  void findsPlantedElectionBug(ElectionBug bug) {
    Patch.assertFound(bug, 0, seed -> problem(seed, bug));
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
