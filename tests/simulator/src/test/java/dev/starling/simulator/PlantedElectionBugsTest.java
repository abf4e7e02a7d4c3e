package dev.starling.simulator;

import dev.starling.simulator.scenario.DeploymentScenario;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that the orchestrator of the simulator finds an election from which a rule is missing. */
@Tag("full")
class PlantedElectionBugsTest {
  @TempDir Path directory;

  /** As a function, each runs the scenario of a seed and returns the violation, or null. */
  @SuppressWarnings("ImmutableEnumChecker") // Patch is a record of strings.
  enum Bug implements LongFunction<@Nullable String> {
    /** The voters never change. */
    FIXED_VOTERS(
        0,
        new Patch(
            "topology/SeatPlan", "List<Seat> seats = nextSeats();", "List<Seat> seats = null;")),

    /** New nodes ignore the set that a member reports, and found their own. */
    SECOND_FOUNDING(14, new Patch("topology/QuorumElection", "learn(now, peer.voters());", "")),

    /** A new process under the name of the commander ends its lease. */
    NAME_AS_IDENTITY(
        31,
        new Patch(
            "topology/QuorumElection",
            "learn(now, peer.voters());",
            """
            learn(now, peer.voters());
            Vote last = voter.lastVote();
            if (last.node().equals(peer.node) && last.incarnation() != peer.incarnation()) {
              voter.handleReleased(last.node(), last.incarnation(), last.term());
              voter.endDebt();
              state = new Searching();
            }
            """)),

    /** A voter is bound for its own lease instead of the one in the request. */
    OWN_LEASE(
        149,
        new Patch(
            "topology/Electorate",
            "long named = millis > 0 ? millis",
            "long named = leaseNanos > 0 ? leaseNanos / 1_000_000 : millis > 0 ? millis")),

    /** A leaving voter does not wait until its seat has been passed on. */
    LEAVES_AT_ONCE(
        3,
        new Patch(
            "topology/QuorumElection",
            "if (voters == null || electorate.dismissed) {",
            "if (voters == null || true) {")),

    /** A deleted lease is taken for a released one. */
    DELETED_IS_FREE(293, new Patch("topology/LeaseElection", "unproven = lease.term() <= 0;", ""));

    /** The seed that found the bug last time. The search begins there, which only saves time. */
    final int firstSeed;

    final Patch patch;

    Bug(int firstSeed, Patch patch) {
      this.firstSeed = firstSeed;
      this.patch = patch;
    }

    @Override
    public @Nullable String apply(long seed) {
      try {
        new DeploymentScenario(seed, false).run();
        return null;
      } catch (AssertionError e) {
        return String.valueOf(e.getMessage());
      }
    }
  }

  static List<Bug> bugs() {
    return Boolean.getBoolean("starling.long")
        ? List.of(Bug.values())
        : List.of(Bug.FIXED_VOTERS, Bug.NAME_AS_IDENTITY);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theOrchestratorFinds(Bug bug) throws Exception {
    bug.patch.assertFound(bug, bug.firstSeed, directory);
  }
}
