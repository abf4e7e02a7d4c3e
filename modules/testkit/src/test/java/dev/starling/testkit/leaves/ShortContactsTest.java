package dev.starling.testkit.leaves;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.world.FleetMode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The positions of a restarted truck overtake its records, which must survive a long stop. */
@Tag("full")
class ShortContactsTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void positionsArriveAtOnceAndRecordsAfterTheStop(boolean leaf) {
    Depot depot = new Depot(1, List.of("a"), leaf);
    for (int round = 0; round < 2; round++) {
      depot.recordOutOfRange(50);
      assertTrue(depot.contact("a", 20));
      assertTrue(depot.contact("a", 20));
      depot.restart("a");
      depot.park();
      depot.assertAllRecordsArrive();
    }
    depot.assertRetiredWithoutTheTruck();
  }

  @Test
  void aBaseThatHasNotMetTheTruckWaitsToo() {
    Depot depot = new Depot(1, List.of("a", "b"), true);
    depot.recordOutOfRange(50);
    assertTrue(depot.contact("a", 20));
    depot.swarm.cutPower("a");
    depot.park();
    depot.swarm.start("a");
    depot.assertAllRecordsArrive();
  }

  @Test
  void aNoteIsWrittenWhenTheDiskWorksAgain() {
    Depot depot = new Depot(1, List.of("a"), true);
    for (int round = 0; round < 2; round++) {
      depot.recordOutOfRange(50);
      depot.fleet.world.disks().fill("a");
      assertTrue(depot.contact("a", 20));
      depot.fleet.world.disks().heal("a");
      depot.fleet.pass(30);
      depot.restart("a");
      depot.park();
      depot.assertAllRecordsArrive();
      depot.record(1);
      depot.fleet.pass(10);
    }
  }

  @Test
  void moreStartsThanANoteNamesAreKept() {
    Depot depot = new Depot(1, List.of("a"), true);
    for (int start = 0; start < 70; start++) {
      depot.recordOutOfRange(1);
    }
    assertTrue(depot.contact("a", 20));
    depot.park();
    depot.assertAllRecordsArrive();
  }

  @Test
  void recordsOnALostDiskAreNotAwaited() {
    Depot depot = new Depot(1, List.of("a"), true);
    depot.recordOutOfRange(50);
    assertTrue(depot.contact("a", 20));
    depot.fleet.world.disks().lose(Depot.TRUCK);
    assertTrue(depot.contact("a", 20));
    depot.assertRetiredWithoutTheTruck();
  }

  static LongStream seeds() {
    long first = Long.getLong("starling.firstSeed", 1);
    return LongStream.range(
        first,
        first
            + Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 500 : 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noRandomHistoryLosesARecord(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> bases = seed % 2 == 0 ? List.of("a") : List.of("a", "b");
    Depot depot = new Depot(seed, bases, seed % 3 > 0, FleetMode.of(seed));
    depot.recordOutOfRange(30);
    for (int step = 0; step < 8; step++) {
      String base = bases.get(random.nextInt(bases.size()));
      depot.contact(base, random.nextInt(1, 30));
      switch (random.nextInt(6)) {
        case 0, 1 -> depot.recordOutOfRange(random.nextInt(40));
        case 2 -> depot.restart(base);
        case 3 -> {
          depot.swarm.cutPower(base);
          depot.park();
          depot.swarm.start(base);
        }
        case 4 -> depot.park();
        default -> {}
      }
    }
    depot.park();
    depot.assertAllRecordsArrive();
    depot.assertRetiredWithoutTheTruck();
  }
}
