package dev.starling.benchmarks.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PipeTest {
  private static final long MILLI = 1_000_000;

  private final Pipe radio = new Pipe(Profile.RADIO, true, new Random(1), 0);

  @Test
  void aPacketWaitsForThoseBeforeItAndThenForHalfTheRoundTrip() {
    assertEquals(OptionalLong.of(200 * MILLI), radio.arrivalNanos(0, 800));
    assertEquals(OptionalLong.of(300 * MILLI), radio.arrivalNanos(50 * MILLI, 800));
    assertEquals(OptionalLong.of(1_200 * MILLI), radio.arrivalNanos(1_000 * MILLI, 800));
    assertEquals(2_400, radio.bytes());
  }

  @Test
  void aFullBufferDropsPacketsUntilThereIsRoom() {
    assertEquals(
        64, IntStream.range(0, 100).filter(i -> radio.arrivalNanos(0, 1_000).isPresent()).count());
    assertEquals(OptionalLong.of(8_225 * MILLI), radio.arrivalNanos(125 * MILLI, 1_000));
  }

  @Test
  void jitterKeepsTheOrderAndItsRange() {
    Pipe pipe = new Pipe(Profile.MOBILE.withJitter(5, 100), true, new Random(1), 0);
    LongSummaryStatistics extraMillis = new LongSummaryStatistics();
    long last = 0;
    for (long now = 0; now < 100_000 * MILLI; now += 10 * MILLI) {
      long arrival = pipe.arrivalNanos(now, 125).orElseThrow();
      assertTrue(arrival >= last);
      extraMillis.accept((arrival - now) / MILLI - 41);
      last = arrival;
    }
    assertEquals(5, extraMillis.getMin());
    assertEquals(100, extraMillis.getMax());
  }

  @Test
  void aRecordingCarriesOnePacketInEachSlotAndRepeats(@TempDir Path folder) throws IOException {
    try (var out = new GZIPOutputStream(Files.newOutputStream(folder.resolve("drive.up.gz")))) {
      out.write("10\n10\n999\n".getBytes(StandardCharsets.US_ASCII));
    }
    Profile link = Recording.linksIn(folder).get(0);
    Pipe pipe = new Pipe(link, true, new Random(1), 0);

    assertEquals(4_500, link.bytesPerSecond());
    for (long millis : new long[] {30, 30, 30, 1_019, 1_030}) {
      assertEquals(OptionalLong.of(millis * MILLI), pipe.arrivalNanos(0, 1_000));
    }
    assertEquals(
        245, IntStream.range(0, 300).filter(i -> pipe.arrivalNanos(0, 1_000).isPresent()).count());
    assertEquals(OptionalLong.of(101_019 * MILLI), pipe.arrivalNanos(100_011 * MILLI, 1));
  }

  @Test
  void aCutPipeCarriesNothing() {
    radio.setCut(true);

    assertEquals(OptionalLong.empty(), radio.arrivalNanos(0, 100));
    assertEquals(0, radio.bytes());
  }

  @Test
  void lostPacketsHaveUsedTheLink() {
    Pipe satellite = new Pipe(Profile.SATELLITE, true, new Random(1), 0);
    long lost =
        IntStream.range(0, 10_000)
            .filter(i -> satellite.arrivalNanos(i * MILLI, 100).isEmpty())
            .count();

    assertEquals(200, (double) lost, 40);
    assertEquals(1_000_000, satellite.bytes());
  }
}
