package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A convoy without disks and clocks reboots out of range. Only the base knows its past. */
class RebootBehindRelaysTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<String> received = new ArrayList<>();

  private void start(List<String> nodes) {
    for (String node : nodes) {
      swarm.start(node);
      swarm.node(node).comms().onMessage(message -> received.add(message.body().as(String.class)));
      swarm.node(node).topic(node, String.class).subscribe(received::add);
    }
    swarm.advance(ofSeconds(15));
  }

  private void rebootConvoy(String... chain) {
    swarm.add(chain);
    for (int i = 0; i < chain.length; i++) {
      for (int j = i + 2; j < chain.length; j++) {
        swarm.cut(chain[i], chain[j]);
      }
    }
    start(List.of(chain));
    assertPasses("base", "drone");
    assertPasses("drone", "base");

    List<String> convoy = List.of(chain).subList(1, chain.length);
    swarm.cut("base", chain[1]);
    convoy.forEach(swarm::kill);
    convoy.forEach(node -> swarm.stepClock(node, ofHours(-1)));
    start(convoy);
    swarm.advance(ofSeconds(40));
    swarm.heal("base", chain[1]);
    swarm.advance(ofSeconds(40));
  }

  private void assertPasses(String from, String to) {
    received.clear();
    swarm.node(from).comms().send(to, Value.of("sent"), Priority.CRITICAL);
    var unused = swarm.node(from).topic(to, String.class).publish("published", Priority.CRITICAL);
    swarm.advance(ofSeconds(1));
    assertEquals(List.of("published", "sent"), received.stream().sorted().toList());
  }

  private boolean isReported() {
    return swarm.node("base").problems().stream()
        .anyMatch(problem -> problem.code().equals("incarnation-outdated"));
  }

  @ParameterizedTest
  @CsvSource({
    "base truck drone, base, drone",
    "base truck drone, drone, base",
    "base truck van drone, base, drone",
    "base truck van drone, drone, base"
  })
  @Tag("full")
  void messagesAndPublicationsPassAgain(String chain, String from, String to) {
    rebootConvoy(chain.split(" "));
    long raised = swarm.node("drone").incarnation();

    assertPasses(from, to);
    assertPasses(to, from);
    assertEquals(raised, swarm.node("drone").incarnation());
    assertFalse(isReported());
  }

  @Test
  @Tag("full")
  void aBaseThatHasForgottenTheMemberStillKnowsItsSession() {
    worldOf(swarm).setForgetAfter(ofSeconds(5));
    rebootConvoy("base", "truck", "drone");

    assertPasses("drone", "base");
  }

  @Test
  void aRelayThatMayNotWriteIsNotBelievedAndTheBaseReportsIt() {
    worldOf(swarm).setRights(Rights.parse("base@* all\n*@* send"));
    rebootConvoy("base", "truck", "drone");
    assertTrue(swarm.advanceUntil(this::isReported, ofMinutes(1)));

    swarm.healAll();
    assertTrue(swarm.advanceUntil(() -> !isReported(), ofMinutes(2)));
    assertPasses("drone", "base");
  }
}
