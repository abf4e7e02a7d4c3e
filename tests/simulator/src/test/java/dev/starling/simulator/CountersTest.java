package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.value.SharedKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counters are exact, can be removed, and cost memory only for the living members. */
class CountersTest {
  private static final Duration WILLS_EXPIRED = Duration.ofSeconds(15);

  private final DataWorld swarm = new DataWorld(1);

  @BeforeEach
  void forgetSoon() {
    swarm.world.setForgetAfter(DataWorld.FORGET_AFTER);
  }

  private void remove(String node, boolean exists) {
    swarm.input(
        node,
        (core, now) ->
            assertEquals(exists, core.overlay().removeCounter(now, "c", WriteCallback.IGNORED)));
  }

  private void assertEverywhere(long value, int entries) {
    swarm.awaitEqual();
    swarm.world.advance(WILLS_EXPIRED);
    for (String node : swarm.running()) {
      assertEquals(value, swarm.value(node, "c"), node);
      assertEquals(entries, swarm.entries(node), node);
    }
  }

  @Test
  void jobsThatLeaveTakeNoMemory() {
    swarm.join("app");
    for (int i = 0; i < 20; i++) {
      swarm.start("job" + i);
      swarm.count("job" + i, "c", 3);
      swarm.leave("job" + i);
    }
    assertEverywhere(60, 1);
    assertEquals(20 * 8, swarm.rowBytes("app"));
  }

  @Test
  void crashedProcessesTakeOneRowEachUntilTheCounterIsRemoved() {
    swarm.join("app");
    swarm.count("app", "c", 3);
    Value.Dictionary share = swarm.store("app").range(0, 1).get(0).value();
    for (int i = 0; i < 600; i++) {
      String id = SharedKey.prefix(SharedKind.COUNTER, "c") + "job" + i + "#1";
      swarm.input("app", (core, now) -> core.overlay().put(now, OverlayKind.ANNOTATION, id, share));
    }
    swarm.world.advance(DataWorld.PACKED);
    swarm.join("late");
    assertEverywhere(1_803, 1);
    assertEquals(600 * 32, swarm.rowBytes("app"));
    assertEquals(3, swarm.store("app").size());
    remove("late", true);
    assertEverywhere(0, 0);
    assertEquals(0, swarm.store("app").size());
  }

  /** Lets both sides of a partition forget each other, and pack the shares of the other side. */
  private void separate(String... side) {
    swarm.awaitEqual();
    swarm.isolate(List.of(side));
    swarm.world.advance(DataWorld.PACKED);
    swarm.running().forEach(node -> assertTrue(swarm.rowBytes(node) > 0, node));
  }

  @Test
  void aProcessThatWasOnlyCutOffCountsOn() {
    swarm.join("a", "b", "crashed");
    swarm.running().forEach(node -> swarm.count(node, "c", 100));
    swarm.awaitEqual();
    swarm.world.kill("crashed");
    separate("b");
    swarm.count("b", "c", 20);
    swarm.reunite();
    assertEverywhere(320, 1);
    swarm.count("a", "c", 3);
    assertEverywhere(323, 2);
  }

  @Test
  void aShareThatOneSidePacksAndTheOtherInheritsCountsOnce() {
    swarm.join("a", "heir", "job");
    swarm.running().forEach(node -> swarm.count(node, "c", 100));
    separate("a");
    swarm.count("job", "c", 20);
    swarm.leave("job");
    swarm.world.advance(WILLS_EXPIRED);
    swarm.reunite();
    assertEverywhere(320, 1);
  }

  @Test
  void anHeirInheritsSharesThatArePacked() {
    swarm.join("a", "job");
    swarm.count("a", "c", 1);
    swarm.count("job", "c", 100);
    separate("a");
    swarm.reunite();
    swarm.count("job", "other", 1);
    swarm.leave("job");
    assertEverywhere(101, 2);
  }

  @Test
  void moreCountersThanOneStepFoldsPassToTheHeir() {
    swarm.join("app", "job");
    for (int i = 0; i < 600; i++) {
      swarm.count("job", "c" + i, i);
    }
    swarm.leave("job");
    assertEverywhere(0, 600);
    assertEquals(599, swarm.value("app", "c599"));
    swarm.store("app").forEachKey(key -> assertFalse(key.id().contains("job#"), key.id()));
  }

  @Test
  void membersThatLeaveAtOnceAndNameEachOtherPassTheirSharesOn() {
    swarm.join("a", "b");
    swarm.join("stays");
    swarm.count("a", "c", 1);
    swarm.count("b", "c", 2);
    swarm.awaitEqual();
    for (String node : List.of("a", "b")) {
      swarm.input(node, (core, now) -> core.overlay().markForHandover(now));
    }
    swarm.world.advance(Duration.ofSeconds(1));
    swarm.count("a", "c", 4);
    swarm.world.leave("a");
    swarm.world.leave("b");
    assertEverywhere(7, 1);
  }

  @Test
  void aRemovedCounterLeavesNothingAndStartsAgainFromZero() {
    swarm.join("a", "b", "c", "crashed");
    swarm.running().forEach(node -> swarm.count(node, "c", 10));
    swarm.awaitEqual();
    swarm.world.kill("crashed");
    remove("a", true);
    remove("a", false);
    assertEverywhere(0, 1);
    swarm.world.advance(DataWorld.PACKED);
    assertEverywhere(0, 0);
    swarm.count("b", "c", 1);
    assertEverywhere(1, 1);
  }

  @Test
  void additionsThatAreConcurrentWithRemovalsCountAlone() {
    swarm.join("a", "b", "c");
    swarm.count("c", "c", 100);
    swarm.awaitEqual();
    List.of("a", "b").forEach(node -> swarm.isolate(List.of(node)));
    remove("a", true);
    remove("b", true);
    swarm.count("c", "c", 1);
    swarm.heal();
    assertEverywhere(1, 1);
  }

  @Test
  void restoringCountsNothingTwiceWhenTheOldDiskReturns() {
    DataWorld disks = new DataWorld(1, OverlayConfig.DEFAULT, Quorum.ONE, true);
    disks.join("old", "job");
    disks.count("old", "c", 100);
    disks.count("job", "c", 20);
    disks.put("old", "removed");
    disks.await("the writes", () -> disks.value("old", "c") == 120 && disks.has("old", "removed"));
    var backup = disks.store("old");
    disks.leave("job");
    disks.count("old", "c", 3);
    disks.world.advance(Duration.ofSeconds(1));
    disks.world.kill("old");

    disks.join("new");
    disks.restore("new", backup);
    disks.input("new", (core, now) -> core.overlay().remove(now, OverlayKind.ENTITY, "removed"));
    disks.restore("new", backup);
    disks.world.advance(Duration.ofSeconds(1));
    disks.world.cutPower("new");
    disks.join("new");
    disks.world.advance(DataWorld.PACKED);
    assertEquals(2 * 32, disks.rowBytes("new"));
    assertEquals(120, disks.value("new", "c"));
    disks.join("old");
    disks.awaitEqual();
    assertEquals(123, disks.value("new", "c"));
    assertFalse(disks.has("old", "removed"));
  }
}
