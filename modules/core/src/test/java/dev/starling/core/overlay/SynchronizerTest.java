package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SynchronizerTest {
  private static final int SEEDS = Boolean.getBoolean("starling.long") ? 1_000 : 50;
  private static final Duration SOON = Duration.ofSeconds(3);

  private OverlayBench bench = new OverlayBench(1, 1_000);

  @Test
  void aChangeIsSentToEachMemberOnce() {
    bench.startConnected("a", "b", "c");
    bench.put("a", "x", "1");
    assertEquals(2, bench.countSent(OverlayMessage.Changes.class), "at once");
    assertTrue(bench.converges(SOON));
    bench.advance(Duration.ofSeconds(10));
    assertEquals(2, bench.countSent(OverlayMessage.Changes.class), "the change is not forwarded");
    assertEquals(
        2, bench.countSent(OverlayMessage.State.class), "the other nodes compare their state once");
    assertEquals("1", bench.text("c", "x"));
  }

  /**
   * The version vector of b contains changes of a that a never made, so b would ignore the next
   * changes of a.
   */
  @Test
  void writesThatOthersWronglyConsiderSeenAreRepeated() {
    bench.startConnected("a", "b", "c");
    bench.put("a", "x", "1");
    assertTrue(bench.converges(SOON));
    Replica a = bench.overlays.get("a").snapshot().vector().toMap().keySet().iterator().next();
    Delta<OverlayKey, Value.Dictionary> invented =
        new Delta<>(List.of(new Delta.Span(a, 1, 500)), List.of());
    bench
        .overlays
        .get("b")
        .handleMessage(bench.now("b"), "c", new OverlayMessage.Changes(99, false, invented));

    bench.put("a", "y", "2");

    assertTrue(bench.converges(Duration.ofSeconds(30)));
    for (String node : List.of("a", "b", "c")) {
      assertEquals("1", bench.text(node, "x"), node);
      assertEquals("2", bench.text(node, "y"), node);
    }
  }

  @Test
  void unsettledMembersAreCounted() {
    bench.startConnected("a", "b", "c");
    assertEquals(0, bench.overlays.get("a").unsettledMembers());
    bench.put("a", "x", "1");
    assertEquals(2, bench.overlays.get("a").unsettledMembers(), "not acknowledged yet");
    bench.advance(SOON);
    assertEquals(0, bench.overlays.get("a").unsettledMembers());

    bench.setStopped("b", true);
    bench.put("a", "x", "2");
    bench.advance(SOON);
    assertEquals(1, bench.overlays.get("a").unsettledMembers());
    bench.disconnect("a", "b");
    assertEquals(
        0, bench.overlays.get("a").unsettledMembers(), "a disconnected member does not count");
  }

  @Test
  void changesAreMergedWhileAnAcknowledgementIsMissing() {
    bench.startConnected("a", "b", "c");
    for (int i = 0; i < 100; i++) {
      bench.put("a", "x", "v" + i);
    }
    assertEquals(2, bench.countSent(OverlayMessage.Changes.class));
    assertTrue(bench.converges(SOON));
    assertEquals(4, bench.countSent(OverlayMessage.Changes.class));
    assertEquals("v99", bench.text("b", "x"));
  }

  @Test
  void frequentChangesAreMergedForLonger() {
    bench.startConnected("a", "b", "c");
    long few = deltasOf(25, Duration.ofMillis(40));
    assertEquals(25 * 2, few, "sent one by one");
    long many = deltasOf(200, Duration.ofMillis(10));
    assertTrue(many < 200 * 2 / 2, many + " deltas for 200 changes in two seconds");
    bench.advance(SOON);
    assertEquals(5 * 2, deltasOf(5, Duration.ofMillis(40)), "sent one by one again");
    assertTrue(bench.isConverged());
  }

  /** Such a writer has only one change at a time, so a longer pause would merge nothing. */
  @Test
  void aWriterThatWaitsForEachChangeIsNotSlowedDown() {
    bench.startConnected("a", "b", "c");
    int slow = 0;
    for (int i = 0; i < 1_000; i++) {
      long startNanos = bench.now("a").nanos();
      bench.put("a", "x", "v" + i);
      assertTrue(bench.converges(SOON));
      slow += bench.now("a").nanos() - startNanos > Duration.ofMillis(18).toNanos() ? 1 : 0;
    }
    assertTrue(slow <= 10, slow + " of 1,000 changes were delayed");

    for (int i = 0; i < 300; i++) {
      bench.put("a", "x", "w" + i);
      bench.advance(Duration.ofMillis(20));
    }
    long merged = deltasOf(100, Duration.ofMillis(20));
    assertTrue(
        merged < 100, merged + " deltas to two members after the writer has stopped waiting");
  }

  @Test
  void aFullBatchDoesNotWaitForMoreChanges() {
    bench.startConnected("a", "b", "c");
    for (int i = 0; i < 1_000; i++) {
      bench.put("a", "x" + i, "v" + i);
    }
    bench.advance(Duration.ofMillis(40));

    assertTrue(bench.isConverged());
  }

  @Test
  void aSentChangeLeavesNoTimerForTheNextOne() {
    bench.startConnected("a", "b", "c");
    bench.put("a", "x", "1");
    bench.step(20);

    assertEquals(2, bench.countSent(OverlayMessage.Changes.class));
    long untilNanos = bench.overlays.get("a").untilNextNanos(bench.now("a"));
    assertTrue(untilNanos > Duration.ofMillis(400).toNanos(), untilNanos + " ns");
  }

  private long deltasOf(int changes, Duration apart) {
    bench.sent.clear();
    for (int i = 0; i < changes; i++) {
      bench.put("a", "x" + i, "v" + i);
      bench.advance(apart);
    }
    bench.advance(Duration.ofMillis(100));
    return bench.countSent(OverlayMessage.Changes.class);
  }

  @Test
  void aRemovalIsForwardedByAnotherMember() {
    for (String node : List.of("a", "r", "b")) {
      bench.start(node);
    }
    bench.connect("a", "r");
    bench.connect("r", "b");
    bench.put("a", "x", "1");
    assertTrue(bench.converges(SOON));
    assertEquals("1", bench.text("b", "x"));
    assertTrue(bench.remove("a", "x"));
    assertTrue(bench.converges(SOON));
    assertNull(bench.text("b", "x"));
  }

  @Test
  void aNewMemberReceivesStateFromOneMemberAtATime() {
    for (int i = 0; i < 8; i++) {
      bench.start("n" + i);
    }
    bench.connectAll();
    for (int i = 0; i < 900; i++) {
      bench.put("n0", "x" + i, "v".repeat(400));
    }
    assertTrue(bench.converges(Duration.ofSeconds(20)));
    bench.sent.clear();
    bench.start("z");
    bench.connectAll();
    assertTrue(bench.converges(Duration.ofSeconds(20)));
    long values =
        bench.sent.stream()
            .filter(OverlayMessage.Changes.class::isInstance)
            .mapToLong(m -> ((OverlayMessage.Changes) m).delta().entries().size())
            .sum();
    assertTrue(values < 2 * 900, values + " values for 900");
  }

  @Test
  void aClockThatIsADayOffOverwritesNothingAndIsNotIgnored() {
    bench.startConnected("a", "b", "c");
    bench.setWallOffset("d", Duration.ofDays(1));
    bench.start("d");
    bench.put("d", "x", "of d");
    bench.put("d", "y", "earlier, of d");
    bench.advance(Duration.ofSeconds(5));
    bench.put("a", "y", "later, of a");
    bench.connectAll();
    assertTrue(bench.converges(SOON));
    assertEquals("of d", bench.text("a", "x"), "not ignored");
    assertEquals(
        "earlier, of d",
        bench.text("a", "y"),
        "while disconnected, the clock could not be corrected");
    assertTrue(bench.overlays.get("a").stampsAhead() > 0, "reported");
    bench.put("a", "x", "of a");
    bench.put("b", "y", "of b");
    assertTrue(bench.converges(SOON));
    assertEquals("of a", bench.text("d", "x"), "the write that has seen the other one wins");
    assertEquals("of b", bench.text("d", "y"), "the write that has seen the other one wins");
    bench.advance(Duration.ofSeconds(2));
    assertTrue(
        bench.overlays.get("d").time().offsetMillis(bench.now("d")) < -86_000_000, "reported");
    for (String node : List.of("a", "b", "c")) {
      bench.disconnect(node, "d");
    }
    bench.advance(SOON);
    bench.put("d", "z", "earlier, of d");
    bench.advance(SOON);
    bench.put("a", "z", "later, of a");
    bench.connectAll();
    assertTrue(bench.converges(SOON));
    assertEquals(
        "later, of a", bench.text("d", "z"), "the clock stays corrected while disconnected");
  }

  @Test
  void inconsistentMessagesAreDroppedAndCounted() {
    bench.startConnected("a", "b", "c");
    Replica replica = Replica.of("b", 9);
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "x");
    Write<OverlayKey, Value.Dictionary> beyond =
        new Write<>(new Dot(replica, 2), 1, key, OverlayBench.value("v"));
    Delta<OverlayKey, Value.Dictionary> delta =
        new Delta<>(
            List.of(new Delta.Span(replica, 0, 1)),
            List.of(new Delta.Entry<>(key, List.of(), List.of(beyond))));
    TacticalOverlay a = bench.overlays.get("a");
    a.handleMessage(bench.now("a"), "b", new OverlayMessage.Changes(1, false, delta));
    a.handleMessage(bench.now("a"), "b", new OverlayMessage.Offer());
    long exchange = bench.sent(OverlayMessage.Fetch.class).get(0).exchange();
    a.handleMessage(
        bench.now("a"),
        "b",
        new OverlayMessage.Range(
            exchange, VersionVector.of(Map.of(replica, 1L)), 0, 7, List.of(), List.of(beyond)));
    assertEquals(2, a.contradictions());
    assertEquals(0, a.snapshot().size());
    bench.put("b", "y", "1");
    assertTrue(bench.converges(SOON));
  }

  /**
   * After random operations, the events of each node add up to its snapshot, and all nodes
   * converge.
   */
  @Test
  @Tag("full")
  void convergesAfterRandomOperations() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        randomOperations(new Random(seed), seed);
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError("seed " + seed, failed);
      }
    }
  }

  private void randomOperations(Random random, long seed) {
    bench = new OverlayBench(seed, 1 + random.nextInt(60));
    int nodes = 2 + random.nextInt(random.nextInt(10) == 0 ? 24 : 6);
    for (int i = 0; i < nodes; i++) {
      bench.start("n" + i);
    }
    for (int i = 0; i < 300; i++) {
      String node = "n" + random.nextInt(nodes);
      String other = "n" + random.nextInt(nodes);
      String id = "x" + random.nextInt(12);
      switch (random.nextInt(10)) {
        case 0, 1, 2 -> bench.put(node, id, "v" + i + " ".repeat(random.nextInt(2_000)));
        case 3 -> bench.remove(node, id);
        case 4, 5 -> {
          if (!node.equals(other)) {
            bench.connect(node, other);
          }
        }
        case 6 -> bench.disconnect(node, other);
        case 7 -> {
          if (random.nextInt(10) == 0) {
            for (int j = 0; j < nodes; j++) {
              bench.disconnect(node, "n" + j);
            }
            bench.start(node);
          }
        }
        default -> bench.advance(Duration.ofMillis(random.nextInt(100)));
      }
      checkEvents(node);
    }
    bench.connectAll();
    assertTrue(bench.converges(Duration.ofSeconds(20)), () -> "differ: " + bench.overlays.values());
    bench.overlays.forEach((node, overlay) -> {
      checkEvents(node);
      assertEquals(0, overlay.divergences(), node);
    });
  }

  private void checkEvents(String node) {
    Map<String, Value> replayed = new HashMap<>();
    for (SwarmEvent.OverlayChanged event : bench.events.get(node)) {
      assertTrue(Objects.equals(event.before(), replayed.get(event.id())), event::toString);
      replayed.put(event.id(), event.after());
      replayed.values().removeIf(Objects::isNull);
    }
    assertEquals(replayed, bench.overlays.get(node).snapshot().entities(), node);
  }
}
