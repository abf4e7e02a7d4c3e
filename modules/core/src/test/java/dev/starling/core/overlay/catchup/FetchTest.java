package dev.starling.core.overlay.catchup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.Detail;
import dev.starling.core.message.OverlayMessage.Held;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that fetches a store receives what differs, and keeps what has arrived. */
@Tag("slow")
class FetchTest {
  private static final int SEEDS = Integer.getInteger("starling.seeds", 6);
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final int ENTRIES = 20_000;

  private OverlayBench bench = new OverlayBench(1, 1);

  private void fill(String node, int from, int to, String text) {
    for (int i = from; i < to; i++) {
      bench.put(node, "x" + i, text);
    }
  }

  /** Starts a and b with the same entries, and without a connection. */
  private void startEqual() {
    bench.start("a");
    fill("a", 0, ENTRIES, "old");
    bench.start("b", store("a"));
  }

  private CausalStore<OverlayKey, Value.Dictionary> store(String node) {
    return bench.overlays.get(node).snapshot().store();
  }

  private Stream<OverlayMessage.Range> ranges() {
    return Stream.concat(
        bench.sent(OverlayMessage.Range.class).stream(),
        bench.sent(OverlayMessage.News.class).stream().map(OverlayMessage.News::range));
  }

  private int values() {
    return ranges().mapToInt(range -> range.writes().size()).sum();
  }

  private int dots() {
    return ranges().mapToInt(range -> range.known().size()).sum();
  }

  private void connectUntilEqual(String a, String b) {
    CausalStore<OverlayKey, Value.Dictionary> merged = store(a).merge(store(b));
    bench.sent.clear();
    bench.connect(a, b);
    assertTrue(bench.converges(SOON));
    assertEquals(merged, store(b));
  }

  /** Lets b take about that many values from a, and ends the connection. */
  private void interruptAfter(int values) {
    bench.sent.clear();
    bench.connect("a", "b");
    while (values() < values) {
      bench.step(1);
    }
    bench.disconnect("a", "b");
  }

  @Test
  void changedEntriesCostOnlyTheirValues() {
    startEqual();
    fill("a", 0, 10, "new");

    connectUntilEqual("a", "b");

    assertEquals(10, values());
    assertEquals(0, dots());
    assertEquals(0, bench.countSent(OverlayMessage.Inspect.class));
    assertEquals(ENTRIES / SnapshotRanges.MAX_COMPARED + 1, ranges().count());
  }

  @Test
  void aFewRemovalsAreFoundByChecksums() {
    startEqual();
    for (int i = 0; i < 10; i++) {
      bench.remove("a", "x" + i);
    }

    connectUntilEqual("a", "b");

    assertEquals(0, values());
    assertTrue(dots() < 200, dots() + " dots");
    assertTrue(bench.countSent(OverlayMessage.Checksums.class) <= 22);
  }

  @Test
  void manyRemovalsCostOneListAndNoValueTwice() {
    startEqual();
    for (int i = 0; i < ENTRIES / 2; i++) {
      bench.remove("a", "x" + i);
    }
    fill("a", ENTRIES, ENTRIES + 1_000, "new");

    connectUntilEqual("a", "b");

    assertEquals(1_000, values());
    assertEquals(store("a").size(), dots());
    assertEquals(0, bench.countSent(OverlayMessage.Checksums.class));
  }

  @Test
  void moreDifferencesThanOpenRequestsAreAllFound() {
    startEqual();
    for (int i = 0; i < 400; i++) {
      bench.remove("a", "x" + i);
    }

    connectUntilEqual("a", "b");

    assertTrue(bench.countSent(OverlayMessage.Inspect.class) > SnapshotReceiver.MAX_ASKED);
    assertEquals(0, bench.overlays.get("a").contradictions());
  }

  @Test
  void aTransferResumesAfterTheSourceHasChangedAndRestarted() {
    bench.start("a");
    bench.start("b");
    fill("a", 0, 10_000, "old");
    interruptAfter(7_000);
    bench.advance(Duration.ofMinutes(2));
    fill("a", 0, 50, "new");
    for (int i = 50; i < 100; i++) {
      bench.remove("a", "x" + i);
    }
    bench.start("a", store("a"));

    connectUntilEqual("a", "b");

    assertTrue(values() < 4_200, values() + " values");
  }

