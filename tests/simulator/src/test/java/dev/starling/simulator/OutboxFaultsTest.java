package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs random histories of the outbox, and shows that their checks find planted bugs. */
@Tag("full")
class OutboxFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 1_000 : 3);

  /** As a function, each runs a seed and returns the violation that was found, or null. */
  enum Bug implements LongFunction<@Nullable String> {
    FORGETS_WHAT_HAS_LEFT("OutboxManager", "kept.left().contains(letter.id())", "false"),
    REPEAT_IS_NOT_MARKED("Receptions", "item.again()", "false"),
    DELIVERED_WHEN_ACCEPTED("Window", "answer.concluded()", "answer.accepted()"),
    TRUSTS_A_RESTARTED_RECEIVER("Window", " || message.isRepeat()", ""),
    RECEIVER_IGNORES_LIFETIME("Reception", "Math.min(ageMillis, MAX_AGE_MILLIS)", "MAX_AGE_MILLIS"),
    TIME_STANDS_WHILE_OFF("SeriesClock", "Math.max(0, offMillis - unprovenMillis)", "0"),
    TRUSTS_AN_EARLIER_CLOCK("SeriesClock", "phase = Phase.HELD;", "phase = Phase.SETTLED;"),
    NEWER_SERIES_OVERTAKES("Backlog", "new LinkedHashMap<>()", "new TreeMap<>()"),
    NO_RETRANSMISSION("Session", "accepted < question.sentUpTo()", "false");

    private final String file;
    private final String right;
    private final String wrong;

    Bug(String file, String right, String wrong) {
      this.file = file;
      this.right = right;
      this.wrong = wrong;
    }

    @Override
    public @Nullable String apply(long seed) {
      try {
        new OutboxScenario(seed, false, false).run();
        return null;
      } catch (AssertionError e) {
        return String.valueOf(e.getMessage());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachAcceptedMessageIsHandledInOrderOrHasATrueOutcome(boolean withPatterns) {
    Long only = Long.getLong("starling.seed");
    long first = only == null ? Seeds.FIRST : only;
    Map<String, Integer> seen = new TreeMap<>();
    for (long seed = first; seed < first + (only == null ? SEEDS : 1); seed++) {
      try {
        new OutboxScenario(seed, only != null, withPatterns)
            .run()
            .forEach((what, times) -> seen.merge(what, times, Integer::sum));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("to print the steps: -Dstarling.seed=" + seed, e);
      }
    }
    System.out.println("outbox: " + seen);
    Set<String> expected = Set.of("DELIVERED", "EXPIRED for certain", "CANCELED for certain");
    assertTrue(only != null || seen.keySet().containsAll(expected), seen.toString());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void findsPlantedBug(Bug bug, @TempDir Path directory) throws Exception {
    Patch patch = new Patch("outbox/" + bug.file, bug.right, bug.wrong);
    try (URLClassLoader patched = Patch.load(List.of(patch), directory)) {
      Object copy =
          Stream.of(patched.loadClass(Bug.class.getName()).getEnumConstants())
              .filter(each -> each.toString().equals(bug.name()))
              .findFirst()
              .orElseThrow();
      @SuppressWarnings("unchecked")
      LongFunction<@Nullable String> problem = (LongFunction<@Nullable String>) copy;
      Patch.assertFound(bug, 0, problem);
    }
  }
}
