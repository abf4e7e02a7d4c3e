package dev.starling.testkit.durable;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.A;
import static dev.starling.testkit.support.DurableFleet.B;
import static dev.starling.testkit.support.DurableFleet.BASES;
import static dev.starling.testkit.support.DurableFleet.C;
import static dev.starling.testkit.support.DurableFleet.LEAF;
import static dev.starling.testkit.support.DurableFleet.SPARE;
import static dev.starling.testkit.support.DurableFleet.VOTERS;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.swarm.Handover;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.DurableFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code durableAcks}, no change of the voters weakens a confirmation. */
@Tag("full")
class DurableVoterChangesTest {
  private static final String SECOND_SPARE = "base@e";
  private static final long LOOK_NANOS = 10_000_000;
  private static final long NARROW = 64_000;
  private static final long WIDE = 200_000;

  private final DurableFleet fleet = new DurableFleet(1, true);
  private final VirtualSwarm swarm = fleet.swarm;
  private final List<String> confirmed = new ArrayList<>();
  private final List<String> weakened = new ArrayList<>();
  private List<String> checkedVoters = List.of();

  /** Looks at the disks of each new set, also while a node leaves, which takes a single call. */
  @BeforeEach
  void watchVoters() {
    checkVoters();
    worldOf(swarm).eventQueue().after(LOOK_NANOS, this::watchVoters);
  }

  @AfterEach
  void noConfirmationWasWeakened() {
    fleet.end();
    assertEquals(List.of(), weakened);
  }

  /** Confirms a write behind an import. A narrow link needs a second for each scan. */
  private void confirmBehind(String writer, int scans) {
    fleet.importScans(writer, scans);
    String word = "<" + confirmed.size() + ">";
    CompletableFuture<Void> write = put(writer, word);
    await(write::isDone, ofSeconds(5));
    write.join();
    confirmed.add(word);
  }

  private CompletableFuture<Void> put(String writer, String word) {
    return fleet.map(writer).withAck(Ack.MAJORITY, ofMinutes(5)).put(word, 1).toCompletableFuture();
  }

  private void assertLacksLastWrite(String... nodes) {
    assertEquals(
        List.of(), fleet.synced.holders(List.of(nodes), confirmed.get(confirmed.size() - 1)));
  }

  private void await(BooleanSupplier condition, Duration atMost) {
    assertTrue(
        swarm.advanceUntil(condition, atMost),
        () -> "not within " + atMost + "; the voters are " + checkedVoters);
  }

  private void checkVoters() {
    List<String> voters = fleet.commandedVoters();
    if (!voters.equals(checkedVoters)) {
      checkedVoters = voters;
      for (String word : confirmed) {
        List<String> holders = fleet.synced.holders(voters, word);
        if (2 * holders.size() < voters.size()) {
          weakened.add(word + " is on the disks of " + holders + " of " + voters);
        }
      }
    }
  }

  private void awaitVoters(Duration atMost, String... voters) {
    await(() -> checkedVoters.equals(List.of(voters)), atMost);
  }

  private Handover leave(String node) {
    Handover handover = swarm.node(node).leave();
    checkVoters();
    return handover;
  }

  /** The store has 2.4 MB. The leaver offers it, and the full member asks for it now and then. */
  private void leaveBesideFullNodes() {
    VirtualLink link = swarm.link(C, B).rate(50_000_000);
    long bytes = link.bytes();
    leave(C);
    assertTrue(
        link.bytes() - bytes < 2 * 2_400_000, link.bytes() - bytes + " bytes for a full node");
  }

  private void setVoters(int number) {
    var unused = swarm.node(A).topology().setVoters(number);
  }

  private List<String> awaited() {
    return swarm.nodes().stream()
        .filter(node -> swarm.node(node).isAlive())
        .flatMap(node -> swarm.node(node).problems().stream())
        .filter(problem -> problem.code().equals("voters-wait-for-data"))
        .map(Problem::about)
        .toList();
  }

