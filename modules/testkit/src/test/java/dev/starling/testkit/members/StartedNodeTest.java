package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node knows when its start returns. Each node lists only the host {@code a}. */
class StartedNodeTest {
  private static final Consumer<SwarmBuilder> VOTER = it -> it.quorum(Quorum.majorityOf(3));

  private final VirtualSwarm swarm = new VirtualSwarm(1, false);

  private void add(Consumer<SwarmBuilder> settings, String... nodes) {
    for (String node : nodes) {
      List<String> others = List.copyOf(swarm.nodes());
      swarm.add(node);
      others.forEach(other -> swarm.link(node, other).roundTrip(ofMillis(1)));
      swarm.configure(node, settings.andThen(it -> it.discovery("epmd", Map.of("hosts", "a"))));
    }
  }

  private void run(Consumer<SwarmBuilder> settings, String... nodes) {
    add(settings, nodes);
    swarm.start(nodes);
    swarm.advance(ofSeconds(15));
  }

  private long millisToStart(String node) {
    Duration before = swarm.elapsed();
    swarm.start(node);
    return swarm.elapsed().minus(before).toMillis();
  }

  private List<String> roles(String node) {
    return swarm.node(node).topology().nodes().stream()
        .map(it -> it.node() + " " + it.role())
        .toList();
  }

