package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.Head;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import dev.starling.testkit.world.CoreInput;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How confirmed calls reach all kinds of nodes, and what ballots leave in the store. */
class BallotsTest extends ThreeVoters {
  private String leader() {
    return swarm.node("b").topology().commander().orElseThrow().node();
  }

  private void restartWith(Consumer<SwarmBuilder> settings) {
    swarm.nodes().forEach(swarm::kill);
    swarm.nodes().forEach(node -> swarm.configure(node, settings));
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(15));
  }

  @Test
  void aThirdVoterHasACallWhenItReturnsOnAFollower() {
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(10)));
    for (int i = 1; i <= 40; i++) {
      assertEquals(i, map("b").update("n", old -> old.orElse(0) + 1));
      swarm.advance(ofMillis(3)); // The jitter of the links.
      assertEquals(i, read("c"));
    }
  }

  @Test
  void aLeaderWhoseDiskIsFullGivesWayWithinHalfALease() {
    restartWith(it -> it.dataDirectory(Path.of("data")));
    String follower = leader().equals("b") ? "c" : "b";
    map(follower).update("n", old -> 0);
    worldOf(swarm).disks().fill(leader());
    long began = swarm.elapsed().toMillis();
    IntStream.range(0, 5).forEach(i -> map(follower).update("n", old -> old.orElseThrow() + 1));
    assertEquals(5, read(follower));
    assertTrue(swarm.elapsed().toMillis() - began < 2_500);
  }

  @Test
  void withoutVotersAWriteThatTheDiskRefusesHoldsUpNoLock() throws InterruptedException {
    VirtualSwarm one = new VirtualSwarm(1, true, Quorum.ONE);
    one.add("a");
    one.configure("a", it -> it.dataDirectory(Path.of("data")));
    one.start("a");
    SharedMap<String, Integer> map = one.node("a").map("m", String.class, Integer.class);
    map.putIfAbsent("n", 0);
    try (var lease = one.node("a").lock("l").acquire(ofSeconds(5))) {
      worldOf(one).disks().fill("a");
      assertThrows(RuntimeException.class, () -> map.guardedBy(lease).replace("n", 0, 1));
    }
    worldOf(one).disks().heal("a");
    one.advance(ofSeconds(30));
    try (var lease = one.node("a").lock("l").acquire(ofSeconds(5))) {
      assertEquals(Optional.of(0), map.guardedBy(lease).get("n"));
    }
    one.kill("a");
  }

  @Test
  void theSubscribersOfTheLeaderGetEachValueOfOneProposal() {
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(10)));
    List<String> changes = new ArrayList<>();
    var _ = map("a").subscribe(it -> changes.add(it.before() + ">" + it.after()));
    List<CompletionStage<?>> calls = new ArrayList<>();
    IntStream.range(0, 3).forEach(i -> calls.add(map("b").async().update("n", old -> i)));
    calls.add(map("b").async().take("n"));
    calls.forEach(this::await);
    assertEquals(List.of("null>0", "0>1", "1>2", "2>null"), changes);
  }

  @Test
  @Tag("slow")
  void allOfManyMembersAndALeafGetEachCall() {
    IntStream.range(0, 16).forEach(i -> swarm.add("spare" + i));
    swarm.add("leaf");
    swarm.configure("leaf", it -> it.leaf(true).syncInterval(ofSeconds(30)));
    swarm.start(swarm.nodes().stream().filter(it -> it.length() > 1).toArray(String[]::new));
    swarm.advance(ofSeconds(5));
    assertEquals(1, map("spare7").update("n", old -> old.orElse(0) + 1));
    long began = swarm.elapsed().toMillis();
    assertEquals(2, map("leaf").update("n", old -> old.orElse(0) + 1));
    assertTrue(swarm.elapsed().toMillis() - began < 200);
    swarm.advance(ofMillis(20));
    swarm.nodes().forEach(node -> assertEquals(2, read(node), node));
  }

  /** Each proposal would otherwise leave the removal of an id of its own in the leaf's delta. */
  @Test
  void aSlowLeafGetsFewIdsForManyCalls() {
    swarm.add("leaf");
    swarm.configure("leaf", it -> it.leaf(true).syncInterval(ofSeconds(30)));
    swarm.start("leaf");
    List<Integer> ids = new ArrayList<>();
    for (String base : List.of("a", "b", "c")) {
      worldOf(swarm)
          .requireProcess(base)
          .lose((to, message) ->
              to.equals("leaf")
                  && message instanceof OverlayMessage.Changes changes
                  && !ids.add(changes.delta().entries().size()));
    }
    IntStream.range(0, 60).forEach(i -> map("b").update("n", old -> i));
    swarm.advance(ofSeconds(35));
    assertEquals(59, read("leaf"));
    assertTrue(ids.stream().mapToInt(it -> it).sum() < 30, ids.toString());
  }

  @Test
  void theLargestAndDeepestValuesSurviveTheirLeader() {
    Value deep = Value.of(1);
    for (int depth = 1; depth < 32; depth++) {
      deep = Value.tuple(deep);
    }
    Map<String, Value> values = Map.of("deep", deep, "large", Value.of("x".repeat(65_400)));
    worldOf(swarm)
        .requireProcess("a")
        .lose((to, message) ->
            message instanceof OverlayMessage.Changes changes
                && changes.delta().spans().stream()
                    .anyMatch(it -> LeaderWriters.includes(it.replica())));
    values.forEach(
        swarm.node("a").map("v", String.class, Value.class).expireAfterWrite(ofMinutes(9))
            ::putIfAbsent);
    swarm.kill("a");
    assertEquals(Map.of(), swarm.node("c").map("v", String.class, Value.class).entries());
    swarm.advance(ofSeconds(15));
    assertEquals(values, swarm.node("c").map("v", String.class, Value.class).entries());
  }

  /** The store leaves out keys beyond that limit, also those of an applied delta. */
  @Test
  void keysOfOneHashCodeAreRefusedBeforeTheyAreConfirmed() {
    List<String> keys = new ArrayList<>(List.of(""));
    for (int i = 0; i < 7; i++) {
      keys = keys.stream().flatMap(key -> List.of(key + "Aa", key + "BB").stream()).toList();
    }
    swarm.nodes().forEach(node -> swarm.link(node).roundTrip(ofMillis(20)));
    List<CompletableFuture<Optional<Integer>>> claims =
        keys.stream()
            .map(key -> map("b").async().putIfAbsent(key, 1).toCompletableFuture())
            .toList();
    swarm.advance(ofSeconds(2));
    long confirmed = claims.stream().filter(it -> it.state() == Future.State.SUCCESS).count();
    assertTrue(claims.getLast().exceptionNow() instanceof OverlayException);
    assertEquals(confirmed, map("c").entries().size());
  }

  @Test
  void proposalsThatWaitTakeAtMostAPartOfTheReserve() {
    restartWith(it -> it.storeMemory(1 << 20));
    String leader = leader();
    SharedMap<Integer, String> texts = swarm.node(leader).map("t", Integer.class, String.class);
    texts.putIfAbsent(-1, "");
    var process = worldOf(swarm).requireProcess(leader);
    process.lose((to, message) -> message instanceof OverlayMessage.Changes);
    for (int i = 0; i < 60; i++) {
      var _ = texts.async().putIfAbsent(i, "x".repeat(10_000)).exceptionally(why -> null);
      swarm.advance(ofMillis(10));
    }
    long bytes = process.core().overlay().staged().heapBytes();
    assertTrue(bytes > 200_000 && bytes < 400_000, bytes + " bytes");
  }

  @Test
  void malformedHiddenEntriesAreIgnoredAndGo() {
    map("b").putIfAbsent("n", 1);
    Value.Dictionary tooHigh = new Head(LeaderWriters.of("c", 1L << 53), null, false).toStored();
    Value.Dictionary text = Value.map(Map.of("proposal", Value.of("text"), "head", Value.list()));
    Value.Dictionary laterFormat = Value.map(Map.of("proposal", Value.list(Value.of(2))));
    plant(AtomicEntries.slotKey(0), text);
    plant(AtomicEntries.slotKey(7), laterFormat);
    plant(AtomicEntries.receiptsKey("b"), text);
    for (Value.Dictionary head : List.of(text, tooHigh)) {
      plant(AtomicEntries.HEAD, head);
      swarm.advance(ofSeconds(2));
      int before = read("c");
      assertEquals(before + 1, map("b").update("n", old -> old.orElseThrow() + 1));
    }
    swarm.advance(ofSeconds(2));
    assertFalse(
        worldOf(swarm)
            .requireProcess("c")
            .core()
            .overlay()
            .stamped()
            .atomicEntries()
            .hasProposals());
  }

  private void plant(OverlayKey key, Value.Dictionary value) {
    worldOf(swarm)
        .requireProcess("c")
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, "c"),
            (core, now) ->
                core.overlay()
                    .stamped()
                    .write(now, new Item(key, 1, value, 0, null), false, WriteCallback.IGNORED));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutVotersALeaderGoesOnBesideAFailedDisk(boolean hangs) throws InterruptedException {
    VirtualSwarm two = new VirtualSwarm(1, true, Quorum.ONE);
    two.add("a", "b");
    for (String node : two.nodes()) {
      two.configure(node, it -> it.dataDirectory(Path.of("data")));
      two.start(node);
    }
    two.advance(ofSeconds(10));
    SharedMap<String, Integer> map = two.node("a").map("m", String.class, Integer.class);
    map.update("n", old -> 0);
    if (hangs) {
      worldOf(two).disks().stall("b", ofMinutes(10));
    } else {
      worldOf(two).disks().fill("b");
    }
    assertEquals(1, map.update("n", old -> old.orElseThrow() + 1));
    long began = two.elapsed().toMillis();
    assertEquals(2, map.update("n", old -> old.orElseThrow() + 1));
    two.node("a").lock("l").acquire(ofSeconds(1)).close();
    assertTrue(two.elapsed().toMillis() - began < 500);
    two.nodes().forEach(two::kill);
  }

  @Test
  @Tag("slow")
  void afterManyElectionsEachLeaderHasOneWriter() {
    restartWith(it -> it.replicaRetention(ofMinutes(1)).lease(ofSeconds(1)));
    int elections = Boolean.getBoolean("starling.long") ? 1_000 : 30;
    for (int i = 1; i <= elections; i++) {
      long term = swarm.node("b").topology().commander().orElseThrow().token().term();
      await(swarm.node("b").topology().promote(leader().equals("a") ? "c" : "a", Role.COMMANDER));
      assertTrue(
          swarm.advanceUntil(
              () ->
                  swarm
                      .node("b")
                      .topology()
                      .commander()
                      .filter(it -> it.token().term() > term)
                      .isPresent(),
              ofSeconds(10)));
      assertEquals(i, map("b").update("n", old -> old.orElse(0) + 1));
    }
    swarm.advance(ofMinutes(5));
    for (String node : swarm.nodes()) {
      VersionVector vector = swarm.node(node).overlay().snapshot().store().vector();
      List<String> writers =
          vector.toMap().keySet().stream()
              .filter(it -> LeaderWriters.includes(it) && vector.get(it) != VersionVector.ALL)
              .map(LeaderWriters::homeOf)
              .toList();
      assertEquals(List.of("a", "c"), writers.stream().sorted().toList(), node);
    }
  }
}
