package dev.starling.testkit;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clocks that differ by less than a minute do not decide between concurrent writes. */
class SkewedClocksTest {
  @ParameterizedTest
  @CsvSource({
    "a b c, '', c, -30, b, c",
    "a b c, '', c, -4, b, c",
    "a b c, '', c, -30, c, b",
    "a b c, '', c, 30, b, c",
    "a b c, '', a, 30, b, c",
    "a b, '', b, -30, a, b",
    "a b, t, b, -30, t, b",
    "a b, t, b, 30, t, a",
    "a, t u, u, -30, t, u",
    "a, t u, a, -30, t, a",
    "a, t u, a, 30, t, u",
    "a, t u, u, 30, t, a"
  })
  void theLaterWriteWins(
      String bases, String leaves, String wrong, int seconds, String cutOff, String other) {
    ClockFleet fleet =
        new ClockFleet(
            1,
            List.of(bases.split(" ", -1)),
            leaves.isEmpty() ? List.of() : List.of(leaves.split(" ", -1)));
    fleet.swarm.stepClock(wrong, ofSeconds(seconds));
    fleet.swarm.nodes().forEach(fleet::start);
    fleet.pass(200);
    for (List<String> order : List.of(List.of(cutOff, other), List.of(other, cutOff))) {
      String later = order.get(1);
      fleet.cutOff(cutOff);
      fleet.pass(130);
      for (String node : order) {
        fleet.await(fleet.map(node).put(later, node));
        fleet.pass(2);
      }
      fleet.healLinks();
      fleet.pass(130);
      assertEquals(Optional.of(later), fleet.map("a").get(later));
    }
  }
}
