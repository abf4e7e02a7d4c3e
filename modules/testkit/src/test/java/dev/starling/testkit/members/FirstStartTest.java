package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Ack;
import dev.starling.core.api.Quorum;
import dev.starling.core.port.Now;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start of empty nodes with three voters, while a machine or the list of machines fails. */
class FirstStartTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final World world = worldOf(swarm);

  FirstStartTest() {
    swarm.add("a", "b", "c");
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private boolean hasStarted(String node) {
    return world.requireProcess(node).core().lifecycle().knowsSwarm();
  }

  private void input(String node, BiConsumer<SwarmCore, Now> action) {
    world.requireProcess(node).input(CoreInput.of(CoreInput.Kind.SIGHTED, node), action);
  }

  private void startWithoutList(String node, String hosts) {
    swarm.configure(
        node, it -> it.dataDirectory(Path.of("data")).discovery("epmd", Map.of("hosts", hosts)));
    world.start(node);
    input(
        node,
        (core, now) -> {
          core.discovery().handleSearching("dns");
          core.discovery().handleFailed(now, "dns", "no answer");
        });
  }

  @Test
  void twoOfThreeConfirmTheirFirstWrite() {
    swarm.cut("a", "c");
    swarm.cut("b", "c");
    swarm.start("a");
    swarm.start("b");
    map("b").withAck(Ack.MAJORITY).put("k", 1).toCompletableFuture().join();
    assertEquals(Optional.of(1), map("a").get("k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoOfThreeStartIfTheThirdDiesAfterItsHello(boolean silently) {
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(100)));
    world.start("a", "b", "c");
    var atB = world.requireProcess("b");
    assertTrue(swarm.advanceUntil(() -> atB.core().peers().isGreeted("a"), ofSeconds(5)));
    assertNull(atB.core().topology().participation(atB.now()).stageOf("a"));
    if (silently) {
      swarm.cut("a", "b");
      swarm.cut("a", "c");
    }
    swarm.kill("a");
    assertTrue(swarm.advanceUntil(() -> hasStarted("b") && hasStarted("c"), ofSeconds(50)));
  }

  @Test
  void aNodeWaitsForItsListAndThenForTheNodesOnIt() {
    swarm.configure("b", it -> it.discovery("epmd", Map.of("hosts", "b")));
    swarm.link("a", "b").roundTrip(ofMillis(400));
    swarm.start("b");
    map("b").put("k", 1);
    startWithoutList("a", "a");
    assertFalse(swarm.advanceUntil(() -> hasStarted("a"), ofSeconds(100)));
    assertTrue(swarm.node("a").readiness().toString().contains("the strategy dns has never"));

    input(
        "a",
        (core, now) -> {
          core.connector().handleDiscovered(now, "dns", 9, "b", ofSeconds(30));
          core.discovery().handleSucceeded(now, "dns");
        });
    assertTrue(swarm.advanceUntil(() -> hasStarted("a"), ofSeconds(10)));
    assertEquals(Optional.of(1), map("a").get("k"));
  }

  @Test
  void noSuchNameIsAnAnswer() {
    startWithoutList("a", "a");
    input("a", (core, _) -> core.discovery().handleAnswered("dns"));
    assertTrue(swarm.advanceUntil(() -> hasStarted("a"), ofSeconds(18)));
  }

  @Test
  void aMajorityThatHasMetNeedsNoListAndNeitherDoesItsRestart() {
    startWithoutList("a", "a,b");
    startWithoutList("b", "a,b");
    assertTrue(swarm.advanceUntil(() -> hasStarted("a") && hasStarted("b"), ofSeconds(18)));
    map("b").update("k", _ -> 1);

    swarm.kill("a");
    swarm.kill("b");
    startWithoutList("a", "a,b");
    assertTrue(swarm.advanceUntil(() -> hasStarted("a"), ofSeconds(18)));
  }
}
