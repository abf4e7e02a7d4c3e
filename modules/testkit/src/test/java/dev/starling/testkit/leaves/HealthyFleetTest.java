package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.RestrictedFleet.A;
import static dev.starling.testkit.support.RestrictedFleet.B;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Quorum;
import dev.starling.core.leaf.LeafProblems.Reported;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.slice.Slices;
import dev.starling.swarm.internal.security.OwnPath;
import dev.starling.swarm.internal.security.OwnPath.Dates;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.RestrictedFleet;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** False alarms teach operators to ignore the true ones, so a fleet that works fires no alert. */
@Tag("full")
class HealthyFleetTest {
  private static final int DAYS = 3;

  /**
   * The second day and its night each outlast the wait of an alert. The calendar skips the rest.
   */
  private static final Duration LONG = ofMinutes(16);

  private static final Duration SHORT = ofMinutes(2);

  static LongStream seeds() {
    long first = Long.getLong("starling.firstSeed", 1);
    int seeds = Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 100 : 2);
    return LongStream.range(first, first + seeds);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noProblemLastsAsLongAsItsAlertWaits(long seed) throws IOException {
    HealthyFleet fleet = new HealthyFleet(seed);
    AlertWatch alerts = new AlertWatch(fleet.world, HealthyFleet.BASES);
    for (int day = 0; day < DAYS; day++) {
      Duration morning = fleet.swarm.elapsed();
      if (day > 0) {
        fleet.setSuspended(day == 1);
      }
      fleet.work(day == 1 ? LONG : SHORT);
      if (day == seed % DAYS) {
        fleet.rollOut();
      }
      fleet.parkAll();
      fleet.swarm.advance(day == 1 ? LONG : SHORT);
      fleet.skip(ofDays(1).minus(fleet.swarm.elapsed().minus(morning)));
    }
    fleet.assertAllWorkDone();
    assertEquals(Map.of(), alerts.fired(), "seed " + seed);
  }

  /** Each truck then holds a connection that was made with the former certificate of its base. */
  @Test
  void aChangeOfTheAuthorityFiresNoAlert() throws IOException {
    Star star = new Star(1);
    star.bases(Quorum.ONE, "base");
    star.leaf("truck", "base");
    star.awaitAll();
    World world = worldOf(star.swarm);
    AlertWatch alerts = new AlertWatch(world, List.of("base"));
    var withdrawn = ProblemCause.AUTHORITY_WITHDRAWN;
    on(world, "base", (core, now) -> core.problems().report(0, withdrawn, "truck", "old"));
    on(world, "truck", (core, now) -> core.problems().report(0, withdrawn, "base", "old"));
    star.swarm.advance(LONG);
    assertEquals(Map.of(), alerts.fired());
    // StarlingBaseUnreached takes the counted problems that are no faults for missed bases.
    assertEquals(
        List.of(),
        star.core("base").leafProblems().all().values().stream().map(Reported::count).toList());
  }

