package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.view.ViewConfig;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The health checker skips members that do not change. It must still notice when one fails. */
class StalePathTest {
  /** With these bugs, a node never updates its entry for a distant member. */
  private static final List<Patch> BUGS =
      List.of(
          new Patch("view/MemberReports", "!member.reported && reportLoss(now, member)", "false"),
          new Patch("view/ActiveView", "monitor.indirect().handlePathsConfirmed(now);", ""));

  enum Failure implements Runnable {
    KILLED,
    SUSPENDED;

    @Override
    public void run() {
      World world =
          new World(
              new WorldSettings(
                  7,
                  true,
                  false,
                  OverlayConfig.DEFAULT,
                  TopologyConfig.DEFAULT,
                  false,
                  false,
                  List.of(StalePathTest::checkOnlyN0)));
      world.setViews(node -> new ViewConfig(2, 2));
      String[] names = IntStream.range(0, 12).mapToObj(i -> "n" + i).toArray(String[]::new);
      world.add(names);
      world.start(names);
      world.advance(Duration.ofMinutes(2));
      Set<String> neighbors = world.requireProcess("n0").connectedTo();
      String distant =
          Arrays.stream(names)
              .skip(1)
              .filter(name -> !neighbors.contains(name))
              .findFirst()
              .orElseThrow();
      if (this == KILLED) {
        world.kill(distant);
      } else {
        world.stop(distant);
      }
      world.advance(Duration.ofMinutes(1));
    }
  }

  /** The neighbors of the failed member do not skip it, so their checkers must not take part. */
  private static Observer checkOnlyN0(SimulatedProcess process) {
    return process.node().equals("n0") ? new HealthChecker(process) : new Observer() {};
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void findsAPathToAFailedMember(Failure failure, @TempDir Path directory) throws Exception {
    failure.run(); // The correct core passes.

    try (URLClassLoader patched = Patch.load(BUGS, directory)) {
      Runnable buggy =
          (Runnable)
              patched.loadClass(Failure.class.getName()).getEnumConstants()[failure.ordinal()];
      String found = assertThrows(AssertionError.class, buggy::run).getMessage();
      assertTrue(found.contains("has a path, but does not run"), found);
    }
  }
}
