package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.overlay.Copies;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code take}, {@code replace}, {@code getLatest} and the views on atomic calls answer. */
class AtomicCallsTest extends ThreeVoters {
  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  @Test
  void ofTheCallersThatTakeAKeyAtOnceOneGetsItsValue() {
    for (int token = 0; token < 20; token++) {
      map("b").putIfAbsent("n", token);
      List<CompletionStage<Optional<Integer>>> takes = new ArrayList<>();
      for (String node : List.of("a", "b", "c", "a", "b", "c")) {
        takes.add(map(node).async().take("n"));
      }
      assertEquals(List.of(token), takes.stream().flatMap(it -> await(it).stream()).toList());
    }
    swarm.nodes().forEach(node -> assertEquals(Map.of(), map(node).entries()));
  }

  @Test
  void aComparisonThatFailsLeavesTheValueAndItsDeadline() {
    map("a").expireAfterWrite(ofMinutes(1)).putIfAbsent("n", 1);
    swarm.advance(ofSeconds(50));
    assertFalse(map("b").expireAfterWrite(ofSeconds(1)).replace("n", 7, 2));
    assertFalse(map("c").remove("n", 7));
    assertFalse(map("c").replace("absent", 1, 2));
    swarm.advance(ofSeconds(5));
    assertEquals(Optional.of(1), map("c").getLatest("n"));
    assertTrue(map("b").replace("n", 1, 2));
    swarm.advance(ofSeconds(58));
    assertEquals(Optional.of(2), map("c").getLatest("n"));
    assertTrue(map("c").remove("n", 2));
    assertEquals(Map.of(), map("c").entries());
  }

  @Test
  void arraysAreComparedByTheirContent() {
    SharedMap<String, byte[]> blobs = swarm.node("b").map("blobs", String.class, byte[].class);
    blobs.putIfAbsent("n", new byte[] {1});
    assertFalse(blobs.replace("n", new byte[] {2}, new byte[] {3}));
    assertTrue(blobs.replace("n", new byte[] {1}, new byte[] {3}));
    assertTrue(blobs.asMap().remove("n", new byte[] {3}));
  }

  @Test
  void aCallSeesTheWritesOfItsNodeAndThoseOfAMajority() {
    swarm.link("a", "b").roundTrip(ofMillis(80));
    swarm.stepClock("b", ofSeconds(-20));
    swarm.advance(ofSeconds(10));
    for (String writer : swarm.nodes()) {
      for (String reader : swarm.nodes()) {
        await(map(writer).withAck(Ack.MAJORITY).put("n", 100));
        assertEquals(101, map(reader).update("n", AtomicCallsTest::plusOne));
        swarm.advance(ofMillis(500));
        await(map(writer).withAck(Ack.MAJORITY).remove("n"));
        assertEquals(Optional.empty(), map(reader).getLatest("n"));
      }
      var unused = map(writer).put("n", 3);
      assertEquals(Optional.of(3), map(writer).take("n"));
      var ignored = map(writer).put("n", 4);
      swarm.advance(ofSeconds(1));
      assertEquals(Optional.of(4), map("a").take("n"));
      swarm.advance(ofSeconds(1));
    }
  }

  @Test
  void aFunctionMayNotRemoveItsOwnKey() {
    write(map("b"), 1);
    assertThrows(
        IllegalStateException.class,
        () -> map("b").update("n", old -> await(map("b").remove("n")) ? 0 : 2));
    assertEquals(Optional.of(1), map("c").getLatest("n"));
  }

  @Test
  void underALeaseAFunctionMayPutItsKeyAndOutlastItsEntry() {
    Lease lease = await(lock("b").acquireAsync(WAIT));
    SharedMap<String, Integer> guarded = map("b").guardedBy(lease);
    guarded.update(
        "n",
        old -> {
          await(guarded.put("n", 1, ofSeconds(2)));
          return 2;
        });
    guarded.update(
        "n",
        old -> {
          swarm.advance(ofSeconds(5));
          return plusOne(old);
        });
    assertEquals(Optional.of(3), map("c").getLatest("n"));
  }

