package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The size of segments after stalls. */
class StallsTest {
  private static final String NODE = "b@h";

  private long nowNanos;
  private final Stalls stalls = new Stalls(() -> nowNanos);

  @Test
  void fadesTakeOnlyTheFirstStep() {
    assertEquals(OptionalInt.empty(), stalls.segmentBytes(NODE));
    stalls.handleStalled(NODE);
    stalls.handleHandshakeStalled(NODE, false);
    stalls.handleStalled(NODE);
    assertEquals(OptionalInt.of(1_220), stalls.segmentBytes(NODE));
  }

  @Test
  void certificatesTryEachSizeInTurn() {
    for (int expected : new int[] {1_220, 1_024, 536, 1_220}) {
      stalls.handleHandshakeStalled(NODE, true);
      assertEquals(OptionalInt.of(expected), stalls.segmentBytes(NODE));
    }
  }

  @Test
  void smallSizesAreGivenUpLater() {
    stalls.handleTooLarge(NODE, 1_208);
    assertEquals(OptionalInt.of(1_024), stalls.segmentBytes(NODE));
    nowNanos += Duration.ofMinutes(10).toNanos();
    assertEquals(OptionalInt.of(1_220), stalls.segmentBytes(NODE));
  }
}
