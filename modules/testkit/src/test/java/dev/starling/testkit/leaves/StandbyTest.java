package dev.starling.testkit.leaves;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ClockFleet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Time counts although a machine spends it in standby, where its monotonic clock stops. */
class StandbyTest {
  private final ClockFleet fleet = new ClockFleet(1, List.of("base"), List.of("truck"));
  private final VirtualSwarm swarm = fleet.swarm;

  StandbyTest() {
    fleet.start("base", "truck");
    fleet.pass(20);
  }

  private void standBy(String node, int seconds) {
    fleet.world.requireProcess(node).standBy(() -> fleet.pass(seconds));
  }

  private void meet() {
    fleet.healLinks();
    fleet.pass(100);
  }

  @Test
  void aWriteAfterWakingWins() {
    swarm.stepClock("truck", ofDays(-1));
    meet();
    for (String key : List.of("first", "second")) {
      fleet.cutOff("truck");
      standBy("truck", 90);
      fleet.await(fleet.map("base").put(key, "earlier"));
      fleet.pass(2);
      fleet.await(fleet.map("truck").put(key, "later"));
      meet();
      assertEquals(Optional.of("later"), fleet.map("base").get(key));
    }
  }

  @Test
  void storedMessagesAgeOnceAlsoAcrossARestart() {
    for (int round = 0; round < 3; round++) {
      fleet.cutOff("truck");
      fleet.send("truck", "base", "short", ofSeconds(200));
      fleet.send("truck", "base", "long " + round, ofSeconds(500));
      standBy("truck", 300);
      if (round == 2) {
        fleet.pass(2);
        swarm.cutPower("truck");
        fleet.start("truck");
      }
      meet();
    }
    assertEquals(Set.of("long 0", "long 1", "long 2"), fleet.handledMillis.keySet());
  }

  @Test
  void aStoredMessageAgesAtItsReceiver() {
    swarm.cutPower("truck");
    swarm.start("truck");
    meet();
    List<String> handled = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      fleet.send("base", "truck", "short", ofSeconds(30));
      fleet.send("base", "truck", "long", ofDays(1));
      fleet.pass(3);
      fleet.cutOff("truck");
      standBy("truck", 65);
      var handler =
          swarm.node("truck").comms().onMessage(it -> handled.add(it.body().as(String.class)));
      meet();
      handler.close();
    }
    assertEquals(List.of("long", "long"), handled);
  }

  @Test
  void queuedMessagesExpire() {
    for (int round = 0; round < 2; round++) {
      fleet.cutOff("truck");
      fleet.world.reset("truck", "base");
      fleet.pass(1);
      var comms = swarm.node("truck").comms();
      var unused = comms.send("base", Value.of("high"), Priority.HIGH, ofSeconds(30));
      unused = comms.send("base", Value.of("critical"), Priority.CRITICAL);
      fleet.healLinks();
      standBy("truck", 600);
      meet();
      unused = comms.send("base", Value.of("fresh " + round), Priority.HIGH, ofSeconds(1));
      fleet.pass(2);
    }
    assertEquals(Set.of("fresh 0", "fresh 1"), fleet.handledMillis.keySet());
  }

  @Test
  void entriesExpire() {
    fleet.cutOff("truck");
    for (int round = 0; round < 2; round++) {
      fleet.await(fleet.map("truck").put("short", "yes", ofSeconds(30)));
      fleet.await(fleet.map("truck").put("long", "yes", ofSeconds(90)));
      standBy("truck", 65);
      fleet.pass(1);
      assertEquals(Map.of("long", "yes"), fleet.map("truck").entries());
    }
  }

  @Test
  void aLeaseEndsAlsoIfTheWallClockWasSetBack() throws InterruptedException {
    for (String name : List.of("first", "second")) {
      Lease lease = swarm.node("truck").lock(name).atMost(ofSeconds(30)).acquire(ofMinutes(1));
      fleet.cutOff("truck");
      swarm.stepClock("truck", ofSeconds(-50));
      standBy("truck", 40);
      assertFalse(lease.isCurrent());
      swarm.stepClock("truck", ofSeconds(50));
      meet();
    }
  }

  @Test
  void aLeaderWithoutVotersAsksBeforeItLeadsAgain() {
    ClockFleet pair = new ClockFleet(1, List.of("a", "b"), List.of());
    pair.start("a", "b");
    for (int round = 0; round < 2; round++) {
      pair.pass(100);
      String leader = pair.swarm.node("a").topology().commander().orElseThrow().node();
      pair.cutOff(leader);
      pair.world.requireProcess(leader).standBy(() -> pair.pass(65));
      pair.swarm.advance(ofMillis(100));
      assertFalse(pair.swarm.node(leader).topology().role() == Role.COMMANDER);
      pair.healLinks();
    }
  }
}
