package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Ack;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.port.Now;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Five nodes are listed. New ones behind a cut neither found a swarm nor confirm for one. */
class FoundingTest {
  private static final Consumer<SwarmBuilder> VOTER = it -> it.quorum(Quorum.majorityOf(3));
  private static final Consumer<SwarmBuilder> OBSERVER = it -> it.role(Role.OBSERVER);

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  FoundingTest() {
    swarm.add("a", "b", "c", "d", "e");
  }

  private void start(Consumer<SwarmBuilder> settings, String... nodes) {
    for (String node : nodes) {
      swarm.configure(node, settings);
    }
    swarm.start(nodes);
  }

  private void cut(String one, String other) {
    for (String near : one.split(",", -1)) {
      for (String far : other.split(",", -1)) {
        swarm.cut(near, far);
      }
    }
  }

  private SharedMap<String, String> seats(String node) {
    return swarm.node(node).map("seats", String.class, String.class);
  }

  private boolean hasCommander(String node) {
    return swarm.node(node).topology().commander().isPresent();
  }

  private boolean isConfirmed(String node) {
    CompletableFuture<?> write =
        seats(node).withAck(Ack.MAJORITY).put("8a", node).toCompletableFuture();
    swarm.advanceUntil(write::isDone, ofMinutes(1));
    return write.isDone() && !write.isCompletedExceptionally();
  }