  /** Gives nodes less memory than an import of 300 scans takes. {@code A} commands afterwards. */
  private void limitMemory(String... nodes) {
    for (String node : nodes) {
      swarm.configure(node, it -> it.storeMemory(1 << 20));
    }
    swarm.nodes().forEach(swarm::kill);
    for (String node : VOTERS) {
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    fleet.start(SPARE);
    assertTrue(fleet.commands(A));
    awaitVoters(ofSeconds(1), A, B, C);
  }

  @ParameterizedTest
  @ValueSource(strings = {A, C})
  void aVoterLeavesWhenItsReplacementHasTheData(String leaver) {
    fleet.start(SPARE);
    fleet.separate(List.of(B, SPARE), NARROW);
    confirmBehind(A, 6);
    assertLacksLastWrite(B, SPARE);

    assertEquals(Handover.COMPLETE, leave(leaver));
    awaitVoters(
        ofSeconds(1), BASES.stream().filter(node -> !node.equals(leaver)).toArray(String[]::new));
  }

  @Test
  void aDeadVoterIsReplacedWhenTheSpareHasTheData() {
    fleet.start(SPARE);
    fleet.separate(List.of(B, SPARE), NARROW);
    confirmBehind(A, 20);
    swarm.kill(C);
    swarm.advance(ofSeconds(7));
    assertLacksLastWrite(B, SPARE);

    awaitVoters(ofMinutes(1), A, B, SPARE);
  }

  @Test
  void aRolloutInWhichNobodyLagsTakesOnlyRoundTrips() {
    fleet.start(SPARE);
    BASES.forEach(node -> fleet.disks.slowDown(node, ofMillis(5)));
    for (String node : List.of(A, B, C, SPARE, C, A)) {
      confirmBehind(node, 1);
      Duration before = swarm.elapsed();
      assertEquals(Handover.COMPLETE, leave(node));
      Duration taken = swarm.elapsed().minus(before);
      assertTrue(taken.compareTo(ofMillis(100)) < 0, node + " has needed " + taken);
      await(() -> checkedVoters.size() == 3 && !checkedVoters.contains(node), ofMillis(100));
      swarm.start(node);
      await(() -> swarm.node(node).readiness().isReady(), ofSeconds(8));
      assertEquals(List.of(), awaited());
    }
  }

  @Test
  void aRolloutWaitsForTheSiteThatLags() {
    fleet.start(SPARE);
    fleet.separate(List.of(B, SPARE), NARROW);
    confirmBehind(A, 10);
    assertLacksLastWrite(B, SPARE);
    for (String node : List.of(C, A, B, SPARE)) {
      assertEquals(Handover.COMPLETE, leave(node));
      swarm.start(node);
      await(() -> swarm.node(node).readiness().isReady(), ofSeconds(30));
    }
    awaitVoters(ofSeconds(1), A, B, C);
  }

  @Test
  void threeVotersShrinkToOneThatLags() {
    fleet.separate(List.of(B), NARROW);
    confirmBehind(A, 10);
    assertEquals(Handover.COMPLETE, leave(C));
    assertLacksLastWrite(B);

    assertEquals(Handover.COMPLETE, leave(A));
    awaitVoters(ofSeconds(1), B);
  }

  @Test
  void theSettingShrinksToACommanderThatLagsAndGrowsToNodesThatLag() {
    for (int round = 0; round < 2; round++) {
      fleet.separate(List.of(A), NARROW);
      confirmBehind(B, 6);
      assertLacksLastWrite(A);
      setVoters(1);
      awaitVoters(ofSeconds(30), A);

      confirmBehind(A, 6);
      assertLacksLastWrite(B, C);
      setVoters(3);
      awaitVoters(ofSeconds(30), A, B, C);
      swarm.advance(ofSeconds(10));
    }
  }

  @Test
  void oneVoterGrowsToThreeThatLag() {
    setVoters(1);
    awaitVoters(ofSeconds(1), A);
    fleet.separate(List.of(A), NARROW);
    confirmBehind(A, 6);
    assertLacksLastWrite(B, C);

    setVoters(3);
    awaitVoters(ofSeconds(30), A, B, C);
  }

  @ParameterizedTest
  @ValueSource(strings = {A, B})
  void aSoundSpareReplacesADeadVoterWhileAnotherIsFull(String full) {
    limitMemory(full);
    confirmBehind(C, 300);
    swarm.advance(ofSeconds(5));
    assertLacksLastWrite(full);

    swarm.kill(C);
    awaitVoters(ofSeconds(10), A, B, SPARE);
    assertLacksLastWrite(full);
    assertEquals(List.of(), awaited());
  }

  @Test
  void aSoundSpareReplacesAVoterWhoseDiskIsFull() {
    fleet.start(SPARE);
    fleet.disks.fill(B);
    confirmBehind(A, 2);
    assertLacksLastWrite(B);
    awaitVoters(ofSeconds(10), A, C, SPARE);
  }

  @Test
  void steadyWritesDelayNoChangeForGood() {
    fleet.start(SPARE);
    fleet.separate(List.of(B, SPARE), NARROW);
    confirmBehind(A, 3);
    swarm.kill(C);
    // Twice of what the narrow links carry, so that the far nodes never have all.
    for (int step = 0; step < 60 && !checkedVoters.equals(List.of(A, B, SPARE)); step++) {
      fleet.importScans(A, 1);
      swarm.advance(ofMillis(500));
    }
    assertEquals(List.of(A, B, SPARE), checkedVoters);
    int written = swarm.node(A).map("scans", String.class, byte[].class).size();
    assertTrue(swarm.node(SPARE).map("scans", String.class, byte[].class).size() < written - 2);
  }

  @Test
  void aWaitThatLastsIsAProblemUntilANodeCatchesUp() {
    fleet.start(SPARE);
    for (int round = 0; round < 2; round++) {
      fleet.separate(List.of(B, SPARE), NARROW);
      confirmBehind(A, 90);
      swarm.kill(C);
      await(() -> !awaited().isEmpty(), ofSeconds(20));
      swarm.advance(ofSeconds(55));
      assertEquals(List.of(B, SPARE), awaited());
      assertEquals(List.of(A, B), checkedVoters);

      fleet.separate(List.of(B, SPARE), WIDE);
      awaitVoters(ofSeconds(60), A, B, SPARE);
      assertEquals(List.of(), awaited());
      fleet.start(C);
      leave(SPARE);
      fleet.start(SPARE);
      awaitVoters(ofSeconds(1), A, B, C);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFurtherSpareEndsTheProblem(boolean leaves) {
    limitMemory(B, SPARE);
    confirmBehind(A, 300);
    if (leaves) {
      leaveBesideFullNodes();
    } else {
      swarm.kill(C);
    }
    await(() -> awaited().equals(List.of(B, SPARE)), ofSeconds(20));
    VirtualLink link = swarm.link(A, B);
    long bytes = link.bytes();
    swarm.advance(ofSeconds(20));
    assertTrue(link.bytes() - bytes < 2_400_000, "the wait has sent the import again");

    fleet.addBase(SECOND_SPARE);
    swarm.start(SECOND_SPARE);
    awaitVoters(ofSeconds(30), A, B, SECOND_SPARE);
    long version = swarm.node(A).topology().voters().version();
    swarm.advance(ofSeconds(30));
    assertEquals(version, swarm.node(A).topology().voters().version());
    assertEquals(List.of(), awaited());
    assertTrue(swarm.node(SECOND_SPARE).readiness().isReady());
  }

  @Test
  void aVoterWhoseLeaveTimeoutEndsKeepsItsSeatAndSaysSo() {
    fleet.start(SPARE);
    fleet.separate(List.of(B, SPARE), NARROW);
    confirmBehind(A, 50);

    String missed = leave(C).toString();
    assertTrue(
        missed.contains("its seat as a voter") && missed.contains("It keeps the seat"), missed);
    assertEquals(BASES, checkedVoters);
    assertEquals(List.of(B, SPARE), awaited());

    swarm.nodes().forEach(swarm::cutPower);
    swarm.start(B, SPARE);
    swarm.advance(ofSeconds(30));
    assertEquals(List.of(), checkedVoters);
    swarm.start(A);
    awaitVoters(ofMinutes(2), A, B, SPARE);
  }

  @Test
  void aChangeThatWaitsKeepsNoOtherNodeFromStartingOrLeaving() {
    limitMemory(B, SPARE);
    confirmBehind(A, 300);
    leaveBesideFullNodes();
    assertEquals(BASES, checkedVoters);

    fleet.startObserver("base@x");
    assertTrue(swarm.node("base@x").readiness().isReady());
    assertEquals(List.of(B, SPARE), awaited());
    Duration before = swarm.elapsed();
    assertEquals(Handover.COMPLETE, leave("base@x"));
    assertTrue(swarm.elapsed().minus(before).compareTo(ofSeconds(1)) < 0);

    swarm.start(C);
    await(() -> swarm.node(C).readiness().isReady(), ofSeconds(20));
    await(() -> checkedVoters.size() == 3 && checkedVoters.contains(C), ofSeconds(20));
  }

  @Test
  void aLeafThatFollowsALateBaseDoesNotCountTheEarlierVoters() {
    fleet.start(LEAF);
    swarm.cut(A, LEAF);
    fleet.separate(List.of(A), WIDE);
    setVoters(1);
    awaitVoters(ofSeconds(1), A);

    CompletableFuture<Void> write = put(LEAF, "<late>");
    CompletableFuture<List<String>> holders =
        write.thenApply(done -> fleet.synced.holders(List.of(A), "<late>"));
    swarm.advance(ofSeconds(2));
    assertFalse(fleet.synced.holders(List.of(B, C), "<late>").isEmpty());
    swarm.heal(A, LEAF);
    await(holders::isDone, ofSeconds(30));
    assertEquals(List.of(A), holders.join());
  }

  @Test
  void aSetWithAVoterThatLacksTheSettingWaitsForNothing() {
    swarm.configure(SPARE, it -> it.durableAcks(false));
    fleet.start(SPARE);
    fleet.separate(List.of(B, SPARE), NARROW);
    confirmBehind(A, 20);

    assertEquals(Handover.COMPLETE, leave(C));
    assertEquals(List.of(A, B, SPARE), checkedVoters);
    assertLacksLastWrite(B, SPARE);
    weakened.clear();
  }

  @Test
  void aVoterWithoutTheRightToWriteIsNotAwaited() {
    Rights rights = Rights.parse("base@a all\nbase@b lead\nbase@c all\nbase@d all");
    BASES.forEach(node -> swarm.configure(node, it -> it.rights(rights)));
    limitMemory();
    confirmBehind(A, 1);

    assertEquals(Handover.COMPLETE, leave(C));
    assertEquals(List.of(A, B, SPARE), checkedVoters);
  }
}
