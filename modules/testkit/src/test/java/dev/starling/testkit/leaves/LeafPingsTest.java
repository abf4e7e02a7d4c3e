package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Quorum;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A base with default settings keeps to the intervals of its leaf. */
class LeafPingsTest {
  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;

  LeafPingsTest() {
    star.bases(Quorum.ONE, "base");
    swarm.link("base").rate(1_000_000).roundTrip(ofMillis(80));
    star.leaf("truck", "base");
    swarm.advance(ofMinutes(2));
  }

  @Test
  void onePingServesBothEnds() {
    List<Message> sent = new ArrayList<>();
    worldOf(swarm)
        .requireProcess("base")
        .lose((to, message) -> {
          sent.add(message);
          return false;
        });
    swarm.advance(ofSeconds(100));

    assertEquals(10, sent.stream().filter(SessionMessage.Pong.class::isInstance).count());
    assertFalse(sent.stream().anyMatch(SessionMessage.Ping.class::isInstance));
    assertEquals(NodeStatus.HEALTHY, star.status("base", "truck"));
  }

  @Test
  void theVerdictsComeAtTheTimesOfTheLeaf() {
    swarm.cut("base", "truck");
    assertStatusAfter(24, NodeStatus.HEALTHY);
    assertStatusAfter(12, NodeStatus.SUSPECT);
    assertStatusAfter(48, NodeStatus.SUSPECT);
    assertStatusAfter(12, NodeStatus.DOWN);
  }

  private void assertStatusAfter(int seconds, NodeStatus status) {
    swarm.advance(ofSeconds(seconds));
    assertEquals(status, star.status("base", "truck"));
    assertEquals(status, star.status("truck", "base"));
  }

  @Test
  void pingsOfALeafThatGetsNoAnswersDoNotVouchForTheLink() {
    SimulatedProcess base = worldOf(swarm).requireProcess("base");
    base.lose((to, message) -> true);
    swarm.advance(ofSeconds(50));
    assertTrue(base.core().monitor().members().isUnanswered("truck"));
  }
}
