package dev.starling.testkit.leaves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.FleetMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leaves roam and park while the bases split and restart. The test keeps its own register. */
@Tag("full")
class RegisterFaultsTest {
  private static final List<String> BASES = List.of("base1", "base2", "base3");
  private static final List<String> LEAVES = List.of("truck1", "truck2", "truck3", "van");

  /** A leaf pings each second, and its last answer may be on its way when it is switched off. */
  private static final long PRECISION_MILLIS = 3_000;

  private record Trip(String base, long endMillis, String tag) {}

  static LongStream seeds() {
    long first = Long.getLong("starling.firstSeed", 1);
    int count = Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 300 : 2);
    return LongStream.range(first, first + count);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allBasesEndWithTheLastTripOfEachLeaf(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    RegisterFleet fleet = new RegisterFleet(seed, BASES, LEAVES);
    VirtualSwarm swarm = fleet.swarm;
    fleet.clocks.world.setSlices(FleetMode.of(seed));
    BASES.forEach(swarm::start);
    fleet.clocks.pass(10);
    Map<String, Trip> trips = new HashMap<>();
    Map<String, Long> contacts = new HashMap<>();
    for (int step = 0; step < 24; step++) {
      String base = BASES.get(random.nextInt(BASES.size()));
      switch (step == 0 ? 0 : random.nextInt(6)) {
        case 0, 1 -> fleet.clocks.cutOff(base);
        case 2 -> fleet.clocks.healLinks();
        case 3 -> {
          fleet.clocks.pass(150); // A crash loses what waits for its minute.
          swarm.cutPower(base);
          swarm.start(base);
          fleet.clocks.pass(10);
        }
        default -> {}
      }
      String leaf = LEAVES.get(random.nextInt(LEAVES.size()));
      trips.put(leaf, drive(fleet, leaf, random));
      assertNoContactGoesBack(fleet, contacts);
    }
    fleet.clocks.healLinks();
    fleet.clocks.pass(200);
    for (String base : BASES) {
      assertEquals(trips.size(), fleet.entries(base).size());
      assertEquals(fleet.entries(BASES.get(0)).entries(), fleet.entries(base).entries());
      assertFalse(fleet.problems(base).toString().contains("register"));
    }
    trips.forEach((leaf, trip) -> {
      Value entry = fleet.entry(BASES.get(0), leaf);
      String both = leaf + ": " + trip + " and " + entry;
      long earlyMillis = trip.endMillis - entry.integer("lastContactAt");
      assertTrue(Math.abs(earlyMillis) <= PRECISION_MILLIS, both);
      assertEquals(fleet.nameOf(trip.base), entry.text("base"), both);
      assertEquals(trip.tag, entry.get("tags").text("trip"), both);
    });
  }

  /** Starts a leaf within reach of one base, and switches it off again. */
  private static Trip drive(RegisterFleet fleet, String leaf, SplittableRandom random) {
    VirtualSwarm swarm = fleet.swarm;
    String base = BASES.get(random.nextInt(BASES.size()));
    fleet.clocks.cutOff(leaf);
    swarm.heal(base, leaf);
    swarm.start(leaf);
    fleet.clocks.pass(random.nextInt(5, 80));
    String tag = "until " + fleet.clocks.trueMillis();
    swarm.tag(leaf, "trip", tag);
    fleet.clocks.pass(5);
    Trip trip = new Trip(base, fleet.clocks.trueMillis(), tag);
    if (random.nextBoolean()) {
      swarm.cutPower(leaf);
    } else {
      swarm.kill(leaf);
    }
    return trip;
  }

  private static void assertNoContactGoesBack(RegisterFleet fleet, Map<String, Long> contacts) {
    for (String base : BASES) {
      for (Map.Entry<String, Value> entry : fleet.entries(base).entries().entrySet()) {
        String place = entry.getKey() + " on " + base;
        long millis = entry.getValue().integer("lastContactAt");
        assertTrue(millis >= contacts.getOrDefault(place, 0L), place);
        contacts.put(place, millis);
      }
    }
  }
}
