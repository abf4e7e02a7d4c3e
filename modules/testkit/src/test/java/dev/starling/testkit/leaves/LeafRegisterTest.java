package dev.starling.testkit.leaves;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class LeafRegisterTest {
  private static final String A = "base1";
  private static final String B = "base2";
  private static final String TRUCK = "truck";

  private RegisterFleet fleet = new RegisterFleet(1, List.of(A), List.of(TRUCK));

  private void startAll() {
    fleet.swarm.nodes().forEach(fleet.swarm::start);
    pass(15);
  }

  private void startWithTwoBases(String... leaves) {
    fleet = new RegisterFleet(1, List.of(A, B), List.of(leaves));
    startAll();
  }

  private void pass(long seconds) {
    fleet.clocks.pass(seconds);
  }

  /** Returns the values that the register of the first base gets from now on. */
  private List<Value> writes() {
    List<Value> values = new ArrayList<>();
    var unused = fleet.entries(A).subscribe(change -> values.add(change.after()));
    return values;
  }

  private void assertContactAbout(long millis, String base, String leaf) {
    assertEquals((double) millis, (double) fleet.contact(base, leaf), 2_000);
  }

  @Test
  void parkedLeavesOfBothKindsOutlastARestartOfAllBases() {
    startWithTwoBases(TRUCK, "van");
    for (int round = 0; round < 2; round++) {
      fleet.swarm.tag(TRUCK, "round", "r" + round);
      pass(300);
      long parkedMillis = fleet.clocks.trueMillis();
      fleet.swarm.cutPower(TRUCK);
      fleet.swarm.leave("van");
      pass(200);
      fleet.clocks.park(ofDays(400));
      fleet.swarm.start(A, B);
      pass(15);
      for (String base : List.of(A, B)) {
        assertEquals(
            Set.of(fleet.nameOf(TRUCK), fleet.nameOf("van")),
            fleet.entries(base).entries().keySet());
        assertContactAbout(parkedMillis, base, TRUCK);
        assertContactAbout(parkedMillis, base, "van");
        assertEquals(
            Map.of("round", "r" + round), fleet.entry(base, TRUCK).get("tags").asMap(String.class));
      }
      fleet.swarm.start(TRUCK, "van");
    }
  }

  @Test
  void aBaseThatStopsWritesWhatWasWaiting() {
    startAll();
    for (int round = 0; round < 2; round++) {
      fleet.swarm.tag(TRUCK, "round", "r" + round);
      pass(5);
      long stoppedMillis = fleet.clocks.trueMillis();
      fleet.swarm.leave(A);
      pass(5);
      fleet.swarm.cut(A, TRUCK);
      fleet.swarm.start(A);
      assertContactAbout(stoppedMillis, A, TRUCK);
      assertEquals("r" + round, fleet.entry(A, TRUCK).get("tags").text("round"));
      fleet.swarm.heal(A, TRUCK);
      pass(45);
    }
  }

  @Test
  @Tag("full")
  void positionsCostNothingAndAQuietLeafOneWriteAnHourWithTwoBases() {
    startWithTwoBases(TRUCK);
    pass(300);
    List<Value> writes = writes();
    for (int minute = 0; minute < 120; minute++) {
      fleet.clocks.await(fleet.clocks.map(TRUCK).put("position", "at " + minute));
      pass(60);
      assertTrue(fleet.clocks.trueMillis() - fleet.contact(B, TRUCK) <= 3_605_000);
    }
    assertEquals(2, writes.size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestlessLeafCostsOneWriteAMinuteWithTwoBases(boolean flaps) {
    startWithTwoBases(TRUCK);
    pass(45);
    List<Value> writes = writes();
    for (int second = 0; second < 600; second++) {
      if (flaps && second % 5 == 0) {
        fleet.swarm.kill(TRUCK);
        fleet.swarm.start(TRUCK);
      }
      fleet.swarm.tag(TRUCK, "second", "s" + second);
      pass(1);
    }
    assertTrue(writes.size() >= 9 && writes.size() <= 11, writes.size() + " writes");
    pass(95);
    assertEquals("s599", fleet.entry(B, TRUCK).get("tags").text("second"));
  }

  @Test
  void theCodesOfItsProblemsStayWhenTheLeafIsGone() {
    startAll();
    fleet.clocks.world.disks().makeReadOnly(TRUCK);
    var unused = fleet.clocks.map(TRUCK).put("k", "v").exceptionally(refused -> null);
    pass(30);
    List<String> reported = fleet.problems(TRUCK);
    assertFalse(reported.isEmpty());
    fleet.swarm.cutPower(TRUCK);
    pass(4_000);
    assertEquals(
        Set.copyOf(reported),
        Set.copyOf(fleet.entry(A, TRUCK).get("problems").asList(String.class)));
  }

  @Test
  void aRemovedEntryReturnsOnlyWithItsLeaf() {
    startAll();
    for (int round = 0; round < 2; round++) {
      fleet.swarm.kill(TRUCK);
      pass(1);
      fleet.clocks.await(fleet.entries(A).remove(fleet.nameOf(TRUCK)));
      pass(200);
      assertEquals(0, fleet.entries(A).size());
      fleet.swarm.start(TRUCK);
      pass(10);
      assertEquals(1, fleet.entries(A).size());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 55, 200})
  void anEntryThatIsRemovedBeforeTheBasesMissItsLeafStaysRemoved(int runSeconds) {
    startWithTwoBases(TRUCK);
    for (int round = 0; round < 2; round++) {
      fleet.swarm.tag(TRUCK, "round", "r" + round);
      pass(runSeconds - 15);
      fleet.swarm.cutPower(TRUCK);
      pass(1);
      assertTrue(fleet.swarm.node(B).monitor().health(fleet.nameOf(TRUCK)).get().connected());
      fleet.clocks.await(fleet.entries(A).remove(fleet.nameOf(TRUCK)));
      pass(200);
      assertEquals(Map.of(), fleet.entries(A).entries());
      fleet.swarm.start(TRUCK);
      pass(15);
      assertEquals(1, fleet.entries(A).size());
    }
  }

  @Test
  void theRemovedEntryOfARunningLeafReturnsWithinAMinute() {
    startAll();
    for (int round = 0; round < 2; round++) {
      pass(200);
      fleet.clocks.await(fleet.entries(A).remove(fleet.nameOf(TRUCK)));
      pass(60);
      assertEquals(1, fleet.entries(A).size());
    }
  }

  @Test
  void aForeignValueIsReportedAndKept() {
    startAll();
    for (int round = 0; round < 2; round++) {
      fleet.clocks.await(fleet.entries(A).put(fleet.nameOf(TRUCK), Value.of("mine")));
      fleet.swarm.tag(TRUCK, "round", "r" + round);
      pass(200);
      assertEquals(Value.of("mine"), fleet.entry(A, TRUCK));
      assertEquals(List.of("register-foreign-value"), fleet.problems(A));
      fleet.clocks.await(fleet.entries(A).remove(fleet.nameOf(TRUCK)));
      pass(65);
      assertEquals("r" + round, fleet.entry(A, TRUCK).get("tags").text("round"));
      assertEquals(List.of(), fleet.problems(A));
    }
  }

  @Test
  void aContactInTheFutureIsReplaced() {
    startAll();
    for (int round = 0; round < 2; round++) {
      fleet.swarm.kill(TRUCK);
      pass(130);
      Value.Dictionary entry = (Value.Dictionary) fleet.entry(A, TRUCK);
      record Wrong(long lastContactAt) {}
      Value wrong = entry.with(new Wrong(fleet.clocks.trueMillis() + ofDays(300).toMillis()));
      fleet.clocks.await(fleet.entries(A).put(fleet.nameOf(TRUCK), wrong));
      fleet.swarm.start(TRUCK);
      pass(3);
      assertTrue(Math.abs(fleet.contact(A, TRUCK) - fleet.clocks.trueMillis()) <= 3_000);
    }
  }

  @Test
  void aFullStoreIsReportedAndTheEntryFollowsWhenThereIsRoom() {
    fleet.swarm.configure(A, it -> it.storeMemory(1 << 20));
    fleet.swarm.start(A);
    pass(10);
    var filler = fleet.clocks.map(A);
    var lastTenth = fleet.swarm.node(A).map("last-tenth", String.class, String.class);
    for (int round = 0; round < 2; round++) {
      for (int bytes = 32_768; bytes > 0; bytes /= 2) {
        for (int i = 0; i < 40; i++) {
          for (var map : List.of(filler, lastTenth)) {
            var unused = map.put(bytes + " " + i, "x".repeat(bytes)).exceptionally(full -> null);
          }
          fleet.swarm.advance(ofSeconds(1).dividedBy(50));
        }
      }
      fleet.swarm.start(TRUCK);
      pass(10);
      assertTrue(fleet.swarm.isFullyConnected());
      assertTrue(fleet.problems(A).contains("register-unwritten"), fleet.problems(A)::toString);
      fleet.swarm.kill(TRUCK);
      pass(100);
      for (var map : List.of(filler, lastTenth)) {
        map.entries().keySet().forEach(key -> fleet.clocks.await(map.remove(key)));
      }
      pass(200);
      assertEquals(List.of(), fleet.problems(A));
      assertEquals(1, fleet.entries(A).size());
      fleet.clocks.await(fleet.entries(A).remove(fleet.nameOf(TRUCK)));
    }
  }

  @Test
  void whatAFailingDiskHasRefusedIsWrittenLater() {
    startAll();
    for (int round = 0; round < 2; round++) {
      pass(130);
      fleet.clocks.world.disks().makeReadOnly(A);
      long parkedMillis = fleet.clocks.trueMillis();
      fleet.swarm.kill(TRUCK);
      pass(200);
      assertTrue(fleet.contact(A, TRUCK) < parkedMillis - 60_000);
      fleet.clocks.world.disks().heal(A);
      pass(100);
      assertContactAbout(parkedMillis, A, TRUCK);
      fleet.swarm.start(TRUCK);
    }
  }

  @Test
  void anEmptyBaseThatWaitsForItsSwarmStaysEmpty() {
    startWithTwoBases(TRUCK);
    fleet.swarm.cutPower(A);
    fleet.swarm.cutPower(B);
    fleet.clocks.world.disks().lose(A);
    fleet.swarm.configure(A, it -> it.joinOnly(true));
    for (int round = 0; round < 2; round++) {
      fleet.swarm.start(A);
      pass(120);
      assertTrue(fleet.swarm.node(A).monitor().isLeaf(fleet.nameOf(TRUCK)));
      assertEquals(VersionVector.EMPTY, fleet.swarm.node(A).overlay().snapshot().store().vector());
      fleet.swarm.leave(A);
      pass(30);
    }
  }

  @Test
  void aDoctorGetsNoEntry() {
    fleet = new RegisterFleet(1, List.of(A), List.of("doctor-1"));
    fleet.swarm.configure(A, it -> it.rights(Rights.ALL));
    fleet.swarm.configure("doctor-1", it -> it.rights(Rights.ALL).hidden(true));
    startAll();
    assertTrue(fleet.swarm.node(A).monitor().isLeaf(fleet.nameOf("doctor-1")));
    assertEquals(0, fleet.entries(A).size());
  }

  @Test
  void aNameThatNoMapCanHaveIsRefused() {
    var refused = assertThrows(IllegalArgumentException.class, () -> Swarm.builder().register(""));
    assertTrue(refused.getMessage().startsWith("register: "));
  }
}