  @Test
  void aShortAttemptKeepsWhatALongerOneHasBrought() {
    bench.start("a");
    bench.start("b");
    fill("a", 0, 10_000, "old");
    interruptAfter(9_000);
    fill("a", 0, 5_000, "new");
    interruptAfter(3_000);

    connectUntilEqual("a", "b");

    assertTrue(bench.sent(OverlayMessage.Fetch.class).stream().anyMatch(m -> m.held().size() == 3));
    assertTrue(values() < 4_200, values() + " values");
  }

  /** The first source has removed entries, and is gone before the second has learned that. */
  @Test
  void aTransferResumesWithASourceThatLagsBehindTheFirst() {
    bench.start("a");
    fill("a", 0, 10_000, "old");
    bench.start("c", store("a"));
    bench.start("b");
    for (int i = 0; i < 10; i++) {
      bench.remove("a", "x" + i);
    }
    interruptAfter(7_000);
    bench.forget("a");

    connectUntilEqual("c", "b");

    assertEquals(10_000, store("b").size());
    assertTrue(values() < 4_500, values() + " values");
  }

  @Test
  void requestsThatMakeNoSenseAreDroppedAndCounted() {
    bench.startConnected("a", "b");
    Held all = new Held(0, VersionVector.EMPTY);
    TacticalOverlay a = bench.overlays.get("a");
    for (OverlayMessage message :
        List.of(
            new OverlayMessage.Fetch(1, List.of(all, all)),
            new OverlayMessage.Fetch(1, List.of(new Held(5, VersionVector.EMPTY))),
            new OverlayMessage.Fetch(1, List.of(all)),
            new OverlayMessage.Inspect(1, 9, 5, Detail.DOTS))) {
      a.handleMessage(bench.now("a"), "b", message);
    }
    assertEquals(3, a.contradictions());

    for (int i = 0; i < SnapshotReceiver.MAX_ASKED + OverlayMessage.Fetch.MAX_HELD; i++) {
      a.handleMessage(bench.now("a"), "b", new OverlayMessage.Inspect(1, 0, 0, Detail.DOTS));
    }
    assertEquals(4, a.contradictions(), "one more than may be open");
  }

  /** Three nodes change the same entries, and their connections last only for moments. */
  @Test
  @Tag("full")
  void interruptedTransfersEndWithTheMergeOfAllStores() {
    List<String> nodes = List.of("a", "b", "c");
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      bench = new OverlayBench(seed, 1);
      nodes.forEach(bench::start);
      String text = "v".repeat(random.nextInt(600));
      fill("a", 0, 1_500, text);
      for (int round = 0; round < 30; round++) {
        String node = nodes.get(random.nextInt(3));
        for (int i = 1 << random.nextInt(10); i > 0; i--) {
          String id = "x" + random.nextInt(2_000);
          if (random.nextInt(3) == 0) {
            bench.remove(node, id);
          } else {
            bench.put(node, id, text);
          }
        }
        String other = nodes.get((nodes.indexOf(node) + 1 + random.nextInt(2)) % 3);
        CausalStore<OverlayKey, Value.Dictionary> merged = store(node).merge(store(other));
        bench.connect(node, other);
        bench.step(random.nextInt(40));
        bench.disconnect(node, other);
        assertEquals(merged, store(node).merge(store(other)), "seed " + seed);
      }
      CausalStore<OverlayKey, Value.Dictionary> all =
          store("a").merge(store("b")).merge(store("c"));
      bench.connectAll();
      assertTrue(bench.converges(SOON), "seed " + seed);
      assertEquals(all, store("a"), "seed " + seed);
      bench.overlays.values().forEach(overlay -> assertEquals(0, overlay.contradictions()));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 300, 600, 900})
  void whatAThirdNodeWritesDuringATransferFollowsIt(int delayMillis) {
    bench = new OverlayBench(1, 100);
    bench.start("a");
    fill("a", 0, 3_000, "old");
    bench.start("c", store("a"));
    bench.connect("a", "c");
    bench.advance(SOON);
    bench.start("b");
    bench.sent.clear();
    bench.connect("a", "b");
    for (int step = 0; step < 1_000 && ranges().findAny().isEmpty(); step++) {
      bench.step(1);
    }
    bench.setStopped("b", true);
    bench.put("c", "late", "new");
    bench.advance(Duration.ofMillis(delayMillis));
    bench.setStopped("b", false);
    bench.advance(SOON);

    assertEquals("new", bench.text("b", "late"));
  }
}
