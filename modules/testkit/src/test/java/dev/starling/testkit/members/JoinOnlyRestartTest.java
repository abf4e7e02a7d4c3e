package dev.starling.testkit.members;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Role;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Join-only nodes without voters resume their own swarm, and found no other. */
class JoinOnlyRestartTest {
  private static final String NAME = "production";

  private final VirtualSwarm swarm = new VirtualSwarm(1);

  private void start(String node, String name, boolean joinOnly, Consumer<SwarmBuilder> more) {
    if (!swarm.nodes().contains(node)) {
      swarm.add(node);
    }
    swarm.configure(
        node,
        more.andThen(it -> {
          it.joinOnly(joinOnly)
              .dataDirectory(Path.of("data"))
              .discovery("epmd", Map.of("hosts", "a,b,c"));
          if (!name.isEmpty()) {
            it.swarmName(name);
          }
        }));
    swarm.start(node);
  }

  private void found(String... nodes) {
    for (String node : nodes) {
      start(node, NAME, false, it -> {});
    }
    swarm.advance(ofSeconds(30));
    limits(nodes[0]).put("speed", 80).toCompletableFuture().join();
    assertServe(nodes);
  }

  /** Each node is older than the next one, and so comes first as the commander. */
  private void join(String name, String... nodes) {
    for (String node : nodes) {
      start(node, name, true, it -> {});
      swarm.advance(ofSeconds(2));
    }
  }

  private void cutPower(String... nodes) {
    for (String node : nodes) {
      swarm.cutPower(node);
    }
  }

  private SharedMap<String, Integer> limits(String node) {
    return swarm.node(node).map("limits", String.class, Integer.class);
  }

  private void assertServe(String... nodes) {
    swarm.advance(ofSeconds(30));
    Optional<Commander> commander = swarm.node(nodes[0]).topology().commander();
    assertTrue(commander.isPresent());
    for (String node : nodes) {
      assertTrue(swarm.node(node).readiness().isReady(), swarm.node(node).readiness().toString());
      assertEquals(commander, swarm.node(node).topology().commander());
      assertEquals(Optional.of(80), limits(node).get("speed"));
    }
  }

  private void assertWait(String advice, String... nodes) {
    swarm.advance(ofMinutes(2));
    for (String node : nodes) {
      VirtualNode waiting = swarm.node(node);
      assertFalse(waiting.readiness().isReady(), node);
      assertEquals(Optional.empty(), waiting.topology().commander());
      String problems = waiting.problems().toString();
      assertTrue(problems.contains(advice) && problems.contains("once without"), problems);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {NAME, ""})
  void aSingleBaseRestarts(String name) {
    start("a", name, false, it -> {});
    limits("a").put("speed", 80).toCompletableFuture().join();
    for (int round = 0; round < 2; round++) {
      cutPower("a");
      start("a", name, true, it -> {});
      assertServe("a");
    }
  }

  @Test
  void aNodeThatHasOnlyRunAloneWithoutNameAndDataWaits() {
    start("a", "", false, it -> {});
    swarm.advance(ofSeconds(30));
    for (int round = 0; round < 2; round++) {
      cutPower("a");
      join("", "a");
      assertWait("check discovery", "a");
    }
  }

  @Test
  void anObserverDoesNotMakeACutOffNodeForgetItsPartner() {
    found("a", "b");
    start("c", NAME, false, it -> it.role(Role.OBSERVER));
    assertServe("a", "b", "c");
    swarm.cut("a", "b");
    swarm.cut("b", "c");
    cutPower("a");
    join(NAME, "a");
    swarm.advance(ofMinutes(2));
    cutPower("a", "c");
    join(NAME, "a");
    assertWait("restore the network", "a");
  }

  @Test
  void leavesAndObserversAreNoPartners() {
    found("a");
    start("b", NAME, false, it -> it.leaf(true));
    start("c", NAME, false, it -> it.role(Role.OBSERVER));
    assertServe("a", "b", "c");
    cutPower("a", "b", "c");
    join(NAME, "a");
    assertServe("a");
  }

  @Test
  void aNodeWaitsForOneOfItsPartnersAlsoIfItWasTheLastToStop() {
    found("a", "b", "c");
    for (int round = 0; round < 2; round++) {
      for (String node : new String[] {"c", "b", "a"}) {
        swarm.node(node).close();
        swarm.advance(ofSeconds(10));
      }
      swarm.cut("a", "b");
      join(NAME, "a", "b");
      assertWait("restore the network", "a", "b");
      swarm.healAll();
      swarm.advance(ofMinutes(1));
      assertServe("a", "b");
      join(NAME, "c");
      assertServe("a", "b", "c");
    }
  }

  @Test
  void anEmptyNodeIsNoPartnerAndDoesNotHoldUpThoseThatReturn() {
    found("a", "b");
    cutPower("a", "b");
    join(NAME, "c", "a");
    assertWait("check discovery", "c");
    assertWait("restore the network", "a");
    join(NAME, "b");
    assertServe("a", "b", "c");
  }

  @Test
  void anEmptyNodeStillWaitsAtItsSecondStartAndBesideAnObserver() {
    start("b", NAME, false, it -> it.role(Role.OBSERVER));
    for (int round = 0; round < 2; round++) {
      join(NAME, "a");
      assertWait("check discovery", "a");
      cutPower("a");
    }
  }

  @Test
  void twoNodesWithTheSameMistypedNameWaitUntilItIsCorrected() {
    found("a", "b");
    for (int round = 0; round < 2; round++) {
      cutPower("a", "b");
      bringAlong(NAME);
      join("prodcution", "a", "b");
      assertWait("last ready under the swarm name \"production\"", "a", "b");
    }
    cutPower("a", "b");
    bringAlong("prodcution");
    join(NAME, "a", "b");
    assertServe("a", "b");
  }

  private void bringAlong(String former) {
    swarm.nodes().forEach(node -> swarm.configure(node, it -> it.formerSwarmName(former)));
  }

  @Test
  void oneStartWithoutTheOptionRenamesASwarmWhoseOtherNodesWait() {
    found("a", "b");
    cutPower("a", "b");
    bringAlong(NAME);
    join("renamed", "a");
    assertWait("rename", "a");
    start("b", "renamed", false, it -> {});
    assertServe("a", "b");
    cutPower("a", "b");
    join("renamed", "a", "b");
    assertServe("a", "b");
  }

  @Test
  void aNodeWhosePartnersAreGoneSaysHowToGoOn() {
    found("a", "b");
    cutPower("a", "b");
    join(NAME, "a");
    assertWait("start this node once without that option", "a");
    swarm.leave("a");
    start("a", NAME, false, it -> {});
    assertServe("a");
    cutPower("a");
    start("a", NAME, true, it -> {});
    assertServe("a");
  }

  @Test
  void aPartnerThatLeftLongAgoIsNotAwaited() {
    found("a", "b");
    swarm.node("b").close();
    swarm.advance(ofMinutes(70));
    cutPower("a");
    join(NAME, "a");
    assertServe("a");
  }

  @Test
  void aSingleBaseThatHasSinceBeenALeafWaits() {
    found("a");
    cutPower("a");
    found("b");
    start("a", NAME, false, it -> it.leaf(true));
    assertServe("b", "a");
    cutPower("a", "b");
    start("a", NAME, true, it -> it.leaf(false));
    assertWait("restore the network", "a");
  }
}
