package dev.starling.compat.stops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crosses the ways to end with the work under way. */
@Tag("full")
class StopsTest {
  /** What the guides allow a crash to cost. An orderly ending costs nothing. */
  private static Harm allowed(Harm harm, Ending ending) {
    boolean isKill = ending == Ending.KILL;
    String work = harm.work();
    return new Harm(
        work,
        harm.done(),
        // A publication is confirmed when it arrives, and waits in memory.
        isKill && work.equals("subscriber") ? harm.lost() : 0,
        // The last writes of a leader end with it.
        isKill && work.equals("job of the leader") ? harm.repeated() : 0,
        // A handler may have returned just before its confirmation could leave.
        isKill && work.equals("handler under a lease") ? harm.misreported() : 0);
  }

  @ParameterizedTest
  @EnumSource
  @Execution(ExecutionMode.CONCURRENT)
  void nothingIsLostRepeatedOrFalselyReported(
      Ending ending, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    List<Harm> harms = Stops.run(ending, folder);

    assertEquals(harms.stream().map(harm -> allowed(harm, ending)).toList(), harms);
    for (Harm harm : harms) {
      assertTrue(harm.done() > 0 || harm.lost() > 0, harm.work());
    }
  }

  @ParameterizedTest
  @EnumSource(names = "KILL", mode = EnumSource.Mode.EXCLUDE)
  @Execution(ExecutionMode.CONCURRENT)
  void aServiceLeavesNoAddressAndNoCallerInDoubt(
      Ending ending, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Site site = new Site(folder, Stops.freePort());
    try (Swarm office = site.start("office")) {
      assertEquals(
          new ServiceTrial.Remains(Set.of("limited"), true, List.of()),
          ServiceTrial.run(site, office, ending));
    }
    assertTrue(ending != Ending.CLOSE || !site.lines("refused").isEmpty());
  }
}
