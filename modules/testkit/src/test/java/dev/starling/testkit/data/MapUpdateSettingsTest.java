package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.DurableFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which nodes refuse {@link SharedMap#update}, and what a failing disk does to it. */
class MapUpdateSettingsTest {

  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  private static SharedMap<String, Integer> map(VirtualSwarm swarm, String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private static void assertRefused(VirtualSwarm swarm, String node, String cause) {
    for (int i = 0; i < 2; i++) {
      LockException e =
          assertThrows(
              LockException.class,
              () -> map(swarm, node).update("refused", old -> fail("the function has run")));
      assertEquals(LockException.Reason.NOT_ALLOWED, e.reason());
      assertTrue(String.valueOf(e.getMessage()).contains(cause), e.getMessage());
    }
    assertEquals(Optional.empty(), map(swarm, node).get("refused"));
  }

  @Test
  void aSwarmWithoutVotersNeedsTheChoiceOfEachNode() {
    VirtualSwarm swarm = new VirtualSwarm(1, true);
    swarm.add("default", "one", "leaf");
    swarm.configure("one", it -> it.quorum(Quorum.ONE));
    swarm.configure("leaf", it -> it.leaf(true));

    swarm.start("default");
    assertRefused(swarm, "default", "Quorum.ONE");
    assertEquals(List.of(), swarm.node("default").locks().toCompletableFuture().join());

    swarm.start("one", "leaf");
    assertRefused(swarm, "leaf", "without voters");
    assertEquals(1, map(swarm, "one").update("refused", MapUpdateSettingsTest::plusOne));
  }

  @Test
  void aLeafThatExpectsVotersHasNotChosenToGoWithoutThem() {
    VirtualSwarm swarm = new VirtualSwarm(1, true);
    swarm.add("base", "leaf");
    swarm.configure("leaf", it -> it.leaf(true).quorum(Quorum.majorityOf(3)));
    swarm.start("base", "leaf");
    swarm.advance(ofSeconds(10));

    assertRefused(swarm, "leaf", "without voters");
    LockException refused =
        assertThrows(LockException.class, () -> swarm.node("leaf").lock("n").tryAcquire());
    assertEquals(LockException.Reason.NOT_ALLOWED, refused.reason());
  }

  @Test
  void leavesAndObserversUseTheVotersOfTheirSwarm() {
    DurableFleet fleet = new DurableFleet(1, false);
    fleet.swarm.start(DurableFleet.LEAF);
    assertEquals(1, fleet.map(DurableFleet.LEAF).update("n", MapUpdateSettingsTest::plusOne));
    fleet.startObserver("base@x");
    assertEquals(2, fleet.map("base@x").update("n", MapUpdateSettingsTest::plusOne));

    fleet.start(DurableFleet.RESTRICTED);
    assertRefused(fleet.swarm, DurableFleet.RESTRICTED, "restricted leaf");
    fleet.startObserver("base@y", it -> it.grantsCarryData(false));
    assertEquals(3, fleet.map("base@y").update("n", MapUpdateSettingsTest::plusOne));
  }

  @ParameterizedTest
  @CsvSource({"base@a, false", "base@a, true", "base@b, false", "base@b, true"})
  void oneDiskThatFailsOrHangsCostsNoUpdate(String sick, boolean hangs) {
    DurableFleet fleet = new DurableFleet(1, true);
    assertEquals(1, fleet.map(DurableFleet.B).update("n", MapUpdateSettingsTest::plusOne));
    Duration before = fleet.swarm.elapsed();
    Function<Optional<Integer>, Integer> change =
        old -> {
          if (hangs) {
            fleet.disks.stall(sick, ofMinutes(3));
          } else {
            fleet.disks.makeReadOnly(sick);
          }
          return plusOne(old);
        };
    assertEquals(2, fleet.map(DurableFleet.B).update("n", change));
    assertEquals(3, fleet.map(DurableFleet.C).update("n", MapUpdateSettingsTest::plusOne));
    Duration taken = fleet.swarm.elapsed().minus(before);
    assertTrue(taken.toSeconds() < (sick.equals(DurableFleet.A) ? 15 : 1), taken.toString());
    fleet.disks.heal(sick);
    fleet.swarm.advance(ofMinutes(4));
    assertEquals(4, fleet.map(sick).update("n", MapUpdateSettingsTest::plusOne));
  }

  @Test
  void theFailingDiskOfALoneNodeRefusesTheWrite() {
    VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.ONE);
    swarm.add("a");
    swarm.configure("a", it -> it.dataDirectory(Path.of("data")));
    swarm.start("a");
    SharedMap<String, Integer> map = map(swarm, "a");
    assertEquals(1, map.update("n", MapUpdateSettingsTest::plusOne));
    worldOf(swarm).disks().makeReadOnly("a");
    for (int i = 0; i < 2; i++) {
      OverlayException e = assertThrows(OverlayException.class, () -> map.update("n", old -> 100));
      assertEquals(OverlayException.Reason.NOT_KEPT, e.reason());
    }
    worldOf(swarm).disks().heal("a");
    swarm.advance(ofSeconds(20));
    assertEquals(2, map.update("n", MapUpdateSettingsTest::plusOne));
  }
}