  @Test
  void theMethodsOfAConcurrentMapAreAtomicAmongNodes() {
    int claims = 0;
    int swaps = 0;
    map("a").asMap().put("free", 0);
    swarm.advance(ofSeconds(1));
    for (String node : swarm.nodes()) {
      ConcurrentMap<String, Integer> view = map(node).asMap();
      view.merge("n", 1, Integer::sum);
      view.compute("n", (key, old) -> old + 10);
      view.computeIfPresent("n", (key, old) -> old + 100);
      assertEquals((int) 'a', view.computeIfAbsent("first", key -> (int) node.charAt(0)));
      claims += view.putIfAbsent("claim", 1) == null ? 1 : 0;
      swaps += view.replace("free", 0, 1) ? 1 : 0;
    }
    assertEquals(List.of(333, 1, 1), List.of(read("c"), claims, swaps));
    ConcurrentMap<String, Integer> view = map("b").asMap();
    assertNull(view.replace("absent", 1));
    assertEquals(1, view.replace("claim", 2));
    assertNull(view.compute("first", (key, old) -> null));
    assertNull(view.merge("free", 1, (old, given) -> null));
    assertFalse(view.remove("n", (Object) "333"));
    view.replaceAll((key, old) -> -old);
    assertEquals(Map.of("claim", -2, "n", -333), map("b").entries());
  }

  @Test
  void withoutAQuorumAConcurrentMapRefusesOnlyItsAtomicMethods() {
    VirtualSwarm lone = new VirtualSwarm(1, true);
    lone.add("a");
    lone.start("a");
    Map<String, Integer> view = lone.node("a").map("m", String.class, Integer.class).asMap();
    view.put("n", 1);
    LockException e = assertThrows(LockException.class, () -> view.merge("n", 1, Integer::sum));
    assertEquals(LockException.Reason.NOT_ALLOWED, e.reason());
    assertEquals(1, view.remove("n"));
  }

  @Test
  void aCanceledCallThatStillWaitsNeverRuns() {
    map("b")
        .update(
            "n",
            old -> {
              assertTrue(
                  map("c").async().update("n", it -> 100).toCompletableFuture().cancel(false));
              swarm.advance(ofSeconds(1));
              return 1;
            });
    swarm.advance(ofSeconds(1));
    assertEquals(2, map("c").update("n", Duration.ZERO, AtomicCallsTest::plusOne));
  }

  @ParameterizedTest
  @CsvSource({"b, 3, 2, 1", "a, 2, 2, 1"})
  void callsTakeTheirRoundTrips(String node, int update, int claim, int read) {
    swarm
        .nodes()
        .forEach(one ->
            swarm.nodes().stream()
                .filter(it -> it.compareTo(one) > 0)
                .forEach(other -> swarm.link(one, other).roundTrip(ofMillis(100))));
    swarm.advance(ofSeconds(5));
    map(node).update("other", AtomicCallsTest::plusOne);
    assertEquals(update, roundTrips(() -> map(node).update("n", AtomicCallsTest::plusOne)), 0.3);
    assertEquals(claim, roundTrips(() -> map(node).putIfAbsent("claim", 1)), 0.3);
    assertEquals(read, roundTrips(() -> map(node).getLatest("n")), 0.3);
  }

  private double roundTrips(Runnable call) {
    swarm.advance(ofMillis(300));
    Duration began = swarm.elapsed();
    call.run();
    return swarm.elapsed().minus(began).toMillis() / 100.0;
  }

  @Test
  void aReadWritesNothing() {
    map("b").putIfAbsent("n", 1);
    swarm.advance(ofMinutes(1));
    Copies copies = worldOf(swarm).requireProcess("a").core().overlay().copies();
    VersionVector before = copies.vector();
    for (String node : swarm.nodes()) {
      assertEquals(Optional.of(1), map(node).putIfAbsent("n", 2));
      assertEquals(Optional.empty(), map(node).take("absent"));
    }
    assertEquals(before, copies.vector());
  }
}
