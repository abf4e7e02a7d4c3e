package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plain writes of the key "k", which an atomic call has set to 1,000. Node a leads. */
@Tag("slow")
class OrderedWritesTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private boolean adds;

  @BeforeEach
  void elect() {
    swarm.add("a", "b", "c");
    swarm.link("a", "b").roundTrip(ofMillis(2));
    swarm.link("a", "c").roundTrip(ofMillis(2));
    swarm.link("b", "c").roundTrip(ofMillis(2));
    for (String node : swarm.nodes()) {
      swarm.configure(node, it -> it.dataDirectory(Path.of("data")));
    }
    for (String node : swarm.nodes()) {
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
    map("c").putIfAbsent("k", 1_000);
    swarm.advance(ofMillis(100));
  }

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private void addSteadily(String node) {
    adds = true;
    add(node);
    swarm.advance(ofMillis(200));
  }

  private void add(String node) {
    if (adds) {
      var _ =
          map(node).async().update("k", old -> old.orElse(0) + 1).whenComplete((_, _) -> add(node));
    }
  }

  private <T> T await(CompletionStage<T> stage, Duration atMost) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    assertTrue(swarm.advanceUntil(future::isDone, atMost), "still open after " + atMost);
    return future.join();
  }

  private <T> T await(CompletionStage<T> stage) {
    return await(stage, ofSeconds(1));
  }

  private void assertEverywhere(Optional<Integer> expected) {
    swarm.advance(ofSeconds(20));
    swarm.nodes().forEach(node -> assertEquals(expected, map(node).get("k"), node));
  }

  @ParameterizedTest
  @CsvSource({"a, LOCAL", "b, LOCAL", "c, LOCAL", "b, ONE", "b, MAJORITY", "b, ALL"})
  void aResetCountsBesideSteadyUpdates(String node, Ack ack) {
    addSteadily("c");
    SharedMap<String, Integer> view = map(node).withAck(ack);

    for (int round = 0; round < 10; round++) {
      map("c").update("k", _ -> 1_000);
      swarm.advance(ofMillis(20).plusNanos(round * 700_000L));
      CompletionStage<?> reset = round % 2 == 0 ? view.remove("k") : view.put("k", 0);
      await(reset);

      swarm.advance(ofMillis(50));
      assertTrue(map("c").getLatest("k").orElseThrow() < 1_000, "round " + round);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500, 1_500, 2_500, 3_500, 5_000, 7_000})
  void aResetOutlastsTheLeader(int micros) {
    addSteadily("c");
    CompletionStage<Boolean> removed = map("b").remove("k");
    swarm.advance(ofNanos(micros * 1_000L));

    swarm.kill("a");

    assertTrue(await(removed, ofSeconds(8)));
    swarm.advance(ofMillis(50));
    assertTrue(map("c").getLatest("k").orElse(0) < 1_000);
  }

  @Test
  void writesOfOneKeyAreSeenAtOnceAndCountInTheirOrder() {
    SharedMap<String, Integer> map = map("b");
    List<CompletionStage<Boolean>> removals = new ArrayList<>();

    map.put("k", 1);
    assertEquals(Optional.of(1), map.get("k"));
    removals.add(map.remove("k"));
    removals.add(map.remove("k"));
    assertEquals(Optional.empty(), map.get("k"));
    map.put("k", 2);
    CompletionStage<Integer> tenfold = map.async().update("k", old -> old.orElseThrow() * 10);
    map.put("k", 3);

    assertEquals(Optional.of(3), map.getLatest("k"));
    assertEquals(20, await(tenfold));
    assertEquals(List.of(true, false), removals.stream().map(this::await).toList());
    assertEverywhere(Optional.of(3));
  }

  @Test
  void aWriteFollowsTheOpenCallThatCreatesItsKey() {
    var _ = map("b").async().putIfAbsent("new", 1);

    assertTrue(await(map("b").remove("new")));

    assertEquals(Optional.empty(), map("c").getLatest("new"));
  }

  @Test
  void aTransactionSeesTheOpenWritesOfItsNode() {
    SharedMap<String, Integer> map = map("b");
    map.put("k", 1);
    map.put("k", 2);

    int read = swarm.node("b").transact(tx -> tx.get(map, "k").orElseThrow());

    assertEquals(2, read);
  }

  @Test
  void aBurstOfOneKeySharesItsRoundTrips() {
    for (int i = 0; i < 5_000; i++) {
      map("b").put("k", i);
    }

    await(map("b").put("k", -1), ofMillis(50));

    assertEquals(Optional.of(-1), map("c").getLatest("k"));
  }

  @Test
  void writesBeyondTheRoomStayPlainAndArrive() {
    List<CompletionStage<?>> all = new ArrayList<>();
    for (int i = 0; i < 4_500; i++) {
      all.add(map("b").async().putIfAbsent("key" + i, 0));
    }
    await(all.getLast(), ofSeconds(10));
    all.clear();
    swarm.stop("a");

    for (int i = 0; i < 4_500; i++) {
      all.add(map("b").remove("key" + i));
    }

    await(all.getLast());
    assertFalse(all.getFirst().toCompletableFuture().isDone());
    swarm.resume("a");
    swarm.advance(ofSeconds(5));
    assertEquals(1, map("c").size());
  }

  @Test
  void aPutDoesNotTakeAnOwnerThatItsNodeHasYetToSee() {
    Lease lease = await(swarm.node("a").lock("owner").acquireAsync(ofSeconds(1)));
    swarm.link("a", "b").roundTrip(ofMillis(400));
    await(map("a").ownedBy(lease).put("k", 1));
    assertEquals(Optional.of(1_000), map("b").get("k"));

    CompletionException failure =
        assertThrows(CompletionException.class, () -> await(map("b").put("k", 2), ofSeconds(5)));

    assertEquals(
        OverlayException.Reason.NOT_ALLOWED,
        assertInstanceOf(OverlayException.class, failure.getCause()).reason());
    assertEquals(Optional.of(1), map("b").get("k"));
    await(lease.closeAsync());
    assertEverywhere(Optional.empty());
  }

  @Test
  void aRemovalAndAPutDropTheOwner() {
    Lease lease = await(swarm.node("c").lock("owner").acquireAsync(ofSeconds(1)));
    await(map("c").ownedBy(lease).put("k", 1));

    map("c").remove("k");
    await(map("c").put("k", 2));

    await(lease.closeAsync());
    assertEverywhere(Optional.of(2));
  }

  @Test
  void aPutKeepsItsTimeToLive() {
    await(map("b").put("k", 1, ofSeconds(3)));

    assertEquals(Optional.of(1), map("c").getLatest("k"));
    assertEverywhere(Optional.empty());
  }

  @Test
  void aValueThatIsTooLargeIsRefusedAtOnce() {
    swarm.stop("a");
    var texts = swarm.node("b").map("m", String.class, String.class);

    CompletionException failure =
        assertThrows(CompletionException.class, () -> await(texts.put("k", "x".repeat(1 << 21))));

    assertInstanceOf(OverlayException.class, failure.getCause());
    assertEquals(Optional.of(1_000), map("b").get("k"));
  }

  @Test
  void otherKeysClearAndWritesUnderALeaseDoNotWaitForTheLeader() {
    map("b").putIfAbsent("cleared", 1);
    Lease lease = await(swarm.node("b").lock("n").acquireAsync(ofSeconds(1)));
    swarm.stop("a");

    await(map("b").withAck(Ack.MAJORITY).put("other", 1), ofMillis(500));
    await(map("b").guardedBy(lease).put("k", 1), ofMillis(100));
    map("b").asMap().clear();

    assertTrue(swarm.advanceUntil(() -> map("c").size() == 0, ofMillis(500)));
  }

  @Test
  void aFunctionCanPutItsOwnKey() {
    SharedMap<String, Integer> map = map("b");
    List<CompletionStage<Void>> puts = new ArrayList<>();

    map.update(
        "k",
        _ -> {
          puts.add(map.put("k", 1));
          return 2;
        });

    await(puts.getFirst());
    assertEverywhere(Optional.of(2));
  }

  @Test
  void aWriteUnderALeaseFollowsAnOpenOneAndReachesTheNextHolder() {
    Lease lease = await(swarm.node("b").lock("n").acquireAsync(ofSeconds(1)));
    addSteadily("c");
    adds = false;

    map("b").put("k", 1);
    CompletionStage<Void> guarded = map("b").guardedBy(lease).put("k", 2);
    var _ = lease.closeAsync();

    await(swarm.node("c").lock("n").acquireAsync(ofSeconds(1)));
    assertEquals(Optional.of(2), map("c").get("k"));
    await(guarded);
    assertEverywhere(Optional.of(2));
  }

  @Test
  void withoutALeaderAWriteIsPlain() {
    swarm.kill("a");
    swarm.advance(ofMillis(20));

    await(map("b").withAck(Ack.MAJORITY).put("k", 1), ofMillis(100));

    assertEquals(Optional.of(1), map("c").get("k"));
  }

  /** The first write waits in the cut connection, and the leader makes it after the others. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatIsCutOffMakesItsOpenWritesItself(boolean removesLater) {
    swarm.cut("a", "b");
    swarm.cut("b", "c");

    map("b").put("k", 1);
    CompletionStage<Void> confirmed = map("b").withAck(Ack.MAJORITY, ofMillis(300)).put("k", 2);
    CompletionStage<Void> last = map("b").put("k", 3);

    CompletionException failure =
        assertThrows(CompletionException.class, () -> await(confirmed, ofMillis(320)));
    assertInstanceOf(OutcomeUnknownException.class, failure.getCause());
    await(last, ofSeconds(12));
    if (removesLater) {
      assertTrue(await(map("b").remove("k"), ofMillis(100)));
    }
    swarm.healAll();
    assertEverywhere(removesLater ? Optional.empty() : Optional.of(3));
  }

  @Test
  void besideOneCutLinkAWriteIsConfirmedWithinItsUsualTimeout() {
    swarm.cut("a", "b");

    await(map("b").withAck(Ack.MAJORITY).put("k", 1), ofSeconds(8));

    assertEquals(Optional.of(1), map("c").get("k"));
  }

  @Test
  void aResetOutlastsALeaderThatFallsSilent() {
    addSteadily("c");
    swarm.stop("a");

    assertTrue(await(map("b").remove("k"), ofSeconds(8)));

    swarm.advance(ofMillis(50));
    assertTrue(map("c").getLatest("k").orElse(0) < 1_000);
  }

  @Test
  void aNodeThatLeavesBesideASilentLeaderHandsItsWriteOver() {
    swarm.stop("a");
    map("b").put("k", 1);

    swarm.node("b").close();

    assertEquals(Optional.of(1), map("c").get("k"));
  }

  @Test
  void aFloodOfOneKeyWaitsOnlyAMomentForAFrozenLeader() {
    swarm.cut("a", "b");
    swarm.cut("a", "c");
    CompletionStage<Void> last = map("b").put("k", 0);
    for (int value = 1; value <= 5_000; value++) {
      last = map("b").put("k", value);
    }

    await(last, ofMillis(1_500));
    swarm.healAll();
    assertEverywhere(Optional.of(5_000));
  }

  @Test
  void aFunctionThatReleasesALockWaitsOnlyBrieflyForAWriteOfItsKey() {
    Lease lease = await(swarm.node("b").lock("n").acquireAsync(ofSeconds(1)));
    Duration began = swarm.elapsed();
    SharedMap<String, Integer> map = map("b");
    List<CompletionStage<Void>> puts = new ArrayList<>();
    boolean[] isFirst = {true};

    map.update(
        "k",
        _ -> {
          if (isFirst[0]) {
            isFirst[0] = false;
            CompletableFuture.runAsync(() -> puts.add(map.put("k", 1))).join();
            lease.close();
          }
          return 2;
        });

    await(puts.getFirst());
    assertTrue(swarm.elapsed().minus(began).compareTo(ofSeconds(6)) < 0);
  }
}
