package dev.starling.testkit.links;

import static dev.starling.testkit.links.LifetimeRig.DIRECT;
import static dev.starling.testkit.links.LifetimeRig.NO_LIFETIME;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.links.LifetimeRig.Arrival;
import dev.starling.testkit.links.LifetimeRig.Way;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message with a lifetime passes other topics, but only where it would expire behind them. */
@Tag("full")
class PassingTest {
  private final LifetimeRig rig = new LifetimeRig();

  @ParameterizedTest(name = "{0}, {1} kbit/s: {6} of {7} bytes beside {3} of {4} for {5} ms")
  @CsvSource({
    "LEAF, 2000, 40, camera, 40000, 2000, pose, 30",
    "CONNECTED, 1000, 80, camera, 200000, 2000, direct, 30",
    "CONNECTED, 1000, 80, direct, 40000, 0, pose, 30",
    "CONNECTED, 1000, 80, camera, 100000, 500, pose, 30",
    "CONNECTED, 1000, 80, direct, 500, 2000, pose, 500",
    "CONNECTED, 1000, 80, camera, 20000, 2000, pose, 4000",
    "CONNECTED, 1000, 600, camera, 40000, 2000, pose, 30",
    "CONNECTED, 64, 200, camera, 10000, 3000, pose, 30",
    "TO_RELAY, 1000, 80, camera, 40000, 2000, pose, 30",
    "FROM_RELAY, 2000, 40, camera, 40000, 9000, pose, 30"
  })
  void picturesDoNotStarvePoses(
      Way way,
      int kilobits,
      int roundTripMillis,
      String pictures,
      int pictureBytes,
      int pictureMillis,
      String poses,
      int poseBytes) {
    rig.start(way, kilobits, roundTripMillis);
    int bytesPerSecond = kilobits * 125;
    int offeredPerTick = 2 * bytesPerSecond / LifetimeRig.TICKS_PER_SECOND;
    for (int round = 0; round < 2; round++) {
      rig.arrivals.clear();
      rig.run(
          15,
          tick -> {
            for (int i = tick * offeredPerTick / pictureBytes;
                i < (tick + 1) * offeredPerTick / pictureBytes;
                i++) {
              rig.send(pictures, pictureBytes, pictureMillis);
            }
            if (tick % 2 == 0) {
              rig.send(poses, poseBytes, 500);
            }
          });
      rig.swarm.advance(ofSeconds(25));
      assertTrue(rig.count(poses) >= 135, rig.count(poses) + " of 150");
      assertTrue(rig.count(pictures) * pictureBytes > 15 * bytesPerSecond / 2);
    }
  }

  @ParameterizedTest
  @CsvSource({"CONNECTED, 0", "CONNECTED, 4000", "FROM_RELAY, 4000"})
  void whatArrivesInTimeKeepsItsOrder(Way way, int lifetimeMillis) {
    rig.start(way, 1_000, 80);
    for (int i = 0; i < 8; i++) {
      rig.send("camera", 40_000, 60_000);
      rig.send("pose", 30, lifetimeMillis);
      rig.swarm.advance(ofMillis(1));
    }
    rig.swarm.advance(ofSeconds(10));

    assertEquals(
        IntStream.range(0, 16).boxed().toList(),
        rig.arrivals.stream().map(Arrival::number).toList());
  }

  @ParameterizedTest
  @CsvSource({"CONNECTED", "TO_RELAY", "FROM_RELAY"})
  void eachTopicAndTheDirectMessagesKeepTheirOrder(Way way) {
    rig.start(way, 256, 80);
    List<String> topics = List.of(DIRECT, "pose", "camera");
    Random random = new Random(1);
    rig.run(
        60,
        tick ->
            rig.send(
                topics.get(random.nextInt(3)),
                random.nextInt(15) == 0 ? 25_000 : 50,
                100 * random.nextInt(30)));
    rig.swarm.advance(ofSeconds(20));

    // A subscriber discards what was overtaken, so that would be missing here.
    assertEquals(
        rig.sent,
        topics.stream().mapToInt(rig::count).sum()
            + rig.swarm.nodes().stream().mapToLong(rig::expired).sum());
  }

  @Test
  void aFloodWithALifetimeDoesNotStarveAStreamWithout() {
    rig.start(Way.CONNECTED, 1_000, 80);
    rig.run(
        30,
        tick -> {
          rig.send(DIRECT, 4_000, NO_LIFETIME);
          rig.send("camera", 8_000, 1_000);
        });

    assertTrue(rig.oldestMillis() < 2_000, rig.oldestMillis() + " ms");
  }
}
