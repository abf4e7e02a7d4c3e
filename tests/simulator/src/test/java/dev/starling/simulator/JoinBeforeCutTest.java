package dev.starling.simulator;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.testkit.VirtualSwarm;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With a quorum size, a voter has just joined when the commander and another one are cut off. */
@Tag("slow")
class JoinBeforeCutTest {
  @Test
  void theRestElectsOnceTheTwoAreDown() {
    VirtualSwarm swarm = new VirtualSwarm(1, true, new Quorum(3, 0));
    swarm.add("a", "b", "c", "d", "e");
    for (String node : swarm.nodes()) {
      swarm.advance(ofSeconds(10));
      swarm.start(node);
    }
    swarm.advance(ofSeconds(2));
    for (String node : List.of("c", "d", "e")) {
      swarm.cut("a", node);
      swarm.cut("b", node);
    }
    swarm.advance(ofSeconds(20));
    String why = swarm.node("e").topology().voters().whyNoCommander();

    swarm.advance(ofSeconds(15));

    assertEquals(Optional.of("c"), swarm.node("e").topology().commander().map(Commander::node));
    assertTrue(why.contains("Restore the network"), why);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c", "f"})
  @Tag("full")
  void aVoterThatHasLostItsVoteWaitsForTheOthers(String replacement) {
    VirtualSwarm swarm = new VirtualSwarm(1, true, new Quorum(3, 0));
    swarm.add("a", "b", "c", "d", "e", "f");
    for (String node : List.of("a", "b", "c", "d", "e")) {
      swarm.start(node);
      swarm.advance(ofSeconds(10));
    }
    for (String node : List.of("d", "e")) {
      swarm.cut("a", node);
      swarm.cut("b", node);
    }
    swarm.kill("c");
    swarm.cut("a", replacement);
    swarm.cut("b", replacement);
    swarm.start(replacement);
    swarm.advance(ofSeconds(100));

    assertEquals(Optional.empty(), swarm.node("d").topology().commander());
  }

  @Test
  @Tag("full")
  void aNodeThatJoinsDuringAPartitionMayHaveRunOnTheOtherSide() {
    VirtualSwarm swarm = new VirtualSwarm(1, true, new Quorum(3, 0));
    swarm.add("a", "b", "c", "d", "e");
    swarm.start("a", "b", "d", "e");
    swarm.advance(ofSeconds(20));
    for (String node : List.of("c", "d", "e")) {
      swarm.cut("a", node);
      swarm.cut("b", node);
    }
    swarm.advance(ofSeconds(10));
    swarm.start("c");
    swarm.advance(ofSeconds(100));

    assertEquals(Optional.empty(), swarm.node("d").topology().commander());
  }
}
