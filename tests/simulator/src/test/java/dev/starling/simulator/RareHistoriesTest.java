package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.scenario.RareHistories;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each of these histories finds a planted bug for which the scenarios need many seeds. */
class RareHistoriesTest {
  @ParameterizedTest
  @EnumSource
  void keepsItsPromise(RareHistories history) {
    history.run();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void findsItsPlantedBug(RareHistories history, @TempDir Path directory) throws Exception {
    try (URLClassLoader patched = Patch.load(bugOf(history), directory)) {
      Class<?> histories = patched.loadClass(RareHistories.class.getName());
      Object copy = histories.getField(history.name()).get(null);
      Method run = histories.getMethod("run");

      var thrown = assertThrows(InvocationTargetException.class, () -> run.invoke(copy));

      String found = assertInstanceOf(AssertionError.class, thrown.getCause()).toString();
      assertTrue(found.contains(RareHistories.WRONG), found);
    }
  }

  private static List<Patch> bugOf(RareHistories history) {
    return switch (history) {
      case A_LOCK_OUTLASTS_A_POWER_CUT_OF_ALL_VOTERS ->
          List.of(PlantedLockBugsTest.Bug.DISK_IGNORED.patch);
      case A_LOCK_KEEPS_THE_REST_OF_ITS_TIME_THROUGH_A_RESTART ->
          List.of(PlantedLockBugsTest.Bug.CLOCK_AHEAD.patch);
      case A_VOTER_THAT_GOT_THE_LOCKS_IN_PARTS_LEADS_WITH_ALL_OF_THEM ->
          List.of(PlantedLockBugsTest.Bug.PARTS_LOST.patch);
      case VOTERS_WITH_A_SHORT_LEASE_WAIT_FOR_THE_LONG_ONE_OF_THE_LEADER ->
          List.of(PlantedElectionBugsTest.Bug.OWN_LEASE.patch);
      case THE_TAKER_OF_A_DELETED_LEASE_WAITS_FOR_ITS_LAST_HOLDER ->
          List.of(PlantedElectionBugsTest.Bug.DELETED_IS_FREE.patch);
      case A_CLOCK_THAT_IS_AHEAD_DOES_NOT_DECIDE_BETWEEN_THE_WRITES_OF_OTHERS ->
          PlantedBug.UNLIMITED_CLOCK.patches;
      case A_WRITE_THAT_A_HUNG_DISK_LOSES_WAS_NOT_CONFIRMED ->
          PlantedBug.ACKNOWLEDGED_BEFORE_STORED.patches;
    };
  }
}
