package dev.starling.testkit.leaves;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.testkit.support.ClockFleet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clocks that differ by less than a minute do not decide between concurrent writes. */
@Tag("slow")
class SkewedClocksTest {
  @ParameterizedTest
  @CsvSource({
    "a b c, '', c, -30, b, c",
    "a b c, '', c, -4, b, c",
    "a b c, '', c, -30, c, b",
    "a b c, '', c, 30, b, c",
    "a b c, '', a, 30, b, c",
    "a b, t, b, -30, t, b",
    "a b, t, b, 30, t, a",
    "a, t u, u, -30, t, u",
    "a, t u, a, -30, t, a",
    "a, t u, a, 30, t, u",
    "a, t u, u, 30, t, a"
  })
  @Tag("full")
  void theLaterWriteWins(
      String bases, String leaves, String wrong, int seconds, String cutOff, String other) {
    ClockFleet fleet = fleet(bases, leaves);
    fleet.swarm.stepClock(wrong, ofSeconds(seconds));
    fleet.swarm.nodes().forEach(fleet::start);
    fleet.pass(200);
    assertLaterWins(fleet, cutOff, other, () -> {});
  }

  @ParameterizedTest
  @CsvSource({"a b c, ''", "a b, c"})
  void oneFastClockDoesNotSpread(String bases, String leaves) {
    ClockFleet fleet = fleet(bases, leaves);
    fleet.swarm.stepClock("b", ofSeconds(30));
    fleet.cutOff("c");
    fleet.swarm.nodes().forEach(fleet::start);
    assertLaterWins(fleet, "c", "a", () -> {});
  }

  @Test
  void aClockThatWasSetBackCatchesUpWithTheOnlyOther() {
    ClockFleet fleet = fleet("a b", "");
    fleet.start("a", "b");
    fleet.pass(20);
    fleet.swarm.stepClock("b", ofSeconds(-30));
    fleet.pass(130);
    assertLaterWins(fleet, "a", "b", () -> {});
  }

  @ParameterizedTest
  @CsvSource({"a b c, ''", "a, c"})
  void aNodeOutOfRangeFollowsACorrectionOfAllClocks(String bases, String leaves) {
    ClockFleet fleet = fleet(bases, leaves);
    fleet.swarm.nodes().forEach(fleet::start);
    fleet.pass(200);
    assertLaterWins(
        fleet,
        "c",
        "a",
        () -> {
          fleet.swarm.nodes().forEach(node -> fleet.swarm.stepClock(node, ofSeconds(-20)));
          fleet.pass(130);
        });
  }

  private static ClockFleet fleet(String bases, String leaves) {
    return new ClockFleet(
        1,
        List.of(bases.split(" ", -1)),
        leaves.isEmpty() ? List.of() : List.of(leaves.split(" ", -1)));
  }

  private static void assertLaterWins(
      ClockFleet fleet, String cutOff, String other, Runnable whileApart) {
    for (List<String> order : List.of(List.of(other, cutOff), List.of(cutOff, other))) {
      String later = order.get(1);
      fleet.cutOff(cutOff);
      fleet.pass(130);
      whileApart.run();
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
