package dev.starling.testkit.links;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.links.LifetimeRig.Note;
import dev.starling.testkit.support.SeveralSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stream of 2.5 Mbit/s on Wi-Fi that becomes busy or slow. */
@Tag("full")
class ChangingWifiTest {
  private VirtualSwarm swarm = new VirtualSwarm(3, true);
  private final Random random = new Random(3);
  private final List<Long> streamMillis = new ArrayList<>();
  private final List<Long> alarmMillis = new ArrayList<>();
  private List<String> peers = List.of();

  private VirtualLink link(int bitsPerSecond, String... others) {
    peers = List.of(others);
    swarm.add("a");
    swarm.add(others);
    return swarm.link("a").rate(bitsPerSecond).roundTrip(ofMillis(4)).buffer(250_000);
  }

  private void start() {
    swarm.start(swarm.nodes().toArray(String[]::new));
    for (String peer : peers) {
      swarm
          .node(peer)
          .comms()
          .onMessage(message ->
              (message.priority() == Priority.HIGH ? streamMillis : alarmMillis)
                  .add(swarm.elapsed().toMillis() - message.body().as(Note.class).sentMillis()));
    }
    swarm.advance(ofSeconds(30));
  }

  private void stream(int millis) {
    for (int i = 0; i < millis / 25; i++) {
      send(peers.get(i % peers.size()), 8_000, Priority.HIGH);
      if (i % 20 == 7) {
        send("b", 9, Priority.CRITICAL);
      }
      swarm.advance(ofMillis(25));
    }
  }

  private void send(String to, int bytes, Priority priority) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    swarm
        .node("a")
        .comms()
        .send(to, Value.from(new Note(0, swarm.elapsed().toMillis(), noise)), priority);
  }

  private static void assertWithin(long mostMillis, int percent, List<Long> millis) {
    long took = millis.stream().sorted().toList().get((millis.size() - 1) * percent / 100);
    assertTrue(took <= mostMillis, took + " ms");
    millis.clear();
  }

  @Test
  void theStreamKeepsUpWhenJitterSetsIn() {
    VirtualLink link = link(10_000_000, "b", "c");
    start();
    for (int round = 0; round < 2; round++) {
      link.jitter(ofMillis(5), ofMillis(100));
      stream(25_000);
      link.jitter(ofMillis(0), ofMillis(0));
      swarm.advance(ofSeconds(60));

      assertWithin(210, 90, streamMillis); // Twice as long as without pacing.
    }
  }

  @Test
  void ourQueueOnAHalfDuplexLinkIsNoJitter() {
    link(1_000_000, "b").halfDuplex(ofMillis(1));
    start();
    stream(10_000);

    assertWithin(120, 90, alarmMillis);
  }

  @Test
  void aFallDuringJitterFindsLittleUnderWay() {
    SeveralSeeds seeds = SeveralSeeds.medianOfNine();
    seeds.judge(seed -> {
      long millis = longestAlarmMillisAfterAFall(seed);
      seeds.expect(millis <= 2_000, millis + " ms");
    });
  }

  private long longestAlarmMillisAfterAFall(long seed) {
    swarm = new VirtualSwarm(seed, true);
    alarmMillis.clear();
    VirtualLink link = link(10_000_000, "b", "c");
    start();
    link.jitter(ofMillis(5), ofMillis(100));
    stream(8_000);
    link.rate(256_000);
    stream(3_000);
    swarm.advance(ofSeconds(10));
    return Collections.max(alarmMillis);
  }

  @Test
  void theStreamDoesNotBlockALinkWhoseRateHasFallen() {
    VirtualLink link = link(20_000_000, "b").halfDuplex(ofMillis(5));
    start();
    for (int round = 0; round < 4; round++) {
      stream(8_750);
      link.rate(64_000);
      stream(3_000);
      swarm.advance(ofSeconds(20));
      link.rate(20_000_000);
      swarm.advance(ofSeconds(60));

      assertWithin(8_000, 100, alarmMillis);
    }
  }
}
