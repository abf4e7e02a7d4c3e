package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The controller alone, fed with tables of delays. */
class WindowTest {
  private static final long MILLI = 1_000_000;
  private static final int MOBILE = 125_000;

  private final Capacity capacity = new Capacity(() -> 1);
  private final Window window = new Window(0, capacity);
  private long nowNanos;

  /** Confirms one of eight marks in a round trip, with the whole window under way. */
  private void confirm(long pathMillis, long ownMillis, long foreignMillis, Window.Use use) {
    long nanos = (pathMillis + ownMillis + foreignMillis) * MILLI;
    nowNanos += nanos / 8;
    window.handleConfirmed(
        nowNanos,
        new Window.Sample(
            window.bytes(), nanos, nanos, ownMillis * MILLI, foreignMillis * MILLI, true, use));
  }

  /** Fills a link, on which the marks are late by these times in turn. Returns the last queue. */
  private long fill(int bytesPerSecond, int pathMillis, int foreignMillis, int... lateMillis) {
    long queueMillis = 0;
    for (int mark = 0; mark < 1_000; mark++) {
      queueMillis =
          Math.max(0, window.bytes() * 1_000L / bytesPerSecond - pathMillis - foreignMillis);
      confirm(
          pathMillis,
          queueMillis + lateMillis[mark % lateMillis.length],
          foreignMillis,
          Window.Use.FULL);
    }
    return queueMillis;
  }

  @ParameterizedTest(name = "{0} B/s, {1} ms, {2} ms of others, late by {3}")
  @CsvSource({
    "    2000, 200,    0, 0,                       405",
    "    8000, 200,    0, 0,                       215",
    "  125000,  80,    0, 0,                        58",
    "  125000, 600,    0, 0,                       123",
    " 1250000,  40,    0, 0,                        40",
    "50000000,   1,    0, 0,                        20",
    // Jitter, and a packet that is lost in every second round trip.
    "  125000,  80,    0, 90 40 0 70 95 20,         58",
    "  125000, 600,    0, 600 500 400 300 200 100 0 0 0 0 0 0 0 0, 123",
    // As much as others add, half as much again if it is a lot, and never more than 1.5 s.
    "  125000,  80,  100, 0,                       100",
    "  125000,  80,  400, 0,                       600",
    "  125000,  80, 3000, 0,                      1500"
  })
  void aFullLinkKeepsItsQueue(
      int rate, int pathMillis, int foreignMillis, String late, int queueMillis) {
    capacity.set(rate);
    int[] lateMillis = Arrays.stream(late.split(" ")).mapToInt(Integer::parseInt).toArray();

    assertEquals(
        queueMillis, (double) fill(rate, pathMillis, foreignMillis, lateMillis), 0.1 * queueMillis);
  }

  @ParameterizedTest(name = "{0} B/s")
  @CsvSource({"1200, 1500", "8000, 2800", "125000, 14600"})
  void aLinkStartsLikeTcpUnlessItIsNarrow(int rate, int bytes) {
    window.handleCapacity(rate);
    assertEquals(bytes, window.bytes());
  }

  @Test
  void aDelayThatShrinkingDoesNotShortenLeavesAFloor() {
    var unused = fill(MOBILE, 80, 0, 0);
    for (int mark = 0; mark < 2_000; mark++) {
      confirm(80, 140, 0, Window.Use.FULL);
    }
    assertEquals(6_000, window.bytes(), 100);
  }

  @Test
  void aLongQueueShrinksTheWindowAtOnceButOnlyWhileItStands() {
    var unused = fill(MOBILE, 80, 0, 0);
    int before = window.bytes();
    for (int mark = 0; mark < 16; mark++) {
      confirm(80, 500, 0, Window.Use.NONE);
    }
    assertTrue(window.bytes() < before / 3, window.bytes() + " bytes");

    confirm(80, 0, 0, Window.Use.NONE);
    assertEquals(before, window.bytes());
  }

  /** With floods in both directions, the rate of a narrow link swings. */
  @ParameterizedTest(name = "alone: {0}")
  @ValueSource(booleans = {true, false})
  void besideOtherFullLinksAPeakOfTheRateIsSoonForgotten(boolean alone) {
    capacity.set(18_000);
    for (int mark = -60; mark < 20; mark++) {
      nowNanos += 50 * MILLI;
      long bytes = mark == 0 ? 18_000 : 9_000;
      window.handleConfirmed(
          nowNanos,
          new Window.Sample(
              bytes, 500 * MILLI, 500 * MILLI, 496 * MILLI, 0, alone, Window.Use.FULL));
    }

    assertEquals(alone, window.bytesPerSecond() > 1.5 * 18_000, window.bytesPerSecond() + " B/s");
  }

  @Test
  void anIdleLinkKeepsAPartOfItsWindowAndOpensItForTheNextBurst() {
    var unused = fill(6_000_000, 80, 0, 0);
    for (int second = 0; second < 600; second++) {
      window.handleUnused(nowNanos, 0, true);
    }
    assertEquals(29_200, window.bytes());

    confirm(80, 0, 0, Window.Use.FULL);
    assertTrue(window.bytes() > 2 * 29_200, window.bytes() + " bytes");
  }

  @Test
  void lateMarksWithNextToNothingAheadLeaveTheWindowAlone() {
    var unused = fill(MOBILE, 80, 0, 0);
    int before = window.bytes();
    var late = new Window.Sample(127, 0, 900 * MILLI, 600 * MILLI, 0, false, Window.Use.FULL);
    for (int second = 1; second <= 20; second++) {
      window.handleConfirmed(nowNanos + second * 1_000L * MILLI, late);
    }
    assertEquals(before, window.bytes());
  }

  @Test
  void theWindowHasBounds() {
    var unused = fill(Integer.MAX_VALUE, 600, 0, 0);
    assertEquals(Window.MAX_BYTES, window.bytes());
    unused = fill(100, 600, 0, 0);
    assertEquals(Window.MIN_BYTES, window.bytes());
  }
}
