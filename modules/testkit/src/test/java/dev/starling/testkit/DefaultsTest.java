package dev.starling.testkit;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.message.Feature;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.StartWatch;
import dev.starling.testkit.world.SimulatedProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class DefaultsTest {
  private static final String A = "a@one";
  private static final String B = "b@two";
  private static final String C = "c@three";
  private static final Path DATA = Path.of("data");

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final AtomicInteger runs = new AtomicInteger();

  private VirtualNode add(String name, Consumer<SwarmBuilder> settings) {
    swarm.add(name);
    swarm.configure(
        name, settings.andThen(node -> node.discovery("epmd", Map.of("hosts", A + "," + B))));
    return swarm.node(name);
  }

  private VirtualNode start(String name, Consumer<SwarmBuilder> settings) {
    VirtualNode node = add(name, settings);
    swarm.start(name);
    return node;
  }

  private static SharedMap<String, String> map(VirtualNode node) {
    return node.map("m", String.class, String.class);
  }

  private static void fill(VirtualNode node, int entries) {
    fill(node, entries, 10_000);
  }

  private static void fill(VirtualNode node, int entries, int size) {
    Random random = new Random(1);
    byte[] bytes = new byte[size];
    for (int i = 0; i < entries; i++) {
      random.nextBytes(bytes);
      map(node)
          .put("k" + i, Base64.getEncoder().encodeToString(bytes))
          .toCompletableFuture()
          .join();
    }
  }

  private static void lock(VirtualNode node) throws InterruptedException {
    node.lock("l").acquire(ofSeconds(30)).close();
  }

  private static void writeToMajority(VirtualNode node) {
    map(node).withAck(Ack.MAJORITY).put("safe", "yes").toCompletableFuture().join();
  }

  private void addJob(VirtualNode node) {
    node.topology().whileCommander(term -> runs.incrementAndGet());
  }

  private void addShard(VirtualNode node) {
    node.shards("s", 1).whileOwner((shard, term) -> runs.incrementAndGet());
  }

  private static void assertFails(Class<? extends Exception> type, String part, Executable call) {
    String text = assertThrows(type, call).getMessage();
    assertTrue(text.contains(part), text);
  }

  @Test
  void eachStartReturnsWithTheDataButWithoutAMajority() {
    VirtualNode a = start(A, node -> node.quorum(Quorum.majorityOf(5)));
    map(a).put("next", "500").toCompletableFuture().join();
    VirtualNode b = add(B, node -> node.quorum(Quorum.majorityOf(5)));
    for (int round = 0; round < 2; round++) {
      swarm.start(B);
      assertEquals(Optional.of("500"), map(b).get("next"));
      assertEquals(Optional.empty(), b.topology().commander());
      b.close();
    }
  }

  @Test
  void aLeafDoesNotWait() {
    start(B, node -> node.leaf(true));
    assertEquals(Duration.ZERO, swarm.elapsed());
  }

  @Test
  void aJoinOnlyNodeKeepsWaitingAndAnnouncesItsTagsWithTheData() {
    VirtualNode a = add(A, node -> {});
    VirtualNode b = start(B, node -> node.joinOnly(true).tag("role", "worker"));
    StartWatch watch = new StartWatch();
    SimulatedProcess process = swarm.world().requireProcess(B);
    for (int second = 0; second < 300; second++) {
      swarm.advance(StartWatch.INTERVAL);
      assertNull(watch.failure(process.core(), process.now(), 0));
    }
    assertTrue(b.readiness().toString().contains("join-only"), b.readiness().toString());

    swarm.start(A);
    swarm.advance(ofSeconds(30));
    assertTrue(b.readiness().isReady());
    assertEquals(1, a.monitor().withTag("role", "worker").size());
  }

  @Test
  void aJoinOnlyNodeStillGivesUpOnDataThatDoNotFit() {
    fill(start(A, node -> {}), 300);
    add(B, node -> node.joinOnly(true).storeMemory(1 << 20));
    assertFails(SwarmException.class, "memory", () -> swarm.start(B));
  }

  @Test
  void nodesWithoutAnySettingWaitForTheDataAndRefuseLocks() {
    swarm.add(A, B);
    swarm.start(A);
    map(swarm.node(A)).put("next", "500").toCompletableFuture().join();
    swarm.start(B);
    assertEquals(Optional.of("500"), map(swarm.node(B)).get("next"));
    assertFails(LockException.class, "quorum(Quorum.majorityOf(3))", () -> lock(swarm.node(B)));
  }

  @Test
  void aSlowTransferIsProgressAndAttractsNoWork() {
    VirtualNode a = start(A, node -> {});
    fill(a, 150);
    VirtualNode b = add(B, node -> node.tag("role", "worker"));
    swarm.link(A, B).rate(64_000).roundTrip(Duration.ofMillis(200));
    swarm.start(B);
    assertEquals(150, map(b).size());
    assertTrue(swarm.elapsed().toSeconds() > 150);
    assertEquals(0, a.monitor().withTag("role", "worker").size());
    swarm.advance(ofSeconds(5));
    assertEquals(1, a.monitor().withTag("role", "worker").size());
  }

  /** Returns B when its search is over, and it has a part of the 8 entries of A. */
  private VirtualNode beginTransfer() {
    fill(start(A, node -> {}), 8);
    VirtualNode b = add(B, node -> {});
    swarm.link(A, B).rate(16_000);
    swarm.world().start(B);
    swarm.advance(ofSeconds(15));
    return b;
  }

  @Test
  void aBrokenTransferGoesOn() {
    VirtualNode b = beginTransfer();
    for (int round = 0; round < 2; round++) {
      swarm.world().reset(A, B);
      swarm.advance(ofSeconds(5));
    }
    swarm.cut(A, B);
    swarm.world().eventQueue().after(ofSeconds(40).toNanos(), swarm::healAll);
    b.finishStart();
    assertEquals(8, map(b).size());
  }

  @Test
  void aStartFailsIfItsOnlySourceEndsAndTheNextIsTheFirst() {
    VirtualNode b = beginTransfer();
    swarm.kill(A);
    assertFails(SwarmException.class, A + " has ended before all its data", b::finishStart);
    swarm.start(B);
  }

  @Test
  void aMemberThatDiesWhileAllStartIsNotAwaited() {
    add(A, node -> {});
    add(B, node -> {});
    swarm.world().eventQueue().after(ofSeconds(3).toNanos(), () -> swarm.world().switchOff(A));
    swarm.start(A, B);
    assertTrue(swarm.node(B).isAlive());
  }

  @Test
  void aPauseDoesNotCountAsSearching() {
    fill(start(A, node -> {}), 1);
    VirtualNode b = add(B, node -> {});
    swarm.world().start(B);
    swarm.stop(B);
    swarm.advance(ofSeconds(100));
    swarm.resume(B);
    b.finishStart();
    assertEquals(1, map(b).size());
  }

  @Test
  void aTwinThatKeepsLosingItsConnectionIsNotTheFirst() {
    fill(start(A, node -> {}), 1);
    start(B, node -> {});
    swarm.advance(ofSeconds(30));
    swarm.world().addTwin("twin", B);
    swarm.configure("twin", node -> node.discovery("epmd", Map.of("hosts", A)));
    swarm.link(A, "twin").rate(16_000);
    assertFails(SwarmException.class, A, () -> swarm.start("twin"));
  }

  @Test
  void anEmptyNodeThatAListedOneRefusesIsNotTheFirst() {
    fill(start(A, node -> node.swarmName("one")), 1);
    VirtualNode b = add(B, node -> node.swarmName("two").discoveryGrace(ofSeconds(100)));
    for (int round = 0; round < 2; round++) {
      Duration before = swarm.elapsed();
      assertFails(SwarmException.class, A + " refuses this node", () -> swarm.start(B));
      long seconds = swarm.elapsed().minus(before).toSeconds();
      assertTrue(seconds >= 159 && seconds <= 175, seconds + " s");
      assertFalse(b.isAlive());
    }
    swarm.configure(B, node -> node.swarmName("one"));
    swarm.start(B);
    assertEquals(1, map(b).size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoNewNodesWithTheSameMistakeDoNotReplaceTheirSwarm(boolean voters) {
    String d = "d@four";
    for (String name : List.of(A, B, C, d)) {
      add(name, node -> node.discovery("epmd", Map.of("hosts", C + "," + d)));
      swarm.configure(name, node -> node.swarmName(name.compareTo(C) < 0 ? "shop" : "shpo"));
      if (voters) {
        swarm.configure(name, node -> node.quorum(Quorum.majorityOf(3)).dataDirectory(DATA));
      }
    }
    swarm.start(A, B);
    for (int round = 0; round < 2; round++) {
      assertFails(SwarmException.class, "refuses this node", () -> swarm.start(C, d));
      assertFalse(swarm.node(C).isAlive() || swarm.node(d).isAlive());
    }
  }

  @Test
  void oneWrongNodeDoesNotKeepTwoFromFoundingTheirSwarm() {
    add(A, node -> node.swarmName("shpo"));
    add(B, node -> node.swarmName("shop").discovery("epmd", Map.of("hosts", C)));
    add(C, node -> node.swarmName("shop"));
    assertFails(SwarmException.class, "cannot start " + A, () -> swarm.start(A, B, C));
    assertTrue(swarm.node(B).readiness().isReady() && swarm.node(C).readiness().isReady());
  }

  @Test
  void aRefusedNodeWithStoredDataResumesItsOwnSwarm() {
    VirtualNode b = start(B, node -> node.swarmName("two").dataDirectory(DATA));
    fill(b, 1);
    b.close();
    start(A, node -> node.swarmName("one"));
    swarm.start(B);
    assertEquals(1, map(b).size());
  }

  @Test
  void aNodeOfAnotherSwarmThatOnlyGossipNamesIsNotAwaited() {
    swarm.add(A, B);
    swarm.configure(A, node -> node.swarmName("one"));
    swarm.configure(B, node -> node.swarmName("two"));
    swarm.start(A);
    swarm.start(B);
    assertTrue(swarm.node(B).readiness().isReady());
  }

  @Test
  void aRefusalEndsWithTheNodeThatRefuses() {
    start(A, node -> node.swarmName("one"));
    swarm.world().eventQueue().after(ofSeconds(15).toNanos(), () -> swarm.world().kill(A));
    assertTrue(start(B, node -> node.swarmName("two")).readiness().isReady());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWithoutADiskIsReportedOnlyWhereDisksWereDemanded(boolean demanded) {
    Consumer<SwarmBuilder> voter = node -> node.quorum(Quorum.majorityOf(2));
    add(A, voter.andThen(node -> node.dataDirectory(DATA)));
    if (demanded) {
      swarm.configure(A, node -> node.durableAcks(true));
    }
    add(B, voter);
    swarm.start(A, B);
    swarm.advance(ofSeconds(60));
    assertEquals(
        demanded ? List.of("acks-not-durable") : List.of(),
        swarm.node(A).problems().stream().map(Problem::code).toList());
  }

  @ParameterizedTest
  @CsvSource({"default, true", "off, false", "leaf, false"})
  void aNodeWithADiskAnnouncesThatItConfirmsFromIt(String kind, boolean durable) {
    start(A, node -> {});
    add(B, node -> node.dataDirectory(DATA).leaf(kind.equals("leaf")));
    if (kind.equals("off")) {
      swarm.configure(B, node -> node.durableAcks(false));
    }
    swarm.start(B);
    swarm.advance(ofSeconds(10));
    assertEquals(
        durable, swarm.world().requireProcess(A).core().peers().supports(B, Feature.DURABLE_ACKS));
  }

  @ParameterizedTest
  @CsvSource({"1, 40000, 4800", "1200, 500, 64000"})
  void partsOfAValueAreProgressAndSoAreSmallValues(int entries, int size, int rate) {
    fill(start(A, node -> {}), entries, size);
    VirtualNode b = add(B, node -> {});
    swarm.link(A, B).rate(rate);
    swarm.start(B);
    assertEquals(entries, map(b).size());
  }

  @Test
  void messagesThatArriveDuringTheStartWaitForTheHandler() {
    VirtualNode a = add(A, node -> {});
    VirtualNode b = add(B, node -> {});
    swarm.world().eventQueue().after(ofSeconds(3).toNanos(), () -> swarm.world().start(B));
    swarm.start(A);
    a.comms().send(B, "early", Priority.HIGH);
    b.finishStart();
    a.comms().send(B, "late", Priority.HIGH);
    swarm.advance(ofSeconds(1));
    List<String> got = new ArrayList<>();
    b.comms().onMessage(message -> got.add(message.body().as(String.class)));
    swarm.advance(ofSeconds(1));
    assertEquals(List.of("early"), got);
  }

  @ParameterizedTest
  @CsvSource({"20, DELIVERED, 1", "70, DROPPED, 0"})
  void aCriticalMessageIsDeliveredOnlyByAHandler(
      int seconds, SendOutcome.Kind outcome, int handled) {
    VirtualNode a = start(A, node -> {});
    VirtualNode b = start(B, node -> {});
    var sent = a.comms().send(B, "go", Priority.CRITICAL).completion().toCompletableFuture();
    swarm.advance(ofSeconds(10));
    assertFalse(sent.isDone());
    swarm.advance(ofSeconds(seconds));
    b.comms().onMessage(message -> runs.incrementAndGet());
    assertEquals(outcome, sent.join().kind());
    assertEquals(handled, runs.get());
  }

  @Test
  void aFailedStartLetsTheOthersFinishTheirs() {
    VirtualNode a = start(A, node -> node.swarmName("one"));
    add(B, node -> node.tag("role", "worker"));
    add(C, node -> node.swarmName("two"));
    swarm.cut(B, C);
    assertFails(SwarmException.class, C, () -> swarm.start(C, B));
    swarm.advance(ofSeconds(5));
    assertEquals(1, a.monitor().withTag("role", "worker").size());
  }

  @Test
  void anObserverThatHasMetNobodyIsNoMajority() {
    VirtualNode a = start(A, node -> node.role(Role.OBSERVER));
    assertThrows(CompletionException.class, () -> writeToMajority(a));
  }

  @Test
  void theQuorumOfTheVirtualSwarmIsAChoice() throws InterruptedException {
    VirtualSwarm chosen = new VirtualSwarm(1, false, Quorum.ONE);
    chosen.add(A);
    chosen.start(A);
    lock(chosen.node(A));
  }

  @Test
  void dataThatDoNotFitEndTheStartWithThatReason() {
    fill(start(A, node -> {}), 300);
    add(B, node -> node.storeMemory(1 << 20));
    assertFails(SwarmException.class, "memory", () -> swarm.start(B));
  }

  @Test
  void withoutVotersEachKindOfNodeRefusesWhatReliesOnOneCommander() {
    List<VirtualNode> nodes =
        List.of(
            start(A, node -> {}),
            start(B, node -> node.role(Role.OBSERVER)),
            start(C, node -> node.leaf(true)));
    for (VirtualNode node : nodes) {
      assertFails(LockException.class, "Quorum.ONE", () -> lock(node));
      assertFails(LockException.class, "Quorum.ONE", () -> node.lock("l").asLock().lock());
      assertFails(CompletionException.class, "Quorum.ONE", () -> writeToMajority(node));
      assertFails(IllegalStateException.class, "Quorum.ONE", () -> addJob(node));
      assertFails(IllegalStateException.class, "Quorum.ONE", () -> addShard(node));
      assertEquals(Optional.empty(), map(node).get("safe"));
      assertEquals(List.of(), node.locks().toCompletableFuture().join());
      map(node).withAck(Ack.ONE).put("other", "yes").toCompletableFuture().join();
    }
  }

  @Test
  void tasksThatWereAddedBeforeItWasKnownDoNotRunAndAreProblems() {
    VirtualNode a = start(A, node -> node.role(Role.OBSERVER));
    addJob(a);
    addShard(a);
    a.topology().requestRole(Role.COMMANDER).toCompletableFuture().join();
    swarm.advance(ofSeconds(20));
    assertEquals(0, runs.get());
    assertEquals(
        List.of("jobs-need-quorum", "shards"),
        a.problems().stream()
            .filter(each -> each.text().contains("Quorum.ONE"))
            .map(Problem::code)
            .sorted()
            .toList());
  }

  @Test
  void aChosenQuorumOfOneAllowsAll() throws InterruptedException {
    VirtualNode a = start(A, node -> node.quorum(Quorum.ONE));
    lock(a);
    writeToMajority(a);
    addJob(a);
    addShard(a);
    swarm.advance(ofSeconds(10));
    assertEquals(2, runs.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leavesAndObserversUseTheVotersOfOthersThatStartLater(boolean leaf)
      throws InterruptedException {
    add(A, node -> node.quorum(Quorum.majorityOf(2)));
    add(B, node -> node.quorum(Quorum.majorityOf(2)));
    VirtualNode c = start(C, node -> node.leaf(leaf).role(Role.OBSERVER));
    swarm.advance(ofSeconds(30));
    addShard(c);
    swarm.start(A, B);
    swarm.advance(ofSeconds(60));
    lock(c);
    writeToMajority(c);
    assertEquals(1, runs.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedHandlerGetsItsMessageAgainUnlessThatIsTurnedOff(boolean off) {
    VirtualNode a = start(A, node -> node.dataDirectory(Path.of("data")));
    start(B, off ? node -> node.redeliverOnFailure(false) : node -> {})
        .comms()
        .onMessage(message -> {
          if (runs.incrementAndGet() < 3) {
            throw new IllegalStateException("the database is away");
          }
        });
    a.outbox().send(B, Value.of(1), ofSeconds(60)).toCompletableFuture().join();
    swarm.advance(ofSeconds(10));
    assertEquals(off ? 1 : 3, runs.get());
  }
}
