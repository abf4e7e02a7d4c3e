package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.core.message.LockMessage;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries end with their lease, and not before. {@code AtomicFaultsTest} adds random faults. */
class OwnedEntriesTest extends ThreeVoters {
  private Lease session(String node) {
    return await(swarm.node(node).lock("of-" + node).withoutSharedData().acquireAsync(WAIT));
  }

  private void assertGoneWithin(Duration time, String node) {
    assertTrue(swarm.advanceUntil(() -> map(node).size() == 0, time), map(node).size() + " stay");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void theyGoRightAfterTheClose(String owner) {
    Lease session = session(owner);
    map(owner).ownedBy(session).putIfAbsent("n", 1);
    swarm.advance(ofMinutes(2));
    assertEquals(1, read("c"));
    session.close();
    assertGoneWithin(ofMillis(200), "c");
  }

  @Test
  void afterACrashTheyGoWithTheLeaseAlsoIfItsLockStaysTaken() {
    Lease session = await(lock("b").atLeast(ofMinutes(30)).acquireAsync(WAIT));
    map("b").ownedBy(session).putIfAbsent("n", 1);
    Duration left = session.remaining();
    swarm.kill("b");
    swarm.advance(left);
    assertEquals(1, read("c"));
    assertGoneWithin(ofSeconds(3), "c");
  }

  @Test
  void aNewLeaderRemovesThemWithoutAnyCall() {
    map("a").ownedBy(session("a")).putIfAbsent("n", 1);
    swarm.kill("a");
    assertGoneWithin(ofSeconds(30), "c");
  }

  @Test
  void theyOutlastARollingRestartOfTheOtherNodes() {
    Lease session = session("b");
    await(map("b").ownedBy(session).put("n", 1));
    List<Integer> seen = new ArrayList<>();
    var _ = map("b").watch(change -> seen.add(change.after()));
    for (String node : List.of("a", "c", "a")) {
      swarm.leave(node);
      swarm.advance(ofSeconds(5));
      swarm.start(node);
      swarm.advance(ofSeconds(20));
    }
    assertTrue(session.isCurrent());
    assertEquals(List.of(1), seen);
    session.close();
    assertGoneWithin(ofSeconds(1), "a");
  }

  @Test
  void theyGoAfterAFullStop() {
    swarm.nodes().forEach(swarm::kill);
    swarm.nodes().forEach(node -> swarm.configure(node, it -> it.dataDirectory(Path.of("data"))));
    swarm.start("a", "b", "c");
    map("b").ownedBy(session("b")).putIfAbsent("n", 1);
    swarm.advance(ofSeconds(5));
    swarm.nodes().forEach(swarm::cutPower);
    swarm.start("a", "b", "c");
    assertEquals(1, read("c"));
    assertGoneWithin(ofSeconds(40), "c");
  }

  @Test
  void anAtomicWriteKeepsTheOwnerUnlessItsViewHasOne() {
    Lease first = session("b");
    Lease second = session("c");
    List.of("kept", "moved", "exchanged", "transacted")
        .forEach(key -> map("b").ownedBy(first).putIfAbsent(key, 0));
    map("c").update("kept", old -> 1);
    map("c").ownedBy(second).update("moved", old -> 2);
    map("c").asMap().put("exchanged", 3);
    swarm
        .node("c")
        .transact(tx -> {
          tx.put(map("c"), "transacted", 4);
          tx.put(map("c").ownedBy(second), "new", 5);
          tx.put(map("c"), "lasting", 6);
          return 0;
        });
    first.close();
    swarm.advance(ofSeconds(1));
    assertEquals(Map.of("moved", 2, "new", 5, "lasting", 6), map("a").entries());
    second.close();
    swarm.advance(ofSeconds(1));
    assertEquals(Map.of("lasting", 6), map("a").entries());
  }

  @Test
  void anUpdateThatOutlastsTheLeaseDoesNotBringTheEntryBack() {
    Lease session = session("b");
    map("b").ownedBy(session).putIfAbsent("n", 1);
    List<Optional<Integer>> seen = new ArrayList<>();
    var _ = map("a").subscribe(change -> seen.add(Optional.ofNullable(change.after())));
    map("c")
        .update(
            "n",
            old -> {
              session.close();
              swarm.advance(ofSeconds(1));
              return 2;
            });
    swarm.advance(ofSeconds(1));
    assertEquals(List.of(Optional.empty()), seen);
  }

  @Test
  void aPlainPutIsRefusedAndAPlainRemovalIsNot() {
    map("b").ownedBy(session("b")).putIfAbsent("n", 1);
    Throwable why =
        assertThrows(CompletionException.class, () -> await(map("b").put("n", 2))).getCause();
    assertTrue(assertInstanceOf(OverlayException.class, why).getMessage().contains("\"of-b\""));
    assertEquals(1, read("b"));

    var _ = map("b").remove("n");
    await(map("b").put("n", 3));
    assertEquals(Optional.of(3), map("b").getLatest("n"));
  }

  @Test
  void theWritesOfTheViewKeepTheirOrder() {
    SharedMap<String, Integer> mine = map("b").ownedBy(session("b"));
    List<CompletionStage<?>> writes = new ArrayList<>();
    IntStream.range(0, 20).forEach(i -> writes.add(mine.put("n", i)));
    writes.add(mine.put("gone", 1));
    CompletionStage<Boolean> removed = mine.remove("gone");
    writes.add(mine.put("brief", 1, ofSeconds(1)));
    writes.forEach(this::await);
    assertTrue(await(removed));
    swarm.advance(ofSeconds(4));
    assertEquals(Map.of("n", 19), map("c").entries());

    mine.asMap().clear();
    assertEquals(Optional.empty(), map("c").getLatest("n"));
  }

  @Test
  void eachWriteOfAnEndedLeaseIsRefused() {
    Lease session = session("b");
    SharedMap<String, Integer> mine = map("b").ownedBy(session);
    map("c").putIfAbsent("n", 1);
    session.close();
    assertThrows(OverlayException.class, () -> mine.putIfAbsent("late", 1));
    assertThrows(OverlayException.class, () -> mine.asMap().put("late", 1));
    assertThrows(CompletionException.class, () -> await(mine.remove("n")));
    assertThrows(
        OverlayException.class, () -> swarm.node("b").transact(tx -> tx.remove(mine, "n")));
    assertEquals(Optional.of(1), mine.getLatest("n"));
    assertEquals(Map.of("n", 1), map("b").entries());
  }

  @Test
  void theLeaderRefusesALeaseWhoseHolderDoesNotKnowOfItsEnd() {
    Lease session = session("b");
    map("c").putIfAbsent("n", 1);
    worldOf(swarm)
        .requireProcess("a")
        .lose((to, message) -> to.equals("b") && message instanceof LockMessage);
    assertTrue(await(swarm.node("c").lock("of-b").forceRelease(session.token())));
    assertTrue(session.isCurrent());
    assertThrows(OverlayException.class, () -> map("b").ownedBy(session).putIfAbsent("late", 1));
    assertThrows(OverlayException.class, () -> map("b").ownedBy(session).take("n"));
  }

  @Test
  void aForcedReleaseThatNoMajorityHasRemovesNothing() {
    Lease session = session("b");
    map("b").ownedBy(session).putIfAbsent("n", 1);
    worldOf(swarm).requireProcess("a").lose((to, message) -> message instanceof LockMessage.Store);
    var _ = swarm.node("a").lock("of-b").forceRelease(session.token());
    swarm.advance(ofMillis(500));
    swarm.kill("a");
    swarm.advance(ofSeconds(40));
    assertTrue(session.isCurrent());
    assertEquals(Optional.of(1), map("c").getLatest("n"));

    assertTrue(await(swarm.node("c").lock("of-b").forceRelease(session.token())));
    assertGoneWithin(ofMillis(300), "c");
  }

  @Test
  void aLeaseOfAnotherNodeIsRefused() {
    Lease session = session("b");
    assertThrows(IllegalArgumentException.class, () -> map("c").ownedBy(session));
  }

  @Test
  void aRestoreOnANodeThatLagsRemovesNoLiveOne() {
    map("c").putIfAbsent("first", 0);
    isolate("c");
    map("b").ownedBy(session("b")).putIfAbsent("n", 1);
    await(swarm.node("c").overlay().raw().merge(swarm.node("b").overlay().snapshot()));
    heal();
    swarm.nodes().forEach(node -> assertEquals(1, read(node), node));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoreIntoAnotherSwarmNeverShowsThem(boolean hasMadeCalls) {
    map("b").ownedBy(session("b")).putIfAbsent("n", 1);
    map("b").putIfAbsent("lasting", 2);
    var backup = swarm.node("b").overlay().snapshot();

    VirtualSwarm fresh = new VirtualSwarm(2, true, Quorum.ONE);
    fresh.add("x");
    fresh.advance(ofMinutes(5));
    fresh.start("x");
    SharedMap<String, Integer> restored = fresh.node("x").map("m", String.class, Integer.class);
    if (hasMadeCalls) {
      restored.getLatest("n");
    }
    List<String> shown = new ArrayList<>();
    var _ = restored.subscribe(change -> shown.add(change.key()));
    fresh.node("x").overlay().raw().merge(backup).toCompletableFuture().join();
    fresh.advance(ofSeconds(1));
    assertEquals(List.of("lasting"), shown);
    fresh.kill("x");
  }

  @Test
  @Tag("slow")
  void aLargeSessionGoesInSlicesBesideOtherCalls() {
    int entries = Boolean.getBoolean("starling.long") ? 100_032 : 19_200;
    Lease session = session("b");
    SharedMap<String, Integer> mine = map("b").ownedBy(session);
    for (int first = 0; first < entries; first += 64) {
      int from = first;
      swarm
          .node("b")
          .transact(tx -> {
            IntStream.range(from, from + 64).forEach(i -> tx.put(mine, "k" + i, i));
            return 0;
          });
    }
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(20)));
    session.close();
    assertTrue(swarm.advanceUntil(() -> map("c").size() < entries, ofSeconds(1)));

    long began = swarm.elapsed().toMillis();
    assertEquals(Optional.empty(), map("c").getLatest("k9999"));
    assertTrue(swarm.elapsed().toMillis() - began < 400);
    assertTrue(map("c").size() > 0, "the call has waited for the removals");
    assertGoneWithin(ofSeconds(entries / 10_000 + 1), "c");
  }
}
