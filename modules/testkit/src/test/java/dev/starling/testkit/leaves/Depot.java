package dev.starling.testkit.leaves;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.slice.Slices;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ClockFleet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Bases that soon forget and retire, and a truck whose radio is too slow for its records. */
final class Depot {
  static final String TRUCK = "truck";

  final ClockFleet fleet;
  final VirtualSwarm swarm;
  private final List<String> bases;
  private int records;
  private int contacts;

  Depot(long seed, List<String> bases, boolean leaf) {
    this(seed, bases, leaf, Slices.DEFAULT);
  }

  Depot(long seed, List<String> bases, boolean leaf, Slices slices) {
    this.bases = bases;
    this.fleet = new ClockFleet(seed, bases, List.of(TRUCK));
    this.swarm = fleet.swarm;
    fleet.world.setSlices(slices);
    for (String node : swarm.nodes()) {
      swarm.configure(
          node,
          it ->
              it.leaf(leaf && node.equals(TRUCK))
                  .dataDirectory(Path.of("data"))
                  .discovery("epmd", Map.of("hosts", String.join(",", bases)))
                  .forgetAfter(ofSeconds(10))
                  .replicaRetention(ofSeconds(160)));
    }
    swarm.link(TRUCK).rate(64_000).roundTrip(ofMillis(200));
    swarm.nodes().forEach(swarm::start);
    fleet.pass(15);
    record(1);
    fleet.pass(5);
  }

  private SharedMap<Integer, byte[]> records(String node) {
    return swarm.node(node).map("records", Integer.class, byte[].class);
  }

  void record(int count) {
    for (int i = 0; i < count; i++) {
      byte[] bytes = new byte[10_000];
      new SplittableRandom(records).nextBytes(bytes);
      fleet.await(records(TRUCK).put(records++, bytes));
    }
  }

  void recordOutOfRange(int count) {
    fleet.cutOff(TRUCK);
    swarm.start(TRUCK);
    record(count);
    swarm.cutPower(TRUCK);
    fleet.pass(40);
  }

  /** The truck starts near a base, and loses power. Returns whether its position has arrived. */
  boolean contact(String base, int seconds) {
    String key = "position " + contacts++;
    swarm.heal(base, TRUCK);
    swarm.start(TRUCK);
    for (int second = 0; second < seconds; second += 2) {
      fleet.await(fleet.map(TRUCK).put(key, "at " + second));
      fleet.pass(2);
    }
    swarm.cutPower(TRUCK);
    fleet.cutOff(TRUCK);
    return fleet.map(base).get(key).isPresent();
  }

  void restart(String base) {
    swarm.cutPower(base);
    swarm.start(base);
  }

  /** Waits until all that can be retired is. */
  void park() {
    fleet.pass(600);
  }

  void assertAllRecordsArrive() {
    fleet.healLinks();
    swarm.start(TRUCK);
    swarm.advanceUntil(
        () -> bases.stream().allMatch(base -> records(base).size() == records), ofMinutes(20));
    swarm.nodes().forEach(node -> assertEquals(records, records(node).size(), node));
    for (String node : swarm.nodes()) {
      assertEquals(records + fleet.map(node).size(), swarm.node(node).overlay().snapshot().size());
    }
  }

  void assertRetiredWithoutTheTruck() {
    swarm.cutPower(TRUCK);
    park();
    for (String base : bases) {
      var store = swarm.node(base).overlay().snapshot().store();
      VersionVector starts = store.vector().byNode().getOrDefault(TRUCK, VersionVector.EMPTY);
      assertTrue(starts.size() <= 2 && !starts.retired().isEmpty(), starts::toString);
      store.forEachKey(key -> assertFalse(key.id().endsWith(TRUCK), "a note remains"));
    }
  }
}
