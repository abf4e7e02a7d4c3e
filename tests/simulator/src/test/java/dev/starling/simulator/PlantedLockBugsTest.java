package dev.starling.simulator;

import dev.starling.simulator.scenario.LockScenario;
import dev.starling.simulator.scenario.ShardScenario;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that the simulator finds locks and shards from which a rule is missing. */
@Tag("full")
class PlantedLockBugsTest {
  @TempDir Path directory;

  @SuppressWarnings("ImmutableEnumChecker") // Patch is a record of strings.
  enum Bug implements LongFunction<@Nullable String> {
    /** The commander answers before a majority has the grant. */
    NO_MAJORITY(123, "lock/table/Replication", "&& isStored(confirmed + 1)", ""),

    /** A release ends the minimum holding time. */
    NO_MINIMUM(
        0, "lock/server/LockServer", "Action.RELEASE ? entry.minMillis() : 0", "null ? 1 : 0"),

    /** A new commander counts leases from their last stored change. */
    RENEWALS_FORGOTTEN(5, "lock/table/Replication", "table.renew(now, entry, waitMillis)", "{}"),

    /** The holder takes its clock for as fast as the commander's. */
    NO_MARGIN(6, "lock/table/LockTable", "return millis * 10 / 11;", "return millis;"),

    /** All grants of a term have one token. */
    SAME_TOKEN(0, "lock/server/LockServer", "table.version() + 1, from", "1, from"),

    /** A voter starts without the locks on its disk. */
    DISK_IGNORED(72, "lock/LockManager", "table.apply(now, kept);", ""),

    /** A new commander ignores the locks in the lease store. */
    RECORD_IGNORED(28, "lock/LockManager", "table(now).apply(now, locks);", ""),

    /** The lock of a holder that has died is never free again. */
    NEVER_FREE(
        0,
        "lock/server/LockServer",
        "sweep(now, LockTable.SWEEP_ENTRIES);",
        "table.locks(now).forEach(lock -> table.renew(now, lock)); sweep(now, LockTable.SWEEP_ENTRIES);"),

    /** A table that travels in parts loses those before the last. */
    PARTS_LOST(39, "lock/table/Transfers", "part.locks().with(parts.entries)", "part.locks()"),

    /** Time passes twice as fast in the journal. */
    CLOCK_AHEAD(
        487,
        "lock/table/LockTable",
        "changes.clockNanos() : FIRST_NANOS;",
        "changes.clockNanos() * (now.nanos() == 0 ? 2 : 1) : FIRST_NANOS;"),

    /** A node gives a shard back while its task still runs. */
    SHARD_NOT_STOPPED(0, "lock/client/ShardClaim", "held.addAll(stopping.keySet());", ""),

    /** The remainder of the shards goes to any nodes. */
    SHARDS_MOVE_NEEDLESSLY(0, "lock/server/ShardServer", "shards(entry).size() <= share", "true");

    /** The seed that found the bug last time. The search begins there, which only saves time. */
    final int firstSeed;

    final Patch patch;

    Bug(int firstSeed, String file, String snippet, String replacement) {
      this.firstSeed = firstSeed;
      this.patch = new Patch(file, snippet, replacement);
    }

    @Override
    public @Nullable String apply(long seed) {
      try {
        if (name().startsWith("SHARD")) {
          new ShardScenario(seed, false).run();
        } else {
          new LockScenario(seed, false).run();
        }
        return null;
      } catch (AssertionError e) {
        return String.valueOf(e.getMessage());
      }
    }
  }

  static List<Bug> bugs() {
    return Boolean.getBoolean("starling.long")
        ? List.of(Bug.values())
        : List.of(Bug.NO_MAJORITY, Bug.NEVER_FREE);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theCheckerFinds(Bug bug) throws Exception {
    bug.patch.assertFound(bug, bug.firstSeed, directory);
  }
}
