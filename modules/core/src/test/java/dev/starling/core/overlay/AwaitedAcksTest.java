package dev.starling.core.overlay;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls that wait for all that a node has, as a base does for its restricted leaves. */
class AwaitedAcksTest implements AckCallback {
  private final OverlayBench bench = new OverlayBench(1, 1_000);
  private int acknowledged;

  @Override
  public void acknowledged() {
    acknowledged++;
  }

  @Override
  public void unknown(OutcomeUnknownException why) {
    throw why;
  }

  private void await(Ack ack, Dot... others) {
    TacticalOverlay overlay = bench.overlays.get("a");
    overlay.stamped().awaitAck(bench.now("a"), ack, ofSeconds(60), List.of(others), this);
    overlay.settle(bench.now("a"));
    bench.poll();
  }

  /** The pause between deltas must not count from a time that was never set. */
  @Test
  void changesFollowAFirstMessageWithoutAnyWhileTheMonotonicClockIsNegative() {
    bench.setUpFor("a", Duration.ofDays(-1));
    bench.setIncarnation("c", 100);
    bench.startConnected("a", "b", "c");
    bench.put("c", "x", "of c");
    assertTrue(bench.converges(ofSeconds(1)));
    bench.sent.clear();
    bench.voters.addAll(List.of("a", "b"));
    await(Ack.MAJORITY, new Dot(Replica.of("c", 100), 1));
    bench.advance(ofSeconds(1));
    assertEquals(1, acknowledged);
    List<OverlayMessage.Changes> first = bench.sent(OverlayMessage.Changes.class);
    assertFalse(first.isEmpty());
    first.forEach(changes -> assertEquals(List.of(), changes.delta().entries()));

    bench.put("a", "y", "of a");

    assertTrue(bench.converges(ofSeconds(1)));
  }

  @Test
  void theMemoryOfACallDoesNotGrowWithTheWriters() {
    CausalStore<OverlayKey, Value.Dictionary> kept = CausalStore.empty();
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "k");
    for (int i = 1; i <= 1_000; i++) {
      kept = kept.apply(kept.put(Replica.of("w" + i, 1), i, key, OverlayBench.value("")));
    }
    bench.start("a", kept);
    bench.startConnected("b");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (int round = 1; round <= 2; round++) {
      bench.setStopped("b", true);
      bench.put("a", "own", "round " + round);
      await(Ack.ONE);
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 1; i < 200; i++) {
        await(Ack.ONE);
      }
      long bytes = (threads.getCurrentThreadAllocatedBytes() - before) / 200;

      assertTrue(bytes < 4_000, bytes + " bytes for each call");
      bench.setStopped("b", false);
      bench.advance(ofMillis(100));
      assertEquals(200 * round, acknowledged);
    }
  }

  @Test
  void aCallDoesNotRelyOnWhatAnEarlierOneWaitsFor() {
    bench.startConnected("a", "b", "c");
    bench.voters.addAll(List.of("a", "b"));
    bench.disconnect("b", "c");
    bench.put("a", "own", "");
    bench.setStopped("b", true);
    await(Ack.MAJORITY);
    bench.put("c", "later", "");
    bench.advance(ofSeconds(1));
    await(Ack.MAJORITY);
    bench.setStopped("b", false);

    for (int i = 0; i < 100 && acknowledged < 2; i++) {
      bench.step(1);
    }
    assertEquals(2, acknowledged);
    assertEquals("", bench.text("b", "later"));
  }

  @Test
  void onlyVotersAreAskedForAMajority() {
    bench.startConnected("a", "b", "observer");
    bench.voters.addAll(List.of("a", "b"));
    for (int round = 1; round <= 2; round++) {
      bench.put("b", "k", "round " + round);
      bench.advance(ofSeconds(1));
      bench.sent.clear();
      await(Ack.MAJORITY);
      bench.advance(ofMillis(50));

      assertEquals(round, acknowledged);
      assertEquals(1, bench.countSent(OverlayMessage.Changes.class));
    }
  }

  @Test
  void aCallStillWaitsForOthersAfterTheOwnWritesAreRepeated() {
    bench.setIncarnation("a", 1);
    bench.start("a");
    bench.start("b", CausalStore.<OverlayKey, Value.Dictionary>empty().withRetired("a", 5));
    bench.setIncarnation("c", 1);
    bench.start("c");
    bench.put("a", "own", "");
    bench.put("c", "other", "");
    await(Ack.ONE, new Dot(Replica.of("c", 1), 1));
    bench.connect("a", "b");
    bench.advance(ofSeconds(3));

    assertEquals(1, bench.overlays.get("a").repetitions());
    assertEquals(0, acknowledged);
    bench.connectAll();
    bench.advance(ofSeconds(3));
    assertEquals(1, acknowledged);
  }
}
