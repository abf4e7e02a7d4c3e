package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.scenario.AtomicHistories;
import dev.starling.simulator.scenario.AtomicScenario;
import dev.starling.simulator.scenario.UpgradeHistories;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Upgrades and rolls back in virtual time, with many moments for a kill. A node of protocol 2 is
 * one that says so, and knows no head. {@code AtomicRolloutTest} has the real release.
 */
@Tag("full")
public class AtomicUpgradeFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 200 : 2);

  private static final String IS_OLDER =
      "dev.starling.simulator.AtomicUpgradeFaultsTest.Roll.OLDER.contains(%s)";
  private static final String SWITCH = "atomic/upgrade/EngineSwitch";
  private static final String SELF_IS_OLDER = IS_OLDER.formatted("store.self().node()");

  private static final List<Patch> OLDER_NODES =
      List.of(
          new Patch(
              "session/OwnIncarnation",
              "ProtocolNumber.CURRENT,",
              IS_OLDER.formatted("self") + " ? 2 : 3,"),
          new Patch(
              "atomic/upgrade/TermEngine",
              "write.needsBallot()",
              "write.needsBallot() && !" + IS_OLDER.formatted("parts.store().self().node()")),
          new Patch(
              SWITCH, "return head != null &&", "return !" + SELF_IS_OLDER + " && head != null &&"),
          new Patch(
              SWITCH,
              "return (!older.isEmpty()",
              "return " + SELF_IS_OLDER + " || (!older.isEmpty()"),
          new Patch(
              SWITCH,
              "return !older.contains(node)",
              "return " + SELF_IS_OLDER + " || !older.contains(node)"),
          new Patch(
              SWITCH,
              "return Ballot.isNeeded(now, entries, mandate)",
              "return (!" + SELF_IS_OLDER + " && Ballot.isNeeded(now, entries, mandate))"));

  /** Runs in the patched copy, and returns the violation of a seed, or null; or plays a history. */
  public static final class Roll implements LongFunction<@Nullable String>, Consumer<String> {
    public static final Set<String> OLDER = new HashSet<>();

    @Override
    public @Nullable String apply(long seed) {
      try {
        new AtomicScenario(seed, OLDER).roll();
        return null;
      } catch (AssertionError e) {
        return "-Dstarling.firstSeed=" + seed + ": " + e;
      }
    }

    @Override
    public void accept(String history) {
      OLDER.clear();
      UpgradeHistories.valueOf(history).run(OLDER);
    }
  }

  /** Each switches off one rule of the upgrade. */
  enum Bug {
    BALLOTS_BESIDE_OLDER_NODES(
        UpgradeHistories.NO_PROPOSAL_IS_LEFT_FOR_AN_OLDER_SUCCESSOR,
        new Patch("atomic/leader/Ballot", "&& older.mayFollow(now)) {", "&& false) {"),
        new Patch("topology/VoteRules", "!electorate.locks.mayLead(now, candidate.node)", "false")),
    OLD_ENGINE_UNDER_AN_OPEN_HEAD(
        UpgradeHistories.THE_OLD_ENGINE_WAITS_UNTIL_THE_PROPOSALS_ARE_ADOPTED,
        new Patch(
            SWITCH,
            "private boolean isHeadOpen(Now now) {",
            "private boolean isHeadOpen(Now now) { if (true) { return false; }"));

    final UpgradeHistories history;

    @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list of records.
    final List<Patch> patches;

    Bug(UpgradeHistories history, Patch... patches) {
      this.history = history;
      this.patches = Stream.concat(OLDER_NODES.stream(), Stream.of(patches)).toList();
    }
  }

  @TempDir private Path directory;

  @Test
  void noConfirmedCallIsLostOrCountsTwice() throws Exception {
    try (URLClassLoader patched = Patch.load(OLDER_NODES, directory)) {
      LongFunction<@Nullable String> roll = rollOf(patched);
      List<String> failures = new ArrayList<>();
      LongStream.range(FIRST, FIRST + SEEDS)
          .forEach(seed -> Stream.ofNullable(roll.apply(seed)).forEach(failures::add));
      assertEquals("", String.join("\n", failures));
    }
  }

  @Test
  void eachScriptedHistoryHolds() throws Exception {
    try (URLClassLoader patched = Patch.load(OLDER_NODES, directory)) {
      for (UpgradeHistories history : UpgradeHistories.values()) {
        assertDoesNotThrow(() -> play(patched, history), history.name());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void theCheckerNoticesARuleThatIsSwitchedOff(Bug bug) throws Exception {
    try (URLClassLoader patched = Patch.load(bug.patches, directory)) {
      AssertionError lost = assertThrows(AssertionError.class, () -> play(patched, bug.history));
      assertTrue(String.valueOf(lost.getMessage()).contains(AtomicHistories.WRONG), lost::toString);
    }
  }

  @SuppressWarnings("unchecked")
  private static void play(ClassLoader patched, UpgradeHistories history) throws Exception {
    ((Consumer<String>) rollOf(patched)).accept(history.name());
  }

  @SuppressWarnings("unchecked")
  private static LongFunction<@Nullable String> rollOf(ClassLoader patched) throws Exception {
    return (LongFunction<@Nullable String>)
        patched.loadClass(Roll.class.getName()).getConstructor().newInstance();
  }
}
