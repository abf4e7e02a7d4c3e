package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Readiness;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.CoreInput;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusedRemovalIsReportedAndWaitsForTheRight(boolean isDiscarded) {
    star.start("base", node -> node.rights(FLEET), "base");
    star.start("truck1", node -> node.leaf(true).dataDirectory(Path.of("data")), "base");
    var routes = swarm.node("base").map("routes", String.class, Integer.class);
    routes.put("a", 1).toCompletableFuture().join();
    swarm.advance(ofSeconds(15));
    var unused = swarm.node("truck1").map("routes", String.class, Integer.class).remove("a");
    swarm.advance(ofSeconds(15));
    String problems = swarm.node("base").problems().toString();
    assertTrue(problems.contains("a grant lets all of them take effect"), problems);

    if (isDiscarded) {
      swarm.kill("truck1");
      worldOf(swarm).disks().lose("truck1");
      swarm.start("truck1");
    }
    worldOf(swarm)
        .requireProcess("base")
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, "rights"),
            (core, now) -> core.sessions().handleRights(Rights.ALL));
    swarm.advance(ofSeconds(30));
    assertEquals(isDiscarded, routes.get("a").isPresent());
  }

  @Test
  void aGatewayThatMayOnlySendIsABaseIfItIsNamedApartFromTheVehicles() {
    Rights rights = FLEET.grantSendOwn("gateway@*").grantSendOwn("drone*@*");
    star.start("gateway", node -> node.rights(rights), "gateway");
    star.start("truck1", node -> node.leaf(true).rights(rights), "gateway");
    swarm.advance(ofSeconds(15));
    assertEquals(Readiness.READY, swarm.node("truck1").readiness());
    assertFalse(RightsAccess.of(rights).mayBeBaseOf("drone1", "truck1"));
    assertFalse(RightsAccess.of(rights).mayBeBaseOf("stranger", "truck1"));
    assertFalse(RightsAccess.of(rights.grantSendOwn("truck2@*")).mayBeBaseOf("truck2", "truck1"));
    assertFalse(RightsAccess.of(rights.grantSendOwn("crane@*")).mayBeBaseOf("gateway", "crane"));
    assertFalse(RightsAccess.of(rights.restrict("truck*@*")).mayBeBaseOf("gateway", "truck1"));
  }
}
