package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.LinkedPair;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.Results;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests critical messages on a link of 10 Mbit/s that is full of other messages. */
class ThrottledLinkTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int COUNT = LONG ? 500 : 60;
  private static final long BYTES_A_SECOND = 10_000_000 / 8;

  /**
   * Size of each socket buffer. Together with the queue of the link, they delay a message by up to
   * 16 ms.
   */
  private static final int BUFFER_BYTES = 16 * 1024;

  /** Ten times the delay on a quiet machine, and much less than behind the other messages. */
  private static final long MAX_DELAY_MICROS = 150_000;

  private static final OverlayProcess.Times TIMES = OverlayProcess.Times.DEFAULT;

  @ParameterizedTest
  @ValueSource(ints = {200, 10_000, 1_000_000})
  @Tag("long")
  void criticalMessagesOvertakeOthersWithALengthOf(int chars) throws Exception {
    try (LinkedPair pair = new LinkedPair(TIMES, BUFFER_BYTES)) {
      pair.link.bytesASecond(BYTES_A_SECOND);
      long idle = percentile(roundTrips(pair), 50);
      pair.a.act("flood " + LinkedPair.B + " " + chars);
      Await.until(
          "the link is full",
          Duration.ofSeconds(30),
          () -> Long.parseLong(pair.a.ask("flooded").split(" ")[0]) * chars > 500_000);
      long startNanos = System.nanoTime();
      long before = sent(pair.a.ask("flooded"));
      List<Long> full = roundTrips(pair);
      String flooded = pair.a.ask("flood-end");
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      assertEquals("0", flooded.split(" ")[1], "dropped");
      String rate = String.format("%.2f MB/s", (sent(flooded) - before) * chars / seconds / 1e6);
      Results.record(
          "critical round trips over 10 Mbit/s full of messages of " + chars + " B, ms",
          String.format(
              "idle p50 %.1f; full p50 %.1f, p90 %.1f, p99 %.1f, max %.1f; other messages %s",
              idle / 1e3,
              percentile(full, 50) / 1e3,
              percentile(full, 90) / 1e3,
              percentile(full, 99) / 1e3,
              percentile(full, 100) / 1e3,
              rate));
      assertTrue(
          percentile(full, 50) <= idle + MAX_DELAY_MICROS,
          "µs: idle " + idle + ", on the full link " + full + ", bulk " + rate);
    }
  }

  private static long sent(String flooded) {
    return Long.parseLong(flooded.split(" ")[0]);
  }

  /** Returns the measured round trips in µs, in ascending order. */
  private static List<Long> roundTrips(LinkedPair pair) {
    return Stream.of(pair.a.ask("round-trips " + LinkedPair.B + " " + COUNT).split(","))
        .map(Long::parseLong)
        .sorted()
        .toList();
  }

  private static long percentile(List<Long> ascending, int percent) {
    return ascending.get(Math.max(0, (ascending.size() * percent + 99) / 100 - 1));
  }
}
