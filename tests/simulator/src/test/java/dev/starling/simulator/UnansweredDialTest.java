package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.testkit.world.World;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** As on real sockets, only a dial that has reached its peer can win against that peer's dial. */
class UnansweredDialTest {
  /** Half of the simulated dials into a cut fail at once, and the others hang. */
  @Test
  void aDialToTheFormerHostOfANodeDoesNotKeepItOut() {
    for (long seed = 0; seed < 10; seed++) {
      Service service = new Service(seed, Quorum.ONE, false).start("b");
      World world = service.world;
      world.add("a");
      world.cut("a", "b");
      service.on("b", (core, now) -> core.connector().handleRequested(now, "a"));

      world.addTwin("a/new", "a");
      world.start("a/new");
      service.on("a/new", (core, now) -> core.connector().handleRequested(now, "b"));

      assertTrue(
          world.advanceUntil(
              () -> world.requireProcess("b").connectedTo().contains("a"), Duration.ofSeconds(1)),
          "seed " + seed);
    }
  }
}
