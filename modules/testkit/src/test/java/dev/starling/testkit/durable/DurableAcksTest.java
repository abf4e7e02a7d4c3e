package dev.starling.testkit.durable;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.A;
import static dev.starling.testkit.support.DurableFleet.B;
import static dev.starling.testkit.support.DurableFleet.C;
import static dev.starling.testkit.support.DurableFleet.LEAF;
import static dev.starling.testkit.support.DurableFleet.RESTRICTED;
import static dev.starling.testkit.support.DurableFleet.SPARE;
import static dev.starling.testkit.support.DurableFleet.VOTERS;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Role;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.DurableFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code durableAcks} promises, judged by the bytes that the disks have synced. */
class DurableAcksTest {
  /** Far below the fifth of a lease for which a release may wait for a single voter. */
  private static final Duration QUICK = ofMillis(100);

  private final DurableFleet fleet = new DurableFleet(1, true);
  private final VirtualSwarm swarm = fleet.swarm;
  private int words;

  @AfterEach
  void endTasks() {
    fleet.end();
  }

  private String word() {
    return "<" + ++words + ">";
  }

  private <T> T await(CompletionStage<T> stage, Duration atMost) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    for (long left = atMost.toMillis(); left > 0 && !future.isDone(); left--) {
      swarm.advance(ofMillis(1));
    }
    assertTrue(future.isDone(), "no result within " + atMost);
    return future.join();
  }

  private List<String> holders(String word) {
    return fleet.synced.holders(VOTERS, word);
  }

  private CompletableFuture<Void> put(String node, Ack ack, String word) {
    return fleet.map(node).withAck(ack, ofMinutes(5)).put(word, 1).toCompletableFuture();
  }

  /** Fills disks, and writes until their nodes have noticed that. */
  private void fill(String writer, String... nodes) {
    List.of(nodes).forEach(fleet.disks::fill);
    var unused = swarm.node(writer).map("big", String.class, byte[].class).put("", new byte[2_000]);
    swarm.advance(ofSeconds(2));
  }

  /** Starts no spare, which would take the seat of a voter. */
  private void heal() {
    VOTERS.forEach(fleet.disks::heal);
    swarm.heal(A, C);
    swarm.heal(B, C);
  }

  private List<String> reported(String node) {
    return swarm.node(node).problems().stream()
        .filter(problem -> problem.code().equals("acks-not-durable"))
        .map(Problem::about)
        .toList();
  }

  private void restart(String node, boolean durableAcks) {
    swarm.kill(node);
    swarm.configure(node, it -> it.durableAcks(durableAcks));
    fleet.start(node);
  }

  @ParameterizedTest
  @ValueSource(strings = {A, SPARE, LEAF, RESTRICTED})
  @Tag("slow")
  void votersWithFullDisksConfirmNothingAndStillServe(String writer) {
    swarm.setRole(SPARE, Role.OBSERVER);
    fleet.start(writer);
    for (int round = 0; round < 2; round++) {
      fill(A, B, C);
      String word = word();
      CompletableFuture<Void> write = put(writer, Ack.MAJORITY, word);
      swarm.advance(ofSeconds(15));

      assertFalse(write.isDone());
      assertTrue(fleet.map(B).get(word).isPresent() && fleet.map(C).get(word).isPresent());
      fleet.disks.heal(B);
      await(write, ofSeconds(30));
      assertEquals(List.of(A, B), holders(word));
      fleet.disks.heal(C);
      swarm.advance(ofSeconds(30));
    }
  }

  @Test
  void observersThatSetNoQuorumCountOnlyOnTheVoters() {
    List<String> observers = List.of("base@x", "base@y", "base@z");
    observers.forEach(fleet::startObserver);
    fill(A, B, C);
    CompletableFuture<Void> write = put(observers.get(0), Ack.MAJORITY, word());
    swarm.advance(ofSeconds(3));

    assertFalse(write.isDone());
    heal();
    await(write, ofSeconds(30));
    assertEquals(List.of(), reported(A));
  }

  @Test
  void suchAnObserverDoesNotReleaseWithOneVoter() {
    String observer = "base@x";
    fleet.startObserver(observer);
    Lease lease = await(swarm.node(observer).lock("l").acquireAsync(ofSeconds(9)), ofSeconds(9));
    swarm.cut(observer, B);
    swarm.cut(observer, C);
    swarm.advance(ofSeconds(40));
    fill(A, C);
    fleet.disks.slowDown(B, ofSeconds(1));
    String word = word();
    var unused = fleet.map(observer).guardedBy(lease).put(word, 1);
    var unusedToo = lease.closeAsync();

    assertTrue(await(lease.handedOver(), ofSeconds(30)));
    assertEquals(List.of(A, B), holders(word));
  }

  @Test
  void oneAndAllWaitForDisks() {
    fleet.disks.slowDown(B, ofMillis(50));
    fleet.disks.slowDown(C, ofMillis(500));
    for (int round = 0; round < 5; round++) {
      String one = word();
      await(put(A, Ack.ONE, one), QUICK);
      assertTrue(holders(one).size() >= 2);
      String all = word();
      await(put(A, Ack.ALL, all), ofSeconds(3));
      assertEquals(VOTERS, holders(all));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneBadDiskHoldsUpNoMajority(boolean isFull) {
    fleet.start(LEAF);
    for (String bad : List.of(B, C)) {
      String good = bad.equals(B) ? C : B;
      if (isFull) {
        fill(A, bad);
      } else {
        fleet.disks.slowDown(bad, ofSeconds(4));
      }
      for (String node : List.of(A, good, LEAF, A, good, LEAF)) {
        await(put(node, Ack.MAJORITY, word()), QUICK);
        assertReadIsSecuredQuickly(node.equals(A) ? good : A, node);
      }
      assertReadIsSecuredQuickly(A, bad);
      fleet.disks.heal(bad);
      swarm.advance(ofSeconds(30));
    }
  }

  @Test
  void aRestrictedLeafAvoidsABaseWhoseDiskIsFull() {
    fleet.start(RESTRICTED);
    for (String bad : VOTERS) {
      fill(bad.equals(A) ? B : A, bad);
      String word = word();
      await(put(RESTRICTED, Ack.MAJORITY, word), QUICK);
      assertEquals(2, holders(word).size());
      fleet.disks.heal(bad);
      swarm.advance(ofSeconds(30));
    }
  }

  @Test
  void aLeafConfirmsARemovalThatFindsNothing() {
    swarm.configure(LEAF, it -> it.durableAcks(true));
    fleet.start(LEAF);
    List.of(B, C).forEach(swarm::kill);
    swarm.advance(ofSeconds(40));
    for (int round = 0; round < 2; round++) {
      String word = word();
      await(put(A, Ack.ONE, word), QUICK);
      await(fleet.map(LEAF).remove(word), QUICK);
      assertTrue(swarm.advanceUntil(() -> fleet.map(A).get(word).isEmpty(), ofSeconds(9)));

      assertFalse(await(fleet.map(A).withAck(Ack.ONE).remove(word), QUICK));
    }
  }

  /** A holder reads a write for which nobody has waited. */
  private void assertReadIsSecuredQuickly(String writer, String holder) {
    String word = word();
    Lease lease = await(swarm.node(holder).lock("l").acquireAsync(ofSeconds(9)), ofSeconds(9));
    await(put(writer, Ack.LOCAL, word), QUICK);
    assertTrue(swarm.advanceUntil(() -> fleet.map(holder).get(word).isPresent(), ofSeconds(9)));
    var unused = lease.closeAsync();
    assertTrue(await(lease.handedOver(), QUICK));
    assertTrue(holders(word).size() >= 2, holder + " has released with " + holders(word));
  }

  @Test
  void aHolderCountsItselfOnlyWithWhatItHasStored() {
    for (int round = 0; round < 2; round++) {
      Lease lease = await(swarm.node(B).lock("l").acquireAsync(ofSeconds(9)), ofSeconds(9));
      swarm.cut(A, C);
      swarm.cut(B, C);
      fleet.disks.slowDown(B, ofMillis(400));
      String word = word();
      await(put(A, Ack.LOCAL, word), QUICK);
      while (fleet.map(B).get(word).isEmpty()) {
        swarm.advance(ofMillis(1));
      }
      var unused = lease.closeAsync();
      assertTrue(await(lease.handedOver(), ofSeconds(9)));
      assertEquals(List.of(A, B), holders(word));
      heal();
      swarm.advance(ofSeconds(15));
    }
  }

  @Test
  void aRemovalThatFindsNothingWaitsForTheOneBeforeIt() {
    for (int round = 0; round < 2; round++) {
      String word = word();
      await(put(A, Ack.ALL, word), QUICK);
      await(fleet.map(A).remove(word), QUICK);
      assertTrue(swarm.advanceUntil(() -> fleet.map(B).get(word).isEmpty(), ofSeconds(2)));

      await(fleet.map(B).withAck(Ack.MAJORITY).remove(word), QUICK);
      assertTrue(holders(word).size() <= 1);
    }
  }

  @Test
  void soDoesOneOfARestrictedLeafForWhichItsBaseFindsNothing() {
    String observer = "base@x";
    swarm.cut(RESTRICTED, A);
    swarm.cut(RESTRICTED, C);
    fleet.start(RESTRICTED);
    fleet.startObserver(observer);
    for (int round = 0; round < 2; round++) {
      String word = word();
      await(put(RESTRICTED, Ack.ALL, word), ofSeconds(1));
      List.of(A, C).forEach(voter -> swarm.cut(observer, voter));
      await(fleet.map(observer).remove(word), QUICK);
      while (fleet.map(B).get(word).isPresent()) {
        swarm.advance(ofMillis(1));
      }

      assertTrue(await(fleet.map(RESTRICTED).withAck(Ack.MAJORITY).remove(word), QUICK));
      assertTrue(holders(word).size() <= 1);
      List.of(A, C).forEach(voter -> swarm.heal(observer, voter));
      swarm.advance(ofSeconds(10));
    }
  }

  @Test
  void aVoterThatCatchesUpConfirmsOnlyWhatItHasStored() {
    for (int round = 0; round < 2; round++) {
      swarm.cutPower(C);
      for (int i = 0; i < 2_000; i++) {
        var unused = fleet.map(A).put("often", i);
      }
      swarm.advance(ofSeconds(2));
      fill(A, B);
      String word = word();
      CompletableFuture<Void> write = put(A, Ack.MAJORITY, word);
      fleet.disks.slowDown(C, ofMillis(500));
      swarm.start(C);

      await(write, ofSeconds(30));
      assertEquals(List.of(A, C), holders(word));
      heal();
      swarm.advance(ofSeconds(30));
    }
  }

  @Test
  void aVoterWithAFullDiskCatchesUp() {
    SharedMap<Integer, byte[]> bulk = swarm.node(A).map("bulk", Integer.class, byte[].class);
    fill(A, C);
    for (int round = 1; round <= 2; round++) {
      swarm.cut(A, C);
      swarm.cut(B, C);
      swarm.advance(ofSeconds(40));
      for (int i = 0; i < 100; i++) {
        var unused = bulk.put(100 * round + i, new byte[4_000]);
      }
      swarm.advance(ofSeconds(2));
      swarm.heal(A, C);
      swarm.heal(B, C);
      assertTrue(
          swarm.advanceUntil(
              () ->
                  worldOf(swarm)
                      .health(C, A)
                      .filter(it -> it.status() == NodeStatus.HEALTHY)
                      .isPresent(),
              ofSeconds(30)));
      swarm.advance(ofSeconds(2));
      assertEquals(100 * round, swarm.node(C).map("bulk", Integer.class, byte[].class).size());
    }
  }

  @Test
  @Tag("slow")
  void writesCompleteWhoseAnswersWereTooManyToHold() {
    for (int round = 0; round < 2; round++) {
      fill(A, B, C);
      List<CompletableFuture<Void>> writes = new ArrayList<>();
      for (int i = 0; i < 400; i++) {
        writes.add(put(A, Ack.MAJORITY, word()));
        swarm.advance(ofMillis(5));
      }
      var unused = fleet.map(A).put("casual", round);
      swarm.advance(ofSeconds(2));
      assertTrue(writes.stream().noneMatch(CompletableFuture::isDone));

      heal();
      await(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)), ofSeconds(15));
      swarm.advance(ofSeconds(30));
    }
  }

  @Test
  void concurrentWritesShareSyncs() {
    long shared = syncsOf80Writes(8);
    long single = syncsOf80Writes(1);
    assertTrue(single <= 3 * 80, single + " syncs for 80 writes on three disks");
    assertTrue(2 * shared < single, shared + " syncs with 8 writers, " + single + " with one");
  }

  /** Each writer makes its next write when the last one is confirmed. */
  private long syncsOf80Writes(int writers) {
    LongSupplier syncs =
        () -> VOTERS.stream().mapToLong(node -> fleet.disks.journalFolder(node).syncs()).sum();
    long before = syncs.getAsLong();
    SharedMap<String, Integer> map = fleet.map(A).withAck(Ack.MAJORITY);
    for (int writer = 0; writer < writers; writer++) {
      String key = "k" + writer;
      CompletionStage<Void> last = map.put(key, 0);
      for (int i = 1; i < 80 / writers; i++) {
        last = last.thenCompose(done -> map.put(key, 1));
      }
    }
    swarm.advance(ofSeconds(2));
    return syncs.getAsLong() - before;
  }

  @Test
  void writesThatNobodyAwaitsCostNoFurtherSync() {
    assertEquals(syncsOfCasualWrites(new DurableFleet(1, false)), syncsOfCasualWrites(fleet));
  }

  private static long syncsOfCasualWrites(DurableFleet nodes) {
    long before = nodes.disks.journalFolder(B).syncs();
    for (int i = 0; i < 20; i++) {
      var unused = nodes.map(A).put("k", i);
      nodes.swarm.advance(ofMillis(600));
    }
    return nodes.disks.journalFolder(B).syncs() - before;
  }

  @Test
  void theWritesOfAShardAndOfAJobAreStoredBeforeTheNextOneBegins() {
    VOTERS.forEach(node -> fleet.disks.slowDown(node, ofMillis(100)));
    List<String> written = new CopyOnWriteArrayList<>();
    List<List<String>> found = new CopyOnWriteArrayList<>();
    Runnable begin = () -> written.forEach(word -> found.add(holders(word)));
    Subscription owner = swarm.node(A).singleton("s", term -> {});
    swarm.node(A).topology().whileCommander(term -> {});
    swarm.advance(ofSeconds(10));
    swarm.node(B).singleton("s", term -> begin.run());
    swarm.node(B).topology().whileCommander(term -> begin.run());
    swarm.advance(ofSeconds(10));
    fill(A, C);
    fleet.disks.slowDown(B, ofMillis(800));

    for (Runnable handOver :
        List.<Runnable>of(
            owner::close, () -> swarm.node(A).topology().requestRole(Role.OBSERVER))) {
      found.clear();
      written.add(word());
      await(put(A, Ack.LOCAL, written.get(written.size() - 1)), ofSeconds(1));
      handOver.run();
      assertTrue(swarm.advanceUntil(() -> !found.isEmpty(), ofSeconds(60)));
      found.forEach(holders -> assertEquals(List.of(A, B), holders));
    }
  }

  @Test
  void aVoterThatLacksTheSettingIsAProblem() {
    fleet.start(LEAF);
    for (int round = 0; round < 2; round++) {
      restart(C, false);
      assertEquals(List.of(C), reported(A));
      assertEquals(List.of(C), reported(B));
      assertEquals(List.of(), reported(C));
      await(put(C, Ack.ALL, word()), QUICK);
      await(put(A, Ack.ALL, word()), QUICK);

      restart(C, true);
      assertEquals(List.of(), reported(A));
    }
    restart(SPARE, false);
    assertEquals(List.of(), reported(A));
    swarm.leave(C);
    swarm.advance(ofSeconds(15));
    assertEquals(List.of(SPARE), reported(A));
  }

  @Test
  void withoutVotersEachOrdinaryMemberNeedsTheSetting() {
    VirtualSwarm pair = new VirtualSwarm(1);
    pair.add("a", "b");
    pair.configure("a", it -> it.dataDirectory(Path.of("data")).durableAcks(true));
    pair.start("a", "b");
    pair.advance(ofSeconds(15));

    assertEquals(List.of("b"), pair.node("a").problems().stream().map(Problem::about).toList());
  }

  @Test
  void itNeedsADiskThatIsSynced() {
    swarm.add("other");
    assertRefused("without a data directory", it -> {});
    assertRefused("set fsync always", it -> it.dataDirectory(Path.of("data")).fsync(Fsync.OS));
  }

  private void assertRefused(String why, Consumer<SwarmBuilder> settings) {
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () -> swarm.configure("other", settings.andThen(it -> it.durableAcks(true))))
            .getMessage();
    assertTrue(message.startsWith("durable-acks: ") && message.contains(why), message);
  }
}