  @Test
  void twoNewNodesBehindACutWaitAndSayForWhom() {
    cut("a,b,c", "d,e");
    start(VOTER, "a", "b", "c");
    swarm.advance(ofSeconds(20));
    assertEquals(Optional.empty(), seats("a").putIfAbsent("7f", "ada"));
    start(VOTER, "d", "e");
    assertFalse(swarm.advanceUntil(() -> hasCommander("d") || hasCommander("e"), ofMinutes(3)));
    String problems = swarm.node("d").problems().toString();
    assertTrue(problems.contains("waits for a, b, c, which discovery lists"), problems);
    assertFalse(isConfirmed("d"));

    swarm.healAll();
    assertTrue(swarm.advanceUntil(() -> hasCommander("d"), ofMinutes(1)));
    assertEquals(Optional.of("ada"), seats("d").putIfAbsent("7f", "bob"));
    assertEquals(
        List.of(),
        swarm.node("d").problems().stream().filter(it -> it.code().equals("quorum")).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void aCutDuringTheSearchLeavesOneSideToFoundTheSwarm(int seconds) {
    swarm.nodes().forEach(node -> swarm.configure(node, VOTER));
    worldOf(swarm).start("a", "b", "c", "d", "e");
    swarm.advance(ofSeconds(seconds));
    cut("a,b", "c,d,e");
    assertFalse(swarm.advanceUntil(() -> hasCommander("a"), ofSeconds(30)));
    assertTrue(hasCommander("c"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void expiredNamesCountOnlyWhileTheLookupFails(boolean fails) {
    cut("a,b,c", "d,e");
    for (String node : List.of("d", "e")) {
      swarm.configure(node, VOTER.andThen(it -> it.discovery("epmd", Map.of("hosts", "d,e"))));
      worldOf(swarm).start(node);
      input(
          node,
          (core, now) ->
              List.of("a", "b", "c")
                  .forEach(name ->
                      core.connector().handleDiscovered(now, "dns", 9, name, ofSeconds(30))));
      if (fails) {
        input(node, (core, now) -> core.discovery().handleFailed(now, "dns", "no answer"));
      }
    }
    assertFalse(swarm.advanceUntil(() -> hasCommander("d"), ofSeconds(29)));
    assertEquals(!fails, swarm.advanceUntil(() -> hasCommander("d"), ofSeconds(30)));
  }

  private void input(String node, BiConsumer<SwarmCore, Now> action) {
    worldOf(swarm).requireProcess(node).input(CoreInput.of(CoreInput.Kind.SIGHTED, node), action);
  }

  @Test
  void twoOfThreeStartWhileTheThirdIsSilent() {
    cut("a,b", "c");
    start(VOTER.andThen(it -> it.discovery("epmd", Map.of("hosts", "a,b,c,c"))), "a", "b");
    assertTrue(swarm.advanceUntil(() -> hasCommander("a"), ofSeconds(20)));
  }

  @Test
  void listedHostsWithoutANodeDoNotCount() {
    start(VOTER, "a", "b");
    assertTrue(swarm.advanceUntil(() -> hasCommander("a"), ofSeconds(8)));
  }

  @Test
  void nodesThatStartOneAfterAnotherEachBecomeReady() {
    cut("a,b,c,d", "e");
    cut("a,b,c", "d");
    cut("a,b", "c");
    for (String node : List.of("a", "b")) {
      start(VOTER, node);
      assertTrue(swarm.advanceUntil(() -> swarm.node(node).readiness().isReady(), ofSeconds(20)));
    }
    swarm.heal("a", "c");
    swarm.heal("b", "c");
    start(VOTER, "c");
    assertTrue(swarm.advanceUntil(() -> hasCommander("a"), ofSeconds(20)));
  }

  @Test
  void aWriteBeforeTheFirstElectionIsConfirmedAfterIt() {
    start(VOTER, "a", "b");
    swarm.advance(ofSeconds(3));
    assertTrue(isConfirmed("a"));
    assertTrue(hasCommander("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"voters", "size", "none"})
  void observersThatHaveMetNoVoterAreNoMajority(String setting) {
    Consumer<SwarmBuilder> quorum = setting.equals("size") ? it -> it.quorumSize(2) : VOTER;
    cut("a,b,c", "d,e");
    start(quorum, "a", "b", "c");
    start(setting.equals("none") ? OBSERVER : OBSERVER.andThen(quorum), "d", "e");
    swarm.advance(ofSeconds(30));
    assertFalse(isConfirmed("d"));

    swarm.healAll();
    swarm.advance(ofSeconds(30));
    assertTrue(isConfirmed("d"));
  }

  @Test
  void observersWithoutAQuorumCountTheVotersOfTheOthers() {
    swarm.add("f");
    start(VOTER, "a", "b", "c");
    start(OBSERVER, "d", "e", "f");
    swarm.advance(ofSeconds(20));
    assertTrue(isConfirmed("d"));
    cut("a,b", "c,d,e,f");
    assertFalse(isConfirmed("d"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 60})
  void newJoinOnlyNodesDoNotLeadBesideAnObserverThatKnowsTheCommander(int secondsAfterCut) {
    Consumer<SwarmBuilder> one = it -> it.quorum(Quorum.ONE);
    start(one, "a");
    start(one.andThen(OBSERVER), "c");
    swarm.advance(ofSeconds(20));
    cut("a", "c,d,e");
    swarm.advance(ofSeconds(secondsAfterCut));
    start(one.andThen(it -> it.joinOnly(true)), "d", "e");
    assertFalse(swarm.advanceUntil(() -> leads("d") || leads("e"), ofMinutes(2)));
    assertFalse(swarm.node("d").readiness().isReady());

    swarm.healAll();
    swarm.advance(ofMinutes(1));
    swarm.kill("a");
    assertTrue(swarm.advanceUntil(() -> leads("d") || leads("e"), ofSeconds(5)));
  }

  @Test
  void aJoinOnlyNodeThatHasLongFollowedTheCommanderThroughAnObserverTakesOver() {
    Consumer<SwarmBuilder> one = it -> it.quorum(Quorum.ONE);
    cut("a", "d");
    start(one, "a");
    start(one.andThen(OBSERVER), "c");
    start(one.andThen(it -> it.joinOnly(true)), "d");
    swarm.advance(ofMinutes(2));
    assertTrue(hasCommander("d"));
    swarm.leave("a");
    assertTrue(swarm.advanceUntil(() -> leads("d"), ofSeconds(5)));
  }

  @Test
  void aJoinOnlyNodeThatWaitsDoesNotHoldUpAYoungerOneThatMayLead() {
    Consumer<SwarmBuilder> one = it -> it.quorum(Quorum.ONE);
    start(one, "a");
    start(one.andThen(OBSERVER), "c");
    swarm.advance(ofSeconds(20));
    swarm.kill("a");
    start(one.andThen(it -> it.joinOnly(true)), "d");
    assertFalse(swarm.advanceUntil(() -> leads("d"), ofMinutes(1)));
    swarm.start("a");
    assertTrue(swarm.advanceUntil(() -> hasCommander("a"), ofSeconds(10)));
  }

  private boolean leads(String node) {
    return swarm.node(node).topology().role() == Role.COMMANDER;
  }
}
