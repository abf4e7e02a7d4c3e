package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.scenario.AtomicScenario;
import dev.starling.simulator.scenario.AtomicScenario.Trouble;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Atomic calls and transactions are strictly serializable, in {@link AtomicScenario} with many
 * seeds.
 */
@Tag("full")
class AtomicFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 2_000 : 6);

  @Test
  void oneOrderExplainsWhatAllCallersWereTold() {
    List<String> failures = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      AtomicScenario scenario = new AtomicScenario(seed);
      try {
        scenario.run(List.of(Trouble.values()));
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.firstSeed=" + seed + ": " + e);
      }
      scenario.counts().forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
    }
    System.out.printf("atomic calls: %,d seeds, %s%n", SEEDS, counts);
    assertEquals("", String.join("\n", failures));
    assertTrue(counts.getOrDefault("confirmed", 0) > 150 * SEEDS, counts.toString());
    assertTrue(counts.getOrDefault("bank confirmed", 0) > 40 * SEEDS, counts.toString());
    assertTrue(counts.getOrDefault("tickets confirmed", 0) > 30 * SEEDS, counts.toString());
    assertTrue(counts.getOrDefault("owned", 0) > 5 * SEEDS, counts.toString());
    assertTrue(SEEDS < 6 || counts.containsKey("OutcomeUnknownException"), counts.toString());
  }

  static List<AtomicBug> bugs() {
    return Boolean.getBoolean("starling.long")
        ? List.of(AtomicBug.values())
        : List.of(AtomicBug.ACKNOWLEDGEMENT_WITHOUT_TERM);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theCheckerNoticesARuleThatIsSwitchedOff(AtomicBug bug, @TempDir Path directory)
      throws Exception {
    try (URLClassLoader patched = Patch.load(bug.patches, directory)) {
      @SuppressWarnings("unchecked")
      LongFunction<@Nullable String> copy =
          (LongFunction<@Nullable String>)
              patched.loadClass(AtomicBug.class.getName()).getField(bug.name()).get(null);
      Patch.assertFound(bug, bug.firstSeed, copy);
    }
  }
}
