package dev.starling.benchmarks.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PipeTest {
  private static final long MILLI = 1_000_000;

  private final Pipe radio = new Pipe(Profile.RADIO, new Random(1), 0);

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
  void aCutPipeCarriesNothing() {
    radio.setCut(true);

    assertEquals(OptionalLong.empty(), radio.arrivalNanos(0, 100));
    assertEquals(0, radio.bytes());
  }

  @Test
  void lostPacketsHaveUsedTheLink() {
    Pipe satellite = new Pipe(Profile.SATELLITE, new Random(1), 0);
    long lost =
        IntStream.range(0, 10_000)
            .filter(i -> satellite.arrivalNanos(i * MILLI, 100).isEmpty())
            .count();

    assertEquals(200, (double) lost, 40);
    assertEquals(1_000_000, satellite.bytes());
  }
}
