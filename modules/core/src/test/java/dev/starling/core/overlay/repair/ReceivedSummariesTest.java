package dev.starling.core.overlay.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import org.junit.jupiter.api.Test;

class ReceivedSummariesTest {
  private final ReceivedSummaries summaries = new ReceivedSummaries();
  private final SyncPeer peer = new SyncPeer("b", SyncPeer.Relation.EQUAL, false, 500_000_000);

  @Test
  void onlyRecentVectorsAreRecognized() {
    for (int i = 1; i <= 100; i++) {
      summaries.ownVectorChanged(vector(i));
    }
    assertEquals(
        new OverlayMessage.State(true, vector(98), 7, 8),
        summaries.expand(summary(98), vector(100)));
    assertNull(summaries.expand(summary(1), vector(100)));
    assertNull(summaries.expand(summary(101), vector(100)));
  }

  @Test
  void aLaterSummaryReplacesAnEarlierOneWithoutWaitingLonger() {
    long dueNanos = ReceivedSummaries.WAIT_NANOS;
    summaries.postpone(new Now(0, 0), peer, summary(1));
    summaries.postpone(new Now(dueNanos - 1, 0), peer, summary(2));
    assertNull(summaries.pollDue(new Now(dueNanos - 1, 0)));
    assertEquals(
        new ReceivedSummaries.Waiting(peer, summary(2), dueNanos),
        summaries.pollDue(new Now(dueNanos, 0)));
    assertNull(summaries.pollDue(new Now(dueNanos, 0)));
  }

  private static VersionVector vector(int counter) {
    return VersionVector.EMPTY.with(Replica.of("a"), counter);
  }

  private static OverlayMessage.Summary summary(int counter) {
    return new OverlayMessage.Summary(vector(counter).digest(), 7, 8);
  }
}