  /**
   * Like SPIRE, a tool makes an authority for a day, and signs with it for 20 hours. It renews a
   * certificate for an hour after half of that.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDailyAuthorityFiresAnAlertOnlyIfItsRotationStops(boolean stops) throws IOException {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add("base");
    swarm.start("base");
    AlertWatch alerts = new AlertWatch(worldOf(swarm), List.of("base"));
    Instant first = Instant.ofEpochMilli(worldOf(swarm).requireProcess("base").now().epochMillis());
    for (int minute = 0; minute < (stops ? 23 * 60 + 15 : 45 * 60); minute += 5) {
      Instant signed = first.plus(ofMinutes(minute / 30 * 30L));
      Instant made = first.plus(ofHours(stops ? 0 : minute / 60 / 20 * 20L));
      List<Dates> path =
          List.of(
              new Dates("base", signed, signed, signed.plus(ofHours(1))),
              new Dates("daily", made, made, made.plus(ofDays(1))));
      on(
          worldOf(swarm),
          "base",
          (core, now) -> OwnPath.show(core.problems(), now.epochMillis(), path));
      swarm.advance(ofMinutes(5));
    }
    assertEquals(
        stops ? Set.of("Alert[name=StarlingCertificateExpires, kind=CERTIFICATE]") : Set.of(),
        alerts.fired().keySet());
  }

  /** The former base takes up to a minute and a half to miss a truck on such a radio. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restartsOnACrowdedRadioAreNoTwins(boolean inSlices) throws IOException {
    CrowdedRadio radio = new CrowdedRadio(inSlices);
    // Only the other base is judged by the alerts, since the crowd is a true problem.
    AlertWatch alerts = new AlertWatch(worldOf(radio.swarm), List.of(B));
    for (String truck : radio.trucks.subList(0, 10)) {
      radio.swarm.cutPower(truck);
      radio.swarm.cut(truck, A);
      radio.swarm.advance(ofSeconds(3));
      radio.swarm.heal(truck, B);
      radio.swarm.start(truck);
      assertFalse(
          radio.swarm.advanceUntil(
              () -> radio.tellsOfTwins(A, truck) || radio.tellsOfTwins(B, truck), ofSeconds(100)),
          truck);
      assertTrue(radio.swarm.node(B).monitor().health(truck).orElseThrow().connected());
    }
    assertEquals(Map.of(), alerts.fired());
  }

  @Test
  void twinsOnACrowdedRadioFireAnAlert() throws IOException {
    CrowdedRadio radio = new CrowdedRadio(false);
    AlertWatch alerts = new AlertWatch(worldOf(radio.swarm), List.of(B));
    String truck = radio.trucks.get(0);
    worldOf(radio.swarm).addTwin("truck-clone", truck);
    radio.start("truck-clone", B, it -> {});
    assertTrue(
        radio.swarm.advanceUntil(
            () -> radio.tellsOfTwins(A, truck) && radio.tellsOfTwins(B, truck), ofSeconds(110)));
    radio.swarm.advance(LONG);
    assertEquals(Set.of("Alert[name=StarlingProblem, kind=PEER]"), alerts.fired().keySet());
  }

  /** Twelve trucks share a narrow radio to one base. The other base is out of their range. */
  private static final class CrowdedRadio extends RestrictedFleet {
    final List<String> trucks =
        IntStream.range(0, 12).mapToObj(i -> "truck" + i + "@fleet").toList();

    CrowdedRadio(boolean inSlices) {
      if (inSlices) {
        worldOf(swarm).setSlices(new Slices(0, 1));
      }
      trucks.forEach(swarm::add);
      start(A, B);
      swarm
          .channel(Stream.concat(Stream.of(A), trucks.stream()).toArray(String[]::new))
          .rate(19_200)
          .roundTrip(Duration.ofMillis(100));
      for (String truck : trucks) {
        swarm.cut(truck, B);
        start(truck, A + "," + B, it -> {});
        swarm.advance(ofSeconds(5));
      }
      swarm.advance(ofMinutes(3));
      assertTrue(reports(A, "channel-crowded"));
    }

    boolean tellsOfTwins(String base, String truck) {
      return swarm.node(base).problems().stream()
          .anyMatch(it -> it.about().equals("twin of " + truck));
    }
  }

  private static void on(World world, String node, BiConsumer<SwarmCore, Now> input) {
    world.requireProcess(node).input(CoreInput.TIMER, input);
  }

  @Test
  void brokenDisksFireTheAlerts() throws IOException {
    HealthyFleet fleet = new HealthyFleet(2);
    AlertWatch alerts = new AlertWatch(fleet.world, HealthyFleet.BASES);
    for (String node : List.of("base@c", "truck1@fleet")) {
      fleet.world.disks().stall(node, ofDays(1));
      var unused =
          fleet.swarm.node(node).map("places", String.class, Integer.class).put("truck1", 1);
    }
    fleet.swarm.advance(LONG);
    assertEquals(
        Set.of("Alert[name=StarlingProblem, kind=DISK]", "Alert[name=StarlingLeafProblem, kind=]"),
        alerts.fired().keySet());
  }
}
