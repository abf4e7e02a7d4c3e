package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.message.Lane;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Links that are not full can fill a shared radio together. If they go on sending while the full
 * ones pause, the queue never drains, passes for a longer path, and grows.
 */
class SharedQueueTest implements Link.Shared {
  private static final long MILLI = 1_000_000;
  private static final Now NOW = new Now(0, 0);

  @ParameterizedTest(name = "path {0} ms, queue {1} ms, {2} bytes")
  @CsvSource({
    "446, 1000, 100000, true",
    "446, 0, 100000, false",
    "446, 1000, 0, false",
    "2, 1000, 100000, false"
  })
  void aLinkWithRoomPausesIfItsDataWaitOnASlowPath(
      long pathMillis, long queueMillis, long bytes, boolean pauses) {
    Path path = new Path(NOW, "b", new Flight(0, 0), this);
    path.usage.wrote(0, bytes);
    path.delay.sample(0, pathMillis * MILLI, pathMillis / 2, pathMillis / 2, 0);
    for (int mark = 0; mark < 8; mark++) {
      path.delay.sample(
          0, (pathMillis + queueMillis) * MILLI, pathMillis / 2 + queueMillis, pathMillis / 2, 0);
    }

    assertFalse(path.usage.isBacklogged(0));
    assertEquals(pauses, path.isPartOfQueue(NOW));
  }

  @Override
  public @Nullable Source source(Lane lane) {
    return null;
  }

  @Override
  public boolean pacing() {
    return true;
  }

  @Override
  public int links() {
    return 4;
  }

  @Override
  public DrainPauses pauses() {
    throw new UnsupportedOperationException();
  }

  @Override
  public long busyNanos(String node) {
    return 0;
  }

  @Override
  public boolean isSlowInLargeSwarm() {
    return false;
  }

  @Override
  public void pingBeam(String node, long sequence) {}
}
