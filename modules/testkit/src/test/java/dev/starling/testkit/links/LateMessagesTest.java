package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.links.LifetimeRig.DIRECT;
import static dev.starling.testkit.links.LifetimeRig.NO_LIFETIME;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Lane;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.links.LifetimeRig.Way;
import dev.starling.testkit.support.SeveralSeeds;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Receivers drop what an outage has held up beyond its lifetime, but not what is merely slow. */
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

  @ParameterizedTest(name = "{0} kbit/s, {1} ms, {2} bytes, pacing {4}")
  @CsvSource({
    "64, 200, 100000, 400, true",
    "64, 200, 100000, 400, false",
    "5, 600, 3000, 300, true",
    "64, 3000, 5000, 100, true",
    "64, 200, 1600, 2, false"
  })
  void aSteadyLinkLosesNothing(
      int kilobits, int roundTripMillis, int bytes, int everyTicks, boolean pacing) {
    rig.swarm.setPacing(pacing);
    rig.start(Way.CONNECTED, kilobits, roundTripMillis);
    sendSteadily(rig, bytes, everyTicks);
    assertEquals(0, rig.expired("b"), "beside " + rig.count(DIRECT));
  }

  /** In one seed of a hundred, the download stalls the connection for 11 s, which is an outage. */
  @ParameterizedTest
  @ValueSource(ints = {2, 200})
  void aLinkBesideADownloadLosesNothing(int everyTicks) {
    SeveralSeeds seeds = SeveralSeeds.allButOneOfFour();
    seeds.judge(seed -> {
      LifetimeRig own = new LifetimeRig(seed);
      own.swarm.setPacing(true);
      own.start(Way.CONNECTED, 128, 200).otherTraffic(1);
      sendSteadily(own, 30, everyTicks);
      seeds.expect(own.expired("b") == 0, own.expired("b") + " expired");
    });
  }

  private static void sendSteadily(LifetimeRig rig, int bytes, int everyTicks) {
    rig.run(
        90,
        tick -> {
          if (tick % everyTicks == 0) {
            rig.send(DIRECT, bytes, 200);
          }
        });
    assertTrue(rig.oldestMillis() > 2_500, rig.oldestMillis() + " ms");
  }

  /**
   * A message that exceeds its window meets the queue of the burst three times: with its first
   * part, with the receipt, and with its rest. Other seeds can lose it; the next test covers those.
   */
  @ParameterizedTest
  @CsvSource({"2, 100", "1, 116"})
  void vehiclesThatShareARadioMayAllSendAtOnce(long seed, int idleSeconds) {
    Radio radio = new Radio(seed, idleSeconds);
    for (int round = 0; round < 6; round++) {
      radio.burst(round % 2 == 0);
    }

    assertEquals(6 * Radio.VEHICLES, radio.arrived);
    assertTrue(radio.oldestMillis > 10_000, "no message took twice as long as the bytes of all");
  }

  @Test
  void aBurstOnARadioLosesNoMoreThanTheMessagesThatLeaveInParts() {
    SeveralSeeds.allButOneOfFour()
        .judge(seed -> {
          Radio radio = new Radio(seed, 120);
          for (int round = 0; round < 6; round++) {
            radio.burst(round % 2 == 0);
          }
          assertTrue(radio.unfinished < 3 * Radio.VEHICLES, "most messages must leave whole");
        });
  }

  /** A base and its vehicles on a channel that needs 5 s for one message of each. */
  private static final class Radio {
    static final int VEHICLES = 12;

    private final List<String> vehicles =
        IntStream.range(0, VEHICLES).mapToObj(i -> "v" + i).toList();
    private final Random random = new Random(1);
    private final VirtualSwarm swarm;
    private long burstMillis;
    private int sent;
    int arrived;
    int unfinished;
    long oldestMillis;

    Radio(long seed, int idleSeconds) {
      swarm = new VirtualSwarm(seed, true);
      swarm.add("base");
      vehicles.forEach(swarm::add);
      vehicles.forEach(name ->
          worldOf(swarm).setLeaf(name, HealthConfig.DEFAULT, OverlayConfig.DEFAULT, "base"));
      String[] all = swarm.nodes().toArray(String[]::new);
      swarm.channel(all).rate(64_000).roundTrip(ofMillis(200));
      worldOf(swarm).start(all);
      swarm.nodes().forEach(name -> swarm.node(name).comms().onMessage(message -> noteArrival()));
      swarm.advance(ofSeconds(idleSeconds));
    }

    private void noteArrival() {
      arrived++;
      oldestMillis = Math.max(oldestMillis, swarm.elapsed().toMillis() - burstMillis);
    }

    /** Sends a message from or to each vehicle, and checks what holds with any seed. */
    void burst(boolean up) {
      burstMillis = swarm.elapsed().toMillis();
      for (String name : vehicles) {
        byte[] noise = new byte[2_800];
        random.nextBytes(noise);
        swarm
            .node(up ? name : "base")
            .comms()
            .send(up ? "base" : name, Value.from(noise), Priority.HIGH, ofMillis(200));
        sent++;
      }
      swarm.advance(ofMillis(50));
      long inParts =
          vehicles.stream()
              .filter(name -> up ? isWriting(name, "base") : isWriting("base", name))
              .count();
      unfinished += (int) inParts;
      int before = arrived;
      swarm.advance(ofSeconds(60).minusMillis(50));

      assertTrue(arrived - before >= VEHICLES - inParts, "a message that left whole was lost");
      long expired =
          swarm.nodes().stream().mapToLong(name -> core(name).comms().expiredMessages()).sum();
      assertEquals(sent, arrived + expired, "each loss is counted");
    }

    private boolean isWriting(String from, String to) {
      return core(from).links().isWriting(to, Lane.HIGH);
    }

    private SwarmCore core(String name) {
      return worldOf(swarm).requireProcess(name).core();
    }
  }

  @Test
  void aStandbyAgesOnlyWhatWasUnderWay() {
    rig.start(Way.LEAF, 1_000, 80);
    for (int round = 1; round <= 2; round++) {
      worldOf(rig.swarm).requireProcess("a").standBy(() -> rig.swarm.advance(ofSeconds(8)));
      rig.send(DIRECT, 30, 200);
      rig.swarm.advance(ofSeconds(20));
      rig.send(DIRECT, 30, 200);
      worldOf(rig.swarm).requireProcess("b").standBy(() -> rig.swarm.advance(ofSeconds(8)));
      rig.swarm.advance(ofSeconds(20));

      assertEquals(round, rig.count(DIRECT));
      assertTrue(rig.oldestMillis() < 1_000);
    }
  }
}
