package dev.starling.testkit.data;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.DurableFleet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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
    assertRefused(fleet.swarm, "base@y", "grantsCarryData(false)");
  }

  @Test
  void aFailingDiskRefusesTheWriteAndKeepsNobodyWaiting() {
    DurableFleet fleet = new DurableFleet(1, true);
    SharedMap<String, Integer> map = fleet.map(DurableFleet.B);
    for (int round = 1; round <= 2; round++) {
      Duration before = fleet.swarm.elapsed();
      for (int i = 0; i < 2; i++) {
        OverlayException e =
            assertThrows(
                OverlayException.class,
                () ->
                    map.update(
                        "n",
                        old -> {
                          fleet.disks.makeReadOnly(DurableFleet.B);
                          return 100;
                        }));
        assertEquals(OverlayException.Reason.NOT_KEPT, e.reason());
      }
      assertEquals(round, fleet.map(DurableFleet.C).update("n", MapUpdateSettingsTest::plusOne));
      Duration taken = fleet.swarm.elapsed().minus(before);
      assertTrue(taken.toSeconds() < 3, taken.toString());
      fleet.disks.heal(DurableFleet.B);
      fleet.swarm.advance(ofSeconds(20));
    }
    assertEquals(3, map.update("n", MapUpdateSettingsTest::plusOne));
  }

  @Test
  void aSilentDiskKeepsNeitherTheCallerNorTheLockForEver() {
    DurableFleet fleet = new DurableFleet(1, true);
    Duration before = fleet.swarm.elapsed();
    assertThrows(
        OutcomeUnknownException.class,
        () ->
            fleet
                .map(DurableFleet.B)
                .update(
                    "n",
                    old -> {
                      fleet.disks.stall(DurableFleet.B, ofMinutes(3));
                      return 100;
                    }));
    assertEquals(1, fleet.map(DurableFleet.C).update("n", MapUpdateSettingsTest::plusOne));
    assertTrue(fleet.swarm.elapsed().minus(before).toSeconds() < 90);
    fleet.swarm.advance(ofMinutes(3));
    assertEquals(2, fleet.map(DurableFleet.B).update("n", MapUpdateSettingsTest::plusOne));
  }
}
