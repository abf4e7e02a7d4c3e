package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Quorum;
import dev.starling.crdt.Replica;
import dev.starling.swarm.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What programs see of the shared data of leaves, and who waits for whom. */
@Tag("full")
class LeafDataTest {
  private static final Duration SYNC = ofSeconds(30);
  private static final Duration AT_ONCE = ofSeconds(2);
  private static final Duration TURN = SYNC.plus(AT_ONCE);

  private static Star star(int leaves, String... bases) {
    Quorum quorum = bases.length == 3 ? Quorum.majorityOf(3) : Quorum.ONE;
    return new Star(quorum, bases).withLeaves(leaves, SYNC).start();
  }

  private static boolean isConfirmed(Star star, String node, Ack ack) {
    var write = star.map(node).withAck(ack).put(ack.name(), node).toCompletableFuture();
    return star.swarm.advanceUntil(write::isDone, AT_ONCE) && !write.isCompletedExceptionally();
  }

  @Test
  void leafGetsTheNewestValueOnceInEachIntervalAndSendsItsOwnAtOnce() {
    Star star = star(2, "a");
    int changes = 0;
    for (int second = 0; second < 120; second++) {
      Optional<String> before = star.map("t1").get("k");
      String value = String.valueOf(second);
      var unused = star.map("t0").put("k", value);
      star.swarm.advance(ofSeconds(1));

      assertEquals(Optional.of(value), star.map("a").get("k"));
      if (!star.map("t1").get("k").equals(before)) {
        changes++;
        assertTrue(Integer.parseInt(star.map("t1").get("k").orElseThrow()) >= second - 1);
      }
    }
    assertEquals(4, changes);
  }

  @Test
  void leavesHaveTheirTurnsAtDifferentTimes() {
    Star star = star(8, "a");
    star.put("a", "k");
    long reached = 0;
    for (int second = 0; second <= 30; second++) {
      star.swarm.advance(ofSeconds(1));
      long before = reached;
      reached = star.leaves.stream().filter(leaf -> star.has(leaf, "k")).count();
      assertTrue(reached - before <= 1, "second " + second);
    }
    assertEquals(8, reached);
  }

  @ParameterizedTest
  @EnumSource(Ack.class)
  void awaitedWritesIgnoreTheInterval(Ack ack) {
    for (Star star : List.of(star(2, "a"), star(2, "a", "b"), star(2, "a", "b", "c"))) {
      for (String node : List.of("t0", "a", "t1", "t0", "a")) {
        assertTrue(isConfirmed(star, node, ack), node + " among " + star.swarm.nodes());
      }
    }
  }

  @Test
  void baseDoesNotWaitForLeaves() throws InterruptedException {
    Star star = star(3, "a");
    star.leaves.forEach(star.swarm::stop);

    assertTrue(isConfirmed(star, "a", Ack.ALL));
    star.swarm.node("a").lock("n").acquire(ofMillis(100)).close();
  }

  @Test
  void leavesGiveNoMajorityToABaseThatIsCutOff() {
    Star star = star(3, "a", "b");
    star.swarm.stop("b");

    assertFalse(isConfirmed(star, "a", Ack.MAJORITY));
  }

  @Test
  void leafWithoutABaseIsNoMajority() {
    Star star = new Star(Quorum.ONE, "a").withLeaves(1, SYNC);
    star.swarm.kill("a");

    assertFalse(isConfirmed(star.start(), "t0", Ack.MAJORITY));
  }