  private Optional<Commander> commander(String node) {
    return swarm.node(node).topology().commander();
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private void assertOrderArrives(String from, String to) {
    swarm.node(to).comms().onMessage(_ -> {});
    var order = swarm.node(from).comms().send(to, "land", Priority.CRITICAL);
    assertEquals(
        SendOutcome.Kind.DELIVERED, order.completion().toCompletableFuture().join().kind());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itKnowsTheMembersTheirRolesAndTheCommander(boolean votes) {
    Consumer<SwarmBuilder> settings = votes ? VOTER : _ -> {};
    add(settings.andThen(it -> it.role(Role.RELAY)), "relay");
    run(settings, "a", "b", "c");
    swarm.start("relay");
    swarm.node("a").topology().promote("c", Role.OBSERVER).toCompletableFuture().join();
    swarm.advance(ofSeconds(5));
    add(settings, "new");

    assertTrue(millisToStart("new") <= 100);
    assertTrue(commander("new").isPresent());
    assertEquals(commander("a"), commander("new"));
    assertEquals(roles("a"), roles("new"));
    assertTrue(swarm.node("new").monitor().healthy().stream().allMatch(NodeHealth::connected));
    assertOrderArrives("new", "b");
  }

  /** Empty data can arrive before the state that says that the peer serves. */
  @Test
  void itKnowsTheMembersIfItsSearchEndsWithTheFirstData() {
    run(_ -> {}, "a", "b");
    add(it -> it.discoveryGrace(ofMillis(1)), "new");
    swarm.link("a", "new").roundTrip(ofMillis(300));
    swarm.start("new");

    assertEquals(List.of("a COMMANDER", "b WINGMATE", "new WINGMATE"), roles("new"));
  }

  @Test
  void itFollowsABaseThatWasAloneWithoutABreak() {
    run(_ -> {}, "a");
    add(_ -> {}, "new");

    assertTrue(millisToStart("new") <= 100);
    assertEquals(List.of("a COMMANDER", "new WINGMATE"), roles("new"));
    assertFalse(swarm.advanceUntil(() -> !commander("new").equals(commander("a")), ofSeconds(5)));
  }

  @Test
  void itKnowsAMemberThatItCannotConnectTo() {
    run(_ -> {}, "a", "b");
    add(_ -> {}, "new");
    swarm.cut("new", "b");

    assertTrue(millisToStart("new") <= 3_100);
    assertEquals(roles("a"), roles("new"));
    assertOrderArrives("new", "b");
    assertFalse(swarm.advanceUntil(() -> status("new", "b") != NodeStatus.HEALTHY, ofSeconds(40)));
  }

  private NodeStatus status(String observer, String node) {
    return swarm.node(observer).monitor().health(node).orElseThrow().status();
  }

  private void runWithALeafOfB(int others) {
    add(_ -> {}, IntStream.range(0, others).mapToObj(i -> "n" + i).toArray(String[]::new));
    add(_ -> {}, "a", "b");
    swarm.start(swarm.nodes().toArray(String[]::new));
    swarm.advance(ofSeconds(15));
    swarm.add("truck");
    swarm.configure("truck", it -> it.leaf(true).discovery("epmd", Map.of("hosts", "b")));
    assertEquals(0, millisToStart("truck"));
    swarm.advance(ofSeconds(10));
  }

  /** The kit's own start takes steps of 100 ms, in which the rosters would arrive anyway. */
  @ParameterizedTest
  @ValueSource(ints = {0, 18, 43})
  void itKnowsTheLeavesOfAnotherBase(int others) {
    runWithALeafOfB(others);
    for (String node : List.of("new1", "new2", "new3", "new4")) {
      add(_ -> {}, node);
      worldOf(swarm).start(node);
      var lifecycle = worldOf(swarm).requireProcess(node).core().lifecycle();
      for (int millis = 0; !lifecycle.knowsSwarm(); millis++) {
        assertTrue(millis < 200, node);
        swarm.advance(ofMillis(1));
      }

      assertEquals(NodeStatus.HEALTHY, status(node, "truck"));
      assertOrderArrives(node, "truck");
    }
  }

  @Test
  void itDoesNotWaitForTheLeavesOfABaseThatHasEnded() {
    runWithALeafOfB(0);
    swarm.kill("b");
    swarm.advance(ofSeconds(2));
    add(_ -> {}, "new");

    assertEquals(NodeStatus.SUSPECT, status("a", "truck"));
    assertTrue(millisToStart("new") <= 100);
  }

  @Test
  void itHasAConfirmedWriteThatItsFirstPeerLacks() {
    run(VOTER, "a", "b", "c");
    add(VOTER, "new");
    swarm.cutOneWay("b", "a");
    swarm.cutOneWay("c", "a");
    map("b").withAck(Ack.MAJORITY).put("k", 7).toCompletableFuture().join();
    assertEquals(Optional.empty(), map("a").get("k"));
    swarm.start("new");

    assertEquals(Optional.of(7), map("new").get("k"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void itForgetsAMemberThatHadCrashedBeforeTheyMet(int seconds) {
    run(_ -> {}, "a", "b");
    add(_ -> {}, "new");
    swarm.cut("b", "a");
    swarm.cut("b", "new");
    swarm.kill("b");
    swarm.advance(ofSeconds(seconds));
    swarm.start("new");

    assertEquals(seconds == 0 ? NodeStatus.HEALTHY : NodeStatus.SUSPECT, status("new", "b"));
    swarm.advance(ofSeconds(40));
    assertEquals(Optional.empty(), swarm.node("new").monitor().health("b"));
  }

  @Test
  @Tag("slow")
  void inALargeSwarmItKnowsAllAndDialsFew() {
    add(_ -> {}, "a", "new");
    swarm.start("a");
    run(_ -> {}, IntStream.range(0, 40).mapToObj(i -> "n" + i).toArray(String[]::new));
    swarm.advance(ofSeconds(15));

    assertTrue(millisToStart("new") <= 100);
    assertEquals(roles("a"), roles("new"));
    assertEquals(commander("a"), commander("new"));
    assertOrderArrives("new", "n17");
    assertFalse(
        swarm.advanceUntil(() -> swarm.node("new").monitor().healthy().size() < 41, ofSeconds(8)));
    assertTrue(worldOf(swarm).requireProcess("new").connectedTo().size() < 16);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_000, 4_000})
  void theSecondVoterShowsAConfirmedCallAfterAPowerCut(int laterMillis) {
    run(VOTER.andThen(it -> it.dataDirectory(Path.of("data"))), "a", "b", "c");
    map("b").update("k", _ -> 7);
    swarm.advance(ofMillis(laterMillis));
    swarm.nodes().forEach(swarm::cutPower);

    swarm.start("a");
    assertTrue(millisToStart("b") < 15_000);
    assertEquals(Optional.of(7), map("b").get("k"));
  }
}
