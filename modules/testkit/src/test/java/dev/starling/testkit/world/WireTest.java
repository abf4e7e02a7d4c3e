package dev.starling.testkit.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The model of TCP on links with bottlenecks. */
class WireTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private World world = world(1);

  private static World world(long seed) {
    return new World(
        new WorldSettings(
            seed,
            true,
            false,
            OverlayConfig.DEFAULT,
            TopologyConfig.DEFAULT,
            false,
            false,
            List.of()));
  }

  private void shape(String host, long kbit, long roundTripMillis, double loss, long buffer) {
    for (Bottleneck way :
        List.of(world.bottlenecks().uplink(host), world.bottlenecks().downlink(host))) {
      way.setRate(kbit * 1_000);
      way.setDelay(Duration.ofMillis(roundTripMillis / 2));
      way.setLoss(loss);
      way.setBuffer(buffer);
    }
  }

  private Wire.Lane lane(String from, String to) {
    return world.network().wire(from, to).newLane();
  }

  /** Offers more than any link of this test carries; returns the count of bytes that arrive. */
  private long[] flood(String from, String to) {
    long[] arrived = {0};
    Wire.Lane lane = lane(from, to);
    for (int frame = 0; frame < 12_000; frame++) {
      lane.send(() -> arrived[0] += 1_000, 945);
    }
    return arrived;
  }

  /** Between real nodes with these names, Linux sent packets of 117, 52, 126, 117 and 52 bytes. */
  @Test
  void anExchangeOfPingsCostsWhatItDoesOnLinux() {
    Bottleneck channel = world.bottlenecks().channel(Set.of("a", "b"));
    channel.setDelay(Duration.ofMillis(40));
    world.network().wire("a", "b").simulateInDetail("base@127.0.0.1");
    world.network().wire("b", "a").simulateInDetail("truck@127.0.0.1");
    Wire.Lane there = lane("a", "b");
    Wire.Lane back = lane("b", "a");
    there.pairWith(back);

    for (int second = 0; second < 30; second++) {
      long before = channel.carriedBytes();
      there.send(() -> back.send(() -> there.send(() -> {}, 8), 16), 8);
      world.advance(Duration.ofSeconds(1));
      if (second > 0) {
        assertEquals(464, channel.carriedBytes() - before);
      }
    }
  }

  /** The last column is what a socket of Linux with CUBIC carried in 90 s, in bytes per second. */
  @ParameterizedTest
  @CsvSource({
    "10, 500, 0, 16000, 1142",
    "64, 200, 0, 64000, 7707",
    "64, 200, 0.05, 64000, 7337",
    "1000, 80, 0, 125000, 120617",
    "1000, 80, 0, 8000, 120570",
    "1000, 80, 0.01, 125000, 114247",
    "1000, 600, 0.02, 125000, 38805"
  })
  void carriesAboutAsMuchAsARealSocket(
      long kbit, long millis, double loss, long buffer, double real) {
    long bytes = 0;
    for (int seed = 0; seed < 5; seed++) {
      world = world(seed);
      shape("b", kbit, millis, loss, buffer);
      long[] arrived = flood("a", "b");
      world.advance(Duration.ofSeconds(90));
      bytes += arrived[0];
    }
    assertEquals(real, bytes / (5 * 90.0), real * (loss > 0 ? 0.25 : 0.1));
  }

  @Test
  void framesArriveOnceAndInOrderDespiteLoss() {
    shape("b", 64, 200, 0.2, 3_000);
    Wire.Lane lane = lane("a", "b");
    List<Integer> arrived = new ArrayList<>();
    List<Integer> sent = IntStream.range(0, 300).boxed().toList();
    for (int number : sent) {
      lane.send(() -> arrived.add(number), number * 37 % 4_000);
      world.advance(Duration.ofMillis(100));
    }
    world.advance(Duration.ofHours(2));

    assertEquals(sent, arrived);
  }

  @Test
  void connectionsShareTheLinkOfAHost() {
    shape("b", 1_000, 80, 0, 30_000);
    long[] first = flood("a", "b");
    long[] second = flood("c", "b");
    world.advance(MINUTE);

    assertEquals(120_000, (first[0] + second[0]) / 60.0, 5_000);
    assertTrue(Math.min(first[0], second[0]) / 60 > 20_000, first[0] + " and " + second[0]);
  }

  @Test
  void aFrameCostsItsHeadersAndAnAcknowledgement() {
    shape("b", 64, 200, 0, 64_000);
    lane("a", "b").send(() -> {}, 100);
    world.advance(MINUTE);

    assertEquals(100 + 55 + 52, world.bottlenecks().downlink("b").carriedBytes());
    assertEquals(52, world.bottlenecks().uplink("b").carriedBytes());
  }

  @Test
  void partsOfAFrameCountAsTraffic() {
    shape("b", 64, 200, 0, 64_000);
    Wire.Lane lane = lane("a", "b");
    long[] lastBytesNanos = {0};
    lane.onBytes = () -> lastBytesNanos[0] = world.nowNanos();
    lane.send(() -> {}, 1_000_000);
    world.advance(Duration.ofSeconds(3));

    assertEquals(3e9, (double) lastBytesNanos[0], 0.2e9);
  }

  @Test
  void aLongCutDelaysTrafficBeyondItsEnd() {
    shape("b", 1_000, 80, 0, 125_000);
    long[] arrived = flood("a", "b");
    world.advance(Duration.ofSeconds(1));
    world.cut("a", "b");
    world.advance(Duration.ofSeconds(30));
    long before = arrived[0];
    world.heal("a", "b");

    world.advance(Duration.ofSeconds(1));
    assertEquals(before, arrived[0]);
    assertTrue(world.advanceUntil(() -> arrived[0] > before + 500_000, MINUTE));
  }
}
