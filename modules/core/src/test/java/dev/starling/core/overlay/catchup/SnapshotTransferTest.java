package dev.starling.core.overlay.catchup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.core.overlay.TacticalOverlay;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that lack more than the stored deltas receive the whole store, in ranges. */
class SnapshotTransferTest {
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final int STORED_DELTAS = 10;

  private final OverlayBench bench = new OverlayBench(4, STORED_DELTAS);

  /** Connects an empty node b to a node a, whose store fills many ranges. */
  private void connectToNodeWithLargeStore() {
    bench.start("a");
    bench.start("b");
    for (int i = 0; i < 5_000; i++) {
      bench.put("a", "x" + i, "some text so that ranges are several, " + i);
    }
    bench.connect("a", "b");
  }

  @Test
  void aRemovalArrivesInASnapshotIfItsDeltaWasDropped() {
    bench.startConnected("a", "b", "c");
    for (int i = 0; i < 50; i++) {
      bench.put("a", "x" + i, "v");
    }
    assertTrue(bench.converges(Duration.ofSeconds(10)));
    bench.disconnect("a", "c");
    bench.disconnect("b", "c");
    assertTrue(bench.remove("a", "x7"));
    for (int i = 0; i < 30; i++) {
      bench.put("a", "y" + i, "v");
    }
    bench.put("c", "x8", "of c");
    bench.sent.clear();
    bench.connectAll();
    assertTrue(bench.converges(SOON));
    assertTrue(bench.countSent(OverlayMessage.Fetch.class) > 0);
    assertNull(bench.text("c", "x7"));
    assertEquals("of c", bench.text("a", "x8"));
    assertEquals(79, bench.overlays.get("c").snapshot().size());
  }

  /** Two states sent shortly after each other by a member that is behind lead to two offers. */
  @Test
  void twoOffersLeadToOneSnapshotTransfer() {
    connectToNodeWithLargeStore();
    TacticalOverlay b = bench.overlays.get("b");
    b.handleMessage(bench.now("b"), "a", new OverlayMessage.Offer());
    b.handleMessage(bench.now("b"), "a", new OverlayMessage.Offer());
    assertTrue(bench.converges(SOON));
    bench.advance(SOON);
    assertEquals(
        1,
        bench.sent.stream()
            .filter(m -> m instanceof OverlayMessage.Range range && range.from() == 0)
            .count());
  }

  @Test
  @Tag("slow")
  void manyMembersPullFromOneAtTheSameTime() {
    bench.start("hub");
    for (int i = 0; i < 2_000; i++) {
      bench.put("hub", "x" + i, "some text so that ranges are several, " + i);
    }
    for (int i = 0; i < SnapshotSenders.MAX_SENDERS + 4; i++) {
      bench.start("n" + i);
      bench.connect("hub", "n" + i);
    }
    assertTrue(bench.converges(Duration.ofSeconds(60)));
  }

  @Test
  void changesThatCannotBeReadArriveWithTheStore() {
    bench.startConnected("a", "b");
    bench.put("a", "x", "1");
    bench.setUnreadable("a", "b", true);
    bench.advance(Duration.ofMillis(20));
    bench.setUnreadable("a", "b", false);

    assertTrue(bench.converges(SOON));
    assertEquals("1", bench.text("b", "x"));
  }

  @Test
  void aMemberThatCannotBeReadAtAllIsAskedNowAndThen() {
    bench.startConnected("a", "b");
    bench.put("a", "x", "1");
    bench.setUnreadable("a", "b", true);
    bench.advance(Duration.ofMinutes(1));
    long pulls =
        bench.sent(OverlayMessage.Fetch.class).stream().filter(m -> !m.held().isEmpty()).count();
    assertTrue(pulls >= 5 && pulls <= 7, pulls + " in a minute");
    bench.setUnreadable("a", "b", false);
    assertTrue(bench.converges(Duration.ofSeconds(15)), "the state arrives once it can be decoded");
  }

  @Test
  void aNewMemberGetsTheStoreInsteadOfALongHistory() {
    OverlayBench history = new OverlayBench(1, 65_536);
    history.start("a");
    for (int i = 0; i < 2_000; i++) {
      history.put("a", "id" + i % 10, "v" + i);
    }
    history.start("b");
    history.connect("a", "b");
    OverlayMessage.State early = history.sent(OverlayMessage.State.class).get(1);
    history.overlays.get("a").handleMessage(history.now("a"), "b", early);
    assertTrue(history.converges(Duration.ofSeconds(1)));
    assertEquals(0, history.countSent(OverlayMessage.Changes.class));
    assertEquals(10, history.events.get("b").size());
  }
}