  @Test
  void lockCarriesItsDataBetweenLeavesAtOnce() throws InterruptedException {
    Star onlyCommander = star(2, "a", "b", "c");
    for (String base : List.of("a", "b", "c")) {
      if (!onlyCommander.swarm.node("a").topology().commander().orElseThrow().node().equals(base)) {
        onlyCommander.swarm.cut("t0", base);
      }
    }
    onlyCommander.swarm.advance(ofMinutes(2));
    for (Star star : List.of(star(2, "a"), star(2, "a", "b", "c"), onlyCommander)) {
      for (int i = 0; i < 9; i++) {
        String node = List.of("t0", "t1", "a").get(i % 3);
        try (Lease lease = star.swarm.node(node).lock("n").acquire(ofSeconds(4))) {
          assertEquals(String.valueOf(i), star.map(node).get("n").orElse("0"), lease.toString());
          var unused = star.map(node).put("n", String.valueOf(i + 1));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void dataFlowOnAfterTheLossOfEitherBase(String lost) {
    Star star = star(2, "a", "b");
    star.swarm.stop(lost);
    star.put("t0", "k");

    star.awaitOn("t1", "k", TURN.plusSeconds(7));
  }

  @Test
  void leafChangesItsSupplierIfOnlyItsOwnLinkFails() {
    Star star = star(1, "a", "b");
    star.swarm.cut("t0", "a");
    star.put("t0", "up");
    star.put("a", "down");

    star.awaitOn("a", "up", ofSeconds(45));
    star.awaitOn("t0", "down", TURN);
  }

  @Test
  void basesThatLoseEachOtherBothServeTheLeafAndConvergeThroughIt() {
    Star star = star(1, "a", "b");
    star.swarm.cut("a", "b");
    star.swarm.advance(ofSeconds(10));
    List.of("a", "b", "t0").forEach(node -> star.put(node, node));

    List.of("a", "b").forEach(base -> star.awaitOn(base, "t0", AT_ONCE));
    List.of("a", "b").forEach(base -> star.awaitOn("t0", base, TURN));
    star.awaitOn("a", "b", ofMinutes(7));
    star.awaitOn("b", "a", ofMinutes(7));
  }

  @Test
  void leafThatLeavesHandsOverAtOnce() {
    Star star = star(1, "a", "b");
    var unused = star.swarm.node("t0").counter("c").add(3);
    Duration before = star.swarm.elapsed();

    assertTrue(star.swarm.node("t0").leave().isComplete());

    assertTrue(star.swarm.elapsed().minus(before).compareTo(AT_ONCE) < 0);
    star.swarm.advance(AT_ONCE);
    assertEquals(3, star.swarm.node("b").counter("c").value());
  }

  @Test
  void removalOfACounterCoversAMemberThatTheLeafHasNeverSeen() {
    Star star = star(1, "a");
    var unused = star.swarm.node("t0").counter("c").add(100);
    star.swarm.advance(AT_ONCE);
    star.swarm.cut("t0", "a");
    star.swarm.advance(ofMinutes(2));
    star.withLeaves(1, SYNC).swarm.start("t1");
    star.swarm.advance(ofSeconds(10));
    var unusedRemoval = star.swarm.node("t1").counter("c").remove();
    unused = star.swarm.node("t0").counter("c").add(1);
    star.swarm.healAll();
    star.swarm.advance(ofMinutes(2));
    assertEquals(1, star.swarm.node("a").counter("c").value());
  }

  @Test
  void entryThatIsRenewedInTimeStaysVisibleBetweenTurns() {
    Star star = star(1, "a");
    for (int second = 0; second < 100; second++) {
      var unused = star.map("a").put("k", "v", ofSeconds(5));
      star.swarm.advance(ofSeconds(1));
      assertTrue(second < TURN.toSeconds() || star.has("t0", "k"), "second " + second);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"t0", "t2", "t4"})
  void baseFindsTheOnlyLeafThatCanConfirm(String awake) {
    Star star = star(5, "a");
    star.leaves.stream().filter(leaf -> !leaf.equals(awake)).forEach(star.swarm::stop);
    assertTrue(isConfirmed(star, "a", Ack.ONE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void standbyLinkRepeatsNothingForALockOrAStop(boolean stops) throws InterruptedException {
    Star star = star(1, "a", "b");
    new Random(1).longs(1_000).forEach(key -> star.put("a", Long.toHexString(key)));
    star.swarm.advance(TURN);
    var standby = star.swarm.link("t0", "b");
    long before = standby.bytes();
    if (stops) {
      assertTrue(star.swarm.node("t0").leave().isComplete());
    } else {
      star.swarm.node("t0").lock("n").acquire(AT_ONCE).close();
    }
    star.swarm.advance(AT_ONCE);
    long bytes = standby.bytes() - before;
    assertTrue(bytes < 8_000, bytes + " bytes, enough for the keys");
  }

  @Test
  void leafRetiresNothingThatTheBaseHoldsBackForAnAbsentMember() {
    Star star = star(2, "a");
    star.put("t1", "first");
    star.swarm.advance(AT_ONCE);
    star.swarm.kill("t0");
    star.swarm.kill("t1");
    star.swarm.advance(ofMinutes(2));
    star.swarm.configure(
        "t1",
        builder ->
            builder
                .leaf(true)
                .discovery("epmd", Map.of("hosts", "a"))
                .replicaRetention(ofMinutes(1)));
    star.swarm.start("t1");
    star.swarm.advance(ofSeconds(10));
    star.put("t1", "second");
    star.swarm.advance(ofMinutes(10));
    var vector = star.swarm.node("a").overlay().snapshot().store().vector();
    assertEquals(List.of(1L, 1L), List.copyOf(vector.toMap().values()));
  }

  @Test
  void baseLeavesNoWillToALeaf() {
    Star star = star(1, "a");
    var unused = star.swarm.node("a").counter("c").add(3);
    star.swarm.leave("a");
    star.swarm.advance(ofMinutes(1));

    assertEquals(3, star.swarm.node("t0").counter("c").value());
    assertEquals(List.of("a"), writers(star, "t0"));
  }

  @Test
  void entryExpiresWithinATurnWithoutARemovalByEachLeaf() {
    Star star = star(4, "a");
    var unused = star.map("a").put("k", "v", ofSeconds(40));
    star.swarm.advance(ofSeconds(39));
    star.leaves.forEach(leaf -> assertTrue(star.has(leaf, "k")));

    star.swarm.advance(TURN);
    star.leaves.forEach(leaf -> assertFalse(star.has(leaf, "k")));
    star.swarm.advance(ofMinutes(1));
    assertEquals(List.of("a"), writers(star, "a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 36})
  @Tag("long")
  void writesOfLeavesTravelAlongTheTreesOfALargeSwarm(int size) {
    String[] nodes = IntStream.range(0, size).mapToObj(i -> "n" + i).toArray(String[]::new);
    Star star =
        new Star(Quorum.ONE, nodes)
            .withLeaves(1, SYNC, List.of("n7", "n12"))
            .withLeaves(1, SYNC, List.of("n3"))
            .start();
    star.put("t0", "first");
    star.swarm.advance(ofSeconds(10));

    star.put("t0", "up");
    star.put("n15", "down");
    star.swarm.advance(AT_ONCE);
    List.of(nodes).forEach(node -> assertTrue(star.has(node, "up"), node));
    star.swarm.advance(SYNC);
    assertTrue(star.has("t1", "up") && star.has("t0", "down"));
  }

  private static List<String> writers(Star star, String node) {
    return star.swarm.node(node).overlay().snapshot().store().vector().toMap().keySet().stream()
        .map(Replica::node)
        .toList();
  }
}
