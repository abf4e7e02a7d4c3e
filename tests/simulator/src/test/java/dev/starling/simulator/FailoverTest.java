package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.VoteMessage;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.Starts;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What works when after the leader {@code a} has crashed, or only looks as if it had. */
class FailoverTest {
  private static final Duration LEASE = ofSeconds(5);

  private VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private List<String> voters = List.of();

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  /** Starts voters with disks, in the order in which they would lead. */
  private void begin(int count, Duration lease) {
    swarm = new VirtualSwarm(1, true, Quorum.majorityOf(count));
    voters = List.of("a", "b", "c", "d", "e").subList(0, count);
    voters.forEach(swarm::add);
    for (String node : voters) {
      swarm.configure(node, it -> it.dataDirectory(Path.of("data")).lease(lease));
      Starts.begin(swarm, node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(lease.plusSeconds(10));
    assertEquals("a", commanderOn("b"));
  }

  private World world() {
    return Starts.worldOf(swarm);
  }

  private String commanderOn(String node) {
    return swarm.node(node).topology().commander().map(Commander::node).orElse("");
  }

  private boolean leads(String node) {
    return world().requireProcess(node).core().topology().leads();
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private CompletableFuture<Lease> acquire(String node) {
    return swarm.node(node).lock("n").acquireAsync(ofMinutes(2));
  }

  private <T> T within(Duration time, CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    for (long left = time.toMillis(); left > 0 && !future.isDone(); left--) {
      swarm.advance(ofMillis(1));
    }
    assertTrue(future.isDone(), "not within " + time);
    return future.join();
  }

  private void refuseFirst(String... from) {
    for (String node : from) {
      world().refuse(node, "a");
    }
    assertTrue(swarm.advanceUntil(() -> leads("b"), ofSeconds(1)));
    assertTrue(leads("a"));
  }

  private void lose(String from, BiPredicate<String, Message> messages) {
    world().requireProcess(from).lose(messages);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void callsAndLocksGoOnAtOnceWhileTheJobWaitsForTheLease(int count) {
    begin(count, LEASE);
    List<String> jobs = new CopyOnWriteArrayList<>();
    var _ = swarm.node("b").topology().whileCommander(_ -> jobs.add("b"));
    assertEquals(1, map("c").update("n", _ -> 1));
    swarm.kill("a");

    within(
        ofMillis(100),
        acquire("c").thenCombine(map("c").async().update("n", _ -> 2), (lease, _) -> lease));
    swarm.advance(ofSeconds(4));
    assertEquals(List.of(), jobs);
    for (String node : List.of("b", "c")) {
      assertEquals("", commanderOn(node));
      String why = swarm.node(node).topology().voters().whyNoCommander();
      assertTrue(why.startsWith("b leads, and commands once the lease"), why);
      assertTrue(swarm.node(node).readiness().isReady());
    }
    swarm.advance(ofMillis(1_600));
    assertEquals(List.of("b"), jobs);
    assertEquals("b", commanderOn("c"));
    assertEquals("", swarm.node("c").topology().voters().whyNoCommander());
  }

  @Test
  void aLeafAndAnObserverMakeCallsAndShowNoCommanderMeanwhile() {
    begin(3, LEASE);
    swarm.add("leaf", "observer");
    swarm.configure("leaf", it -> it.leaf(true));
    swarm.configure("observer", it -> it.role(Role.OBSERVER).quorum(Quorum.ONE));
    swarm.start("leaf", "observer");
    swarm.advance(ofSeconds(10));
    swarm.kill("a");

    for (String node : List.of("observer", "leaf")) {
      within(ofSeconds(1), map(node).async().putIfAbsent(node, 1));
      assertEquals("", commanderOn(node));
      assertTrue(swarm.node(node).topology().voters().whyNoCommander().startsWith("b leads"));
    }
    swarm.advance(ofSeconds(6));
    assertEquals(List.of("b", "b"), List.of(commanderOn("leaf"), commanderOn("observer")));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 800, 1_600})
  void aLeaseOfFiveSecondsKeepsItsEntries(int phaseMillis) {
    begin(3, LEASE);
    Lease lease = within(ofSeconds(1), swarm.node("c").lock("n").atMost(LEASE).acquireAsync(LEASE));
    map("c").ownedBy(lease).putIfAbsent("c", 1);
    swarm.advance(ofMillis(phaseMillis));
    swarm.kill("a");
    swarm.advance(ofMillis(1_600 - phaseMillis));
    for (int i = 0; i < 10; i++) {
      assertTrue(lease.extend(Duration.ZERO, LEASE));
      swarm.advance(ofMillis(1_600));
    }

    assertTrue(lease.isCurrent());
    assertEquals(Optional.of(1), map("b").get("c"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 2_000, 3_000})
  void aLockThatTheLastLeaderStillRenewsIsNotTakenFromItsHolder(int phaseMillis) {
    begin(3, LEASE);
    Lease held = within(ofSeconds(1), acquire("a"));
    swarm.advance(ofMillis(phaseMillis));
    refuseFirst("b", "c");
    CompletableFuture<Lease> next = acquire("c");

    assertTrue(swarm.advanceUntil(next::isDone, ofMinutes(1)));
    assertTrue(next.join().isCurrent());
    assertFalse(held.isCurrent());
  }

  /** Of the election, c has seen only the request for its vote. */
  @Test
  void aVoterThatHasBeenReadStoresNoGrantOfTheLastLeader() {
    begin(3, ofSeconds(30));
    lose("b", (_, message) -> isNewsOfWinner(message));
    lose("c", (to, message) -> to.equals("a") && message instanceof VoteMessage.Denied);
    refuseFirst("b", "c");
    swarm.advance(ofMillis(200));
    assertTrue(world().requireProcess("b").core().locks().knowsLeases());
    swarm.heal("a", "c");
    assertTrue(swarm.advanceUntil(() -> isConnected("c", "a"), ofSeconds(15)));
    swarm.advance(ofMillis(200));
    assertTrue(leads("a"));

    CompletableFuture<Lease> first = acquire("a");
    swarm.advance(ofSeconds(1));
    assertFalse(first.isDone(), "c has stored the grant of a");
    assertFalse(leads("a"));
  }

  private boolean isConnected(String node, String other) {
    return world().requireProcess(node).connectedTo().contains(other);
  }

  private static boolean isNewsOfWinner(Message message) {
    return (message instanceof TopologyMessage.State state && state.waits())
        || (message instanceof VoteMessage.Request request && request.won());
  }

  /** d stores a grant before its vote. e never votes, and stores it after b could have read it. */
  @Test
  void aLeaderReadsOnlyTheTablesOfVotersThatHaveStoredItsTerm() {
    begin(5, ofSeconds(30));
    for (String node : List.of("a", "b")) {
      world()
          .requireProcess(node)
          .input(CoreInput.TIMER, (core, now) -> core.locks().carryNoData(now));
    }
    lose("a", (to, message) -> !to.equals("d") && message instanceof LockMessage.Store);
    lose("e", (to, message) -> to.equals("a") && message instanceof TopologyMessage.State);
    lose(
        "b",
        (to, message) ->
            (to.equals("e") && message instanceof VoteMessage)
                || (to.equals("d") && message instanceof LockMessage.Fetch));
    CompletableFuture<Lease> first = acquire("a");
    swarm.advance(ofMillis(100));
    refuseFirst("b", "c", "d");
    swarm.advance(ofMillis(200));
    lose("a", (_, _) -> false);
    Lease held = within(ofSeconds(20), first);

    lose("b", (to, message) -> to.equals("e") && message instanceof VoteMessage);
    CompletableFuture<Lease> second = acquire("b");
    assertTrue(swarm.advanceUntil(second::isDone, ofMinutes(3)));
    assertFalse(held.isCurrent(), "two holders");
  }

  /** Only d and e owe a anything. d restarts after its vote for b, before it hears who has won. */
  @Test
  void aVoterThatRestartsDuringTheElectionKeepsItsDebt() {
    begin(5, ofSeconds(30));
    swarm.cut("a", "b");
    swarm.cut("a", "c");
    swarm.advance(ofSeconds(40));
    for (String node : List.of("b", "c", "e")) {
      lose(node, (to, message) -> to.equals("d") && isNewsOfWinner(message));
    }
    refuseFirst("d", "e");
    swarm.kill("d");
    List.of("b", "c", "e").forEach(node -> lose(node, (_, _) -> false));
    Starts.begin(swarm, "d");

    assertTrue(swarm.advanceUntil(() -> commanderOn("b").equals("b"), ofMinutes(1)));
    assertEquals("", commanderOn("a"), "two commanders");
  }

  @Test
  void aRestartedVoterIsReadyAtOnceAndSoIsARestartedLeader() {
    begin(3, LEASE);
    for (String node : List.of("c", "a")) {
      swarm.kill(node);
      swarm.advance(ofMillis(500));
      Starts.begin(swarm, node);
      swarm.advance(ofMillis(200));
      assertTrue(swarm.node(node).readiness().isReady(), node);
    }
    assertEquals("b", commanderOn("a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 2})
  void votersThatRestartTogetherShowTheLastClaimSoon(int returning) {
    begin(3, LEASE);
    map("c").putIfAbsent("n", 1);
    voters.forEach(swarm::cutPower);
    Duration began = swarm.elapsed();
    List<String> back = voters.subList(3 - returning, 3);
    swarm.start(back.toArray(String[]::new));

    back.forEach(node -> assertEquals(Optional.of(1), map(node).get("n"), node));
    assertEquals(2, map("b").update("n", _ -> 2));
    // Two voters give the third a fifth of a lease, and cannot know that it does not command.
    assertTrue(swarm.elapsed().minus(began).toMillis() < (returning == 3 ? 500 : 1_500));
    assertEquals(returning == 2, commanderOn("b").isEmpty());
  }

  @Test
  void votersThatAreFarApartElectALeader() {
    begin(3, LEASE);
    swarm.link("b", "c").roundTrip(ofMillis(1_200));
    swarm.advance(ofSeconds(10));
    swarm.kill("a");
    assertTrue(swarm.advanceUntil(() -> commanderOn("c").equals("b"), ofSeconds(10)));
  }
}
