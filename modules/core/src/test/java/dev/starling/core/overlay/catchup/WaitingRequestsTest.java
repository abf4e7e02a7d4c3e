package dev.starling.core.overlay.catchup;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.crdt.VersionVector;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members ask for a snapshot while all places are taken by members that make no progress. */
class WaitingRequestsTest {
  private static final String HUB = "hub";
  private static final int PLACES = 16;
  private static final int KEYS = 40;

  private final OverlayBench bench = new OverlayBench(4, 10);

  private void takeAllPlaces() {
    bench.start(HUB);
    for (int i = 0; i < KEYS; i++) {
      bench.put(HUB, "x" + i, "v");
    }
    for (int i = 0; i < PLACES; i++) {
      String node = "stuck" + i;
      bench.start(node);
      bench.setStopped(node, true);
      bench.connect(HUB, node);
      receive(node, fetch(0));
    }
  }

  private static OverlayMessage.Fetch fetch(int lastHash) {
    return new OverlayMessage.Fetch(
        1, List.of(new OverlayMessage.Held(lastHash, VersionVector.EMPTY)));
  }

  private void receive(String from, OverlayMessage message) {
    bench.overlays.get(HUB).handleMessage(bench.now(HUB), from, message);
  }

  private void finish(int stuck) {
    receive("stuck" + stuck, new OverlayMessage.Fetch(1, List.of()));
  }

  private void join(String node) {
    bench.start(node);
    bench.connect(HUB, node);
    bench.advance(ofSeconds(2));
    assertFalse(hasData(node));
  }

  private boolean hasData(String node) {
    return bench.overlays.get(node).snapshot().size() == KEYS;
  }

  private void stepUntilLoaded(String node) {
    for (int steps = 0; !hasData(node); steps++) {
      assertTrue(steps < 20, node + " lacks the data");
      bench.step(1);
    }
  }

  @Test
  void aRequestIsServedAsSoonAsAPlaceIsFree() {
    takeAllPlaces();
    join("first");
    finish(0);
    stepUntilLoaded("first");
    bench.advance(ofSeconds(1));
    receive("stuck0", fetch(0));

    join("second");
    bench.disconnect(HUB, "stuck1");
    stepUntilLoaded("second");
  }

  @Test
  @Tag("slow")
  void aReceiverThatHasTimedOutIsServedWhenTheStuckOnesAreDropped() {
    takeAllPlaces();
    join("late");
    bench.advance(ofSeconds(57));
    assertFalse(hasData("late"));
    bench.advance(ofSeconds(3));
    assertTrue(hasData("late"));
  }

  @Test
  void aReceiverThatAsksAgainKeepsItsPosition() {
    takeAllPlaces();
    join("first");
    join("second");
    bench.sent.clear();
    while (bench.countSent(OverlayMessage.Fetch.class) < 2) {
      bench.step(1);
    }
    bench.step(10);
    bench.setStopped("second", true);
    finish(0);
    stepUntilLoaded("first");
  }

  @Test
  void aReceiverThatNeedsAnotherSnapshotGoesToTheEndOfTheQueue() {
    takeAllPlaces();
    join("first");
    finish(0);
    stepUntilLoaded("first");
    bench.advance(ofSeconds(1));
    receive("stuck0", fetch(0));

    join("second");
    bench.setStopped("first", true);
    receive("first", fetch(0));
    finish(1);
    stepUntilLoaded("second");
  }

  @Test
  void aWaitingRequestGetsTheStoreOfTheTimeWhenItIsServed() {
    takeAllPlaces();
    join("first");
    bench.put(HUB, "x0", "new");
    finish(0);
    stepUntilLoaded("first");
    assertEquals("new", bench.text("first", "x0"));
  }

  @Test
  void aRequestEndsWithItsConnectionOrWhenItIsWithdrawn() {
    takeAllPlaces();
    for (String node : List.of("gone", "withdrawn", "last")) {
      join(node);
    }
    bench.disconnect(HUB, "gone");
    bench.setStopped("withdrawn", true);
    receive("withdrawn", new OverlayMessage.Fetch(1, List.of()));
    finish(0);
    stepUntilLoaded("last");
  }

  @Test
  void aWrongRequestTakesNoPlaceFromTheNext() {
    takeAllPlaces();
    bench.start("wrong");
    bench.setStopped("wrong", true);
    bench.connect(HUB, "wrong");
    receive("wrong", fetch(7));
    join("last");
    finish(0);
    stepUntilLoaded("last");
  }
}
