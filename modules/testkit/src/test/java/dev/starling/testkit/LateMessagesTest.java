package dev.starling.testkit;

import static dev.starling.testkit.LifetimeRig.DIRECT;
import static dev.starling.testkit.LifetimeRig.NO_LIFETIME;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.HealthConfig;
import dev.starling.core.api.OverlayConfig;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.testkit.LifetimeRig.Way;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Receivers drop what an outage has held up beyond its lifetime, and nothing else. */
@Tag("full")
class LateMessagesTest {
  private final LifetimeRig rig = new LifetimeRig();

  @ParameterizedTest
  @CsvSource({
    "CONNECTED, direct, 1000, 80, 10, 2700",
    "CONNECTED, pose, 64, 200, 6, 3200",
    "LEAF, pose, 1000, 80, 10, 2700",
    "TO_RELAY, direct, 1000, 80, 4, 2700",
    "FROM_RELAY, pose, 1000, 80, 10, 2700"
  })
  void commandsDoNotOutliveAFade(
      Way way, String topic, int kilobits, int roundTripMillis, int fadeSeconds, int mostMillis) {
    VirtualLink link = rig.start(way, kilobits, roundTripMillis);
    String receiver = way == Way.TO_RELAY ? "relay" : "b";
    for (int round = 0; round < 2; round++) {
      long expired = rig.expired(receiver);
      link.fade(ofSeconds(fadeSeconds));
      rig.swarm.stepClock(round == 0 ? "a" : "b", ofHours(round == 0 ? 1 : -1));
      rig.run(fadeSeconds + 10, tick -> rig.send(topic, 30, 200));
      int before = rig.count(topic);
      rig.run(2, tick -> rig.send(topic, 30, 200));
      rig.swarm.advance(ofSeconds(3));

      assertTrue(rig.oldestMillis() < mostMillis, rig.oldestMillis() + " ms");
      assertTrue(rig.expired(receiver) > expired);
      assertTrue(rig.count(topic) >= before + 40);
    }
    if (!topic.equals(DIRECT)) {
      assertEquals(rig.sent, rig.count(topic) + rig.missed);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 100_000})
  void aSingleMessageIsJudgedByItsOwnLifetime(int bytes) {
    VirtualLink link = rig.start(Way.LEAF, 1_000, 80);
    for (int round = 1; round <= 3; round++) {
      link.fade(ofSeconds(8));
      rig.send(DIRECT, bytes, 500);
      rig.send("pose", 30, 30_000);
      rig.send("camera", 30, NO_LIFETIME);
      rig.swarm.advance(ofSeconds(40));

      assertEquals(
          List.of(0, round, round),
          List.of(rig.count(DIRECT), rig.count("pose"), rig.count("camera")));
      assertEquals(round, rig.expired("b"));
    }
  }

  @ParameterizedTest(name = "{0} kbit/s, {1} ms, {2} bytes, {4} downloads, pacing {5}")
  @CsvSource({
    "64, 200, 100000, 400, 0, true",
    "64, 200, 100000, 400, 0, false",
    "5, 600, 3000, 300, 0, true",
    "64, 3000, 5000, 100, 0, true",
    "64, 200, 1600, 2, 0, false",
    "128, 200, 30, 2, 1, true",
    "128, 200, 30, 200, 1, true"
  })
  void aSteadyLinkLosesNothing(
      int kilobits, int roundTripMillis, int bytes, int everyTicks, int downloads, boolean pacing) {
    rig.swarm.setPacing(pacing);
    rig.start(Way.CONNECTED, kilobits, roundTripMillis).otherTraffic(downloads);
    rig.run(
        90,
        tick -> {
          if (tick % everyTicks == 0) {
            rig.send(DIRECT, bytes, 200);
          }
        });

    assertEquals(0, rig.expired("b"), "beside " + rig.count(DIRECT));
    assertTrue(rig.oldestMillis() > 2_500, rig.oldestMillis() + " ms");
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 120})
  void vehiclesThatShareARadioMayAllSendAtOnce(int idleSeconds) {
    VirtualSwarm swarm = rig.swarm;
    List<String> vehicles = IntStream.range(0, 12).mapToObj(i -> "v" + i).toList();
    swarm.add("base");
    vehicles.forEach(swarm::add);
    vehicles.forEach(
        name -> swarm.world().setLeaf(name, HealthConfig.DEFAULT, OverlayConfig.DEFAULT, "base"));
    String[] all = swarm.nodes().toArray(String[]::new);
    swarm.channel(all).rate(64_000).roundTrip(ofMillis(200));
    swarm.start(all);
    int[] arrived = {0};
    swarm.nodes().forEach(name -> swarm.node(name).comms().onMessage(message -> arrived[0]++));
    swarm.advance(ofSeconds(idleSeconds));
    Random random = new Random(1);
    for (int round = 0; round < 6; round++) {
      for (String name : vehicles) {
        byte[] noise = new byte[2_800];
        random.nextBytes(noise);
        boolean up = round % 2 == 0;
        swarm
            .node(up ? name : "base")
            .comms()
            .send(up ? "base" : name, Value.from(noise), Priority.HIGH, ofMillis(200));
      }
      swarm.advance(ofSeconds(60));
    }

    assertEquals(6 * vehicles.size(), arrived[0]);
  }

  @Test
  void aStandbyAgesOnlyWhatWasUnderWay() {
    rig.start(Way.LEAF, 1_000, 80);
    for (int round = 1; round <= 2; round++) {
      rig.swarm.world().requireProcess("a").standBy(() -> rig.swarm.advance(ofSeconds(8)));
      rig.send(DIRECT, 30, 200);
      rig.swarm.advance(ofSeconds(20));
      rig.send(DIRECT, 30, 200);
      rig.swarm.world().requireProcess("b").standBy(() -> rig.swarm.advance(ofSeconds(8)));
      rig.swarm.advance(ofSeconds(20));

      assertEquals(round, rig.count(DIRECT));
      assertTrue(rig.oldestMillis() < 1_000);
    }
  }
}
