package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.SwarmEvent;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A refused dial proves death only at an address where this node has reached that process. */
class RefusedDialsTest {
  private static final String ONE = "one@192.168.8.100";
  private static final String TWO = "two@192.168.8.100";

  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;
  private final List<SwarmEvent> downs = new ArrayList<>();

  private void start(Consumer<String> router) {
    start(router, ofSeconds(90));
  }

  private void start(Consumer<String> router, Duration time) {
    swarm.add("base", ONE, TWO);
    List.of(ONE, TWO).forEach(router);
    for (String node : List.of("base", ONE, TWO)) {
      swarm.configure(node, builder -> builder.discovery("epmd", Map.of("hosts", "base")));
      swarm.start(node);
      swarm
          .node(node)
          .subscribe(event -> {
            if (event instanceof SwarmEvent.NodeDown) {
              downs.add(event);
            }
          });
    }
    swarm.advance(time);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void trucksBehindRoutersStayUpThroughResetsAndTunnels(boolean rejects) {
    start(rejects ? swarm::firewall : swarm::nat);
    for (int i = 0; i < 5; i++) {
      swarm.cut("base", ONE);
      worldOf(swarm).reset("base", ONE);
      swarm.advance(ofSeconds(15));
      swarm.heal("base", ONE);
      swarm.advance(ofSeconds(20));
    }
    assertEquals(List.of(), downs);
    star.assertExchange(ONE, TWO);

    swarm.kill(ONE);
    swarm.advance(ofSeconds(35));
    assertEquals(2, downs.size());
  }

  @Test
  void trucksThatHaveMetInTheDepotStayUpOnTheRoad() {
    start(node -> {});
    swarm.cut(ONE, TWO);
    swarm.advance(ofSeconds(10));
    worldOf(swarm).reject(ONE, TWO);
    swarm.advance(Duration.ofMinutes(3));
    assertEquals(List.of(), downs);
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 600, 1_200, 1_800, 2_400, 3_000})
  void aKilledNeighborIsSoonDownWhileNewLinksAreNotAnnounced(int millis) {
    start(node -> {}, ofMillis(millis));
    swarm.kill("base");
    swarm.advance(ofMillis(500));
    assertEquals(2, downs.size());
  }

  /** Here the nodes keep each other's lists of links, so a lost node at once has a route. */
  private void startIncompleteMesh(String withoutLink) {
    start(node -> {});
    swarm.add("far");
    swarm.cut("far", withoutLink);
    swarm.configure("far", builder -> builder.discovery("epmd", Map.of("hosts", "base")));
    swarm.start("far");
    swarm.advance(ofSeconds(60));
  }

  @ParameterizedTest
  @ValueSource(strings = {ONE, TWO})
  void aKilledNeighborIsDownAsSoonAsTheRelaysHaveLostItToo(String withoutLink) {
    startIncompleteMesh(withoutLink);
    swarm.kill(ONE);
    swarm.advance(ofMillis(500));
    assertEquals(2, downs.size());
  }

  @Test
  void aNeighborThatBeginsToRejectStaysUpWhileARelayHasIt() {
    startIncompleteMesh(TWO);
    worldOf(swarm).reject(ONE, TWO);
    worldOf(swarm).reset(ONE, TWO);
    swarm.advance(ofSeconds(2));
    worldOf(swarm).reset(ONE, "base");
    worldOf(swarm).reset(ONE, "far");
    swarm.advance(ofSeconds(60));
    assertEquals(List.of(), downs);
  }

  @Test
  void aKilledNeighborIsDownAtOnce() {
    start(node -> {});
    swarm.kill(ONE);
    swarm.advance(ofMillis(100));
    assertEquals(2, downs.size());
  }
}
