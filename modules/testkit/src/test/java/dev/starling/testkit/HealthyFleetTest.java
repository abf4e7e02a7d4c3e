package dev.starling.testkit;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** False alarms teach operators to ignore the true ones, so a fleet that works fires no alert. */
@Tag("full")
class HealthyFleetTest {
  private static final int DAYS = 3;

  /**
   * The second day and its night each outlast the wait of an alert. The calendar skips the rest.
   */
  private static final Duration LONG = ofMinutes(16);

  private static final Duration SHORT = ofMinutes(2);

  static LongStream seeds() {
    long first = Long.getLong("starling.firstSeed", 1);
    int seeds = Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 100 : 2);
    return LongStream.range(first, first + seeds);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noProblemLastsAsLongAsItsAlertWaits(long seed) throws IOException {
    HealthyFleet fleet = new HealthyFleet(seed);
    AlertWatch alerts = new AlertWatch(fleet.world, HealthyFleet.BASES);
    for (int day = 0; day < DAYS; day++) {
      Duration morning = fleet.swarm.elapsed();
      if (day > 0) {
        fleet.setSuspended(day == 1);
      }
      fleet.work(day == 1 ? LONG : SHORT);
      if (day == seed % DAYS) {
        fleet.rollOut();
      }
      fleet.parkAll();
      fleet.swarm.advance(day == 1 ? LONG : SHORT);
      fleet.skip(ofDays(1).minus(fleet.swarm.elapsed().minus(morning)));
    }
    fleet.assertAllWorkDone();
    assertEquals(Map.of(), alerts.fired(), "seed " + seed);
  }

  @Test
  void brokenDisksFireTheAlerts() throws IOException {
    HealthyFleet fleet = new HealthyFleet(2);
    AlertWatch alerts = new AlertWatch(fleet.world, HealthyFleet.BASES);
    for (String node : List.of("base@c", "truck1@fleet")) {
      fleet.world.disks().stall(node, ofDays(1));
      var unused =
          fleet.swarm.node(node).map("places", String.class, Integer.class).put("truck1", 1);
    }
    fleet.swarm.advance(LONG);
    assertEquals(
        Set.of("Alert[name=StarlingProblem, kind=DISK]", "Alert[name=StarlingLeafProblem, kind=]"),
        alerts.fired().keySet());
  }
}
