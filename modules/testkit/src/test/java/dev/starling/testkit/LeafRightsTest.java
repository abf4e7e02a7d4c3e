package dev.starling.testkit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.starling.core.api.Readiness;
import dev.starling.core.api.Rights;
import org.junit.jupiter.api.Test;

/** What the rights mean for the bases of a leaf. */
class LeafRightsTest {
  private static final Rights FLEET = Rights.parse("base@* all\ntruck*@* send-own");

  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;

  @Test
  void anotherVehicleIsNoBase() {
    star.start("truck2", node -> {}, "truck2");
    star.start("base", node -> {}, "base");
    star.start("truck1", node -> node.leaf(true).rights(FLEET), "base", "truck2");
    for (int i = 0; i < 2; i++) {
      swarm.advance(ofSeconds(15));
      assertEquals(Readiness.READY, swarm.node("truck1").readiness());
      swarm.leave("base");
      swarm.advance(ofMinutes(2));
      assertNotEquals(Readiness.READY, swarm.node("truck1").readiness());
      swarm.start("base");
    }
  }

  @Test
  void rightsThatNameNoBaseAcceptAny() {
    star.start("base", node -> {}, "base");
    star.start("truck1", node -> node.leaf(true).rights(Rights.parse("truck*@* all")), "base");
    swarm.advance(ofSeconds(15));
    assertEquals(Readiness.READY, swarm.node("truck1").readiness());
  }
}
