package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.Starts;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The age of positions, and the bytes that shared data cost, on links with a rate and a delay. */
@Tag("full")
class DataOnSlowLinksTest {
  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final double SYNC_SECONDS = 0.5;

  /** A position on the wire, with its share of the headers of packets. */
  private static final int POSITION_BYTES = 100;

  record Position(double lat, double lon, double alt, double heading, long millis) {}

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final Random random = new Random(1);

  /** Starts the nodes. The last one has a slow link, which is returned. */
  private VirtualLink start(int bitsPerSecond, int roundTripMillis, String... nodes) {
    swarm.add(nodes);
    VirtualLink link =
        swarm
            .link(nodes[nodes.length - 1])
            .rate(bitsPerSecond)
            .roundTrip(Duration.ofMillis(roundTripMillis));
    swarm.start(nodes);
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, PATIENCE));
    swarm.advance(Duration.ofSeconds(10));
    return link;
  }

  /** Reports units at 10 Hz, and returns the median age of the oldest one at the reader. */
  private double move(String writer, int units, String reader, int seconds) {
    List<Double> ages = new ArrayList<>();
    for (int tick = 0; tick < 10 * seconds; tick++) {
      for (int unit = 0; unit < units; unit++) {
        report(writer, "unit-" + unit);
      }
      swarm.advance(Duration.ofMillis(100));
      double oldest = 0;
      for (int unit = 0; unit < units; unit++) {
        oldest = Math.max(oldest, age(reader, "unit-" + unit));
      }
      ages.add(oldest);
    }
    Collections.sort(ages);
    return ages.get(ages.size() / 2);
  }

  private double age(String reader, String id) {
    Value.Dictionary seen = swarm.node(reader).overlay().snapshot().entity(id);
    return (swarm.elapsed().toMillis() - (seen == null ? 0 : seen.as(Position.class).millis()))
        / 1e3;
  }

  private void report(String writer, String id) {
    Position position =
        new Position(
            random.nextDouble(),
            random.nextDouble(),
            random.nextDouble(),
            random.nextDouble(),
            swarm.elapsed().toMillis());
    swarm.node(writer).overlay().updateEntity(id, (Value.Dictionary) Value.from(position));
  }

  private static double ageLimit(int bitsPerSecond, int roundTripMillis, int units) {
    return roundTripMillis / 1e3 + SYNC_SECONDS + 8.0 * units * POSITION_BYTES / bitsPerSecond;
  }

  private static void assertAtMost(double most, double actual, String what) {
    String figures = String.format(Locale.ROOT, "%s: %.2f, at most %.2f", what, actual, most);
    System.out.println(figures);
    assertTrue(actual <= most, figures);
  }

  private SharedMap<Integer, String> map(String node) {
    return swarm.node(node).map("data", Integer.class, String.class);
  }

  private void fill(String node, int entries, int bytes) {
    byte[] noise = new byte[bytes * 3 / 4];
    for (int i = 0; i < entries; i++) {
      random.nextBytes(noise);
      map(node).put(i, Base64.getEncoder().encodeToString(noise));
    }
  }

  private void awaitEqual() {
    assertTrue(
        swarm.advanceUntil(
            () ->
                swarm.nodes().stream()
                        .map(node -> swarm.node(node).overlay().snapshot().store())
                        .distinct()
                        .count()
                    == 1,
            PATIENCE));
  }

  @ParameterizedTest
  @CsvSource({"20000, 200, 30", "64000, 200, 1", "64000, 200, 100", "1000000, 600, 30"})
  void everyUnitStaysFresh(int bitsPerSecond, int roundTripMillis, int units) {
    start(bitsPerSecond, roundTripMillis, "base", "truck");
    move("truck", units, "base", 10);

    assertAtMost(
        1.5 * ageLimit(bitsPerSecond, roundTripMillis, units),
        move("truck", units, "base", 15),
        "age of " + units + " units at " + bitsPerSecond + " bit/s");
  }

  @ParameterizedTest
  @CsvSource({"64000, 200, 30", "1000000, 600, 1"})
  void unitsStayFreshThroughARelay(int bitsPerSecond, int roundTripMillis, int units) {
    start(bitsPerSecond, roundTripMillis, "base", "relay", "truck");
    move("base", units, "truck", 2);
    swarm.cut("base", "truck");
    move("base", units, "truck", 12);

    assertAtMost(
        1.5 * ageLimit(bitsPerSecond, roundTripMillis, units),
        move("base", units, "truck", 10),
        "relayed age of " + units + " units at " + bitsPerSecond + " bit/s");
  }

  /** A packet for each position and receiver would need more than the radios carry. */
  @Test
  void fiveVehiclesLeaveRoomOnTheirRadios() {
    List<String> others = List.of("v2", "v3", "v4", "v5");
    swarm.add("v1", "v2", "v3", "v4", "v5");
    swarm.nodes().forEach(node -> swarm.link(node).rate(64_000).roundTrip(Duration.ofMillis(200)));
    swarm.nodes().forEach(swarm::start);
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, PATIENCE));
    swarm.advance(Duration.ofSeconds(5));
    long before = swarm.link("v1").bytes();

    for (int tick = 0; tick < 150; tick++) {
      swarm.nodes().forEach(node -> report(node, node));
      swarm.advance(Duration.ofMillis(100));
    }

    double age = others.stream().mapToDouble(node -> age("v1", node)).max().orElseThrow();
    assertAtMost(1.5 * ageLimit(64_000, 400, 4), age, "age of five vehicles");
    assertAtMost(0.85, (swarm.link("v1").bytes() - before) / 15.0 / 16_000, "use of a radio");
  }

  /** In that time, the writer makes more changes than its log holds. */
  @Test
  @Tag("long")
  void unitsAreFreshAgainAfterALongOutage() {
    start(64_000, 200, "base", "truck");
    swarm.cut("base", "truck");
    move("truck", 100, "base", 70);
    swarm.healAll();
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, PATIENCE));

    assertAtMost(
        1.5 * ageLimit(64_000, 200, 100), move("truck", 100, "base", 15), "age after an outage");
  }

  @Test
  void unitsStayFreshBesideTheBacklogOfAnotherNode() {
    start(64_000, 200, "base", "scout", "truck");
    fill("base", 800, 1_000);
    move("scout", 5, "truck", 10);

    assertAtMost(
        1.5 * ageLimit(32_000, 200, 5), move("scout", 5, "truck", 30), "age beside a backlog");
    assertTrue(map("truck").size() > 100, map("truck").size() + " entries");
  }

  @ParameterizedTest
  @CsvSource({"64000, 200", "1000000, 600"})
  void aPositionCostsFewBytes(int bitsPerSecond, int roundTripMillis) {
    VirtualLink link = start(bitsPerSecond, roundTripMillis, "base", "truck");
    long before = link.bytes();
    swarm.advance(Duration.ofSeconds(20));
    long idle = link.bytes() - before;

    move("truck", 1, "base", 20);

    assertAtMost(300, (link.bytes() - before - 2 * idle) / 200.0, "bytes of a position");
  }

  @ParameterizedTest
  @CsvSource({"64000, 200, 300", "1000000, 600, 4000"})
  void aBacklogFillsTheLink(int bitsPerSecond, int roundTripMillis, int entries) {
    start(bitsPerSecond, roundTripMillis, "base", "truck");
    Duration began = swarm.elapsed();

    fill("base", entries, 1_000);
    awaitEqual();

    double bare = roundTripMillis / 1e3 + entries * 8_000 * (1_500 / 1_448.0) / bitsPerSecond;
    assertAtMost(bare / 0.9, swarm.elapsed().minus(began).toMillis() / 1e3, "seconds of a backlog");
  }

  @Test
  void aTransferResumesAfterALongOutage() {
    swarm.add("base", "relay", "truck");
    swarm.start("base");
    fill("base", 400, 1_000);
    swarm.start("relay");
    assertTrue(swarm.advanceUntil(() -> map("relay").size() == 400, PATIENCE));
    for (int i = 0; i < 2_000; i++) {
      report("base", "unit");
    }
    swarm.link("truck").rate(64_000).roundTrip(Duration.ofMillis(200));
    Starts.begin(swarm, "truck");
    swarm.advance(Duration.ofSeconds(40));
    swarm.cut("base", "truck");
    swarm.cut("relay", "truck");
    swarm.advance(Duration.ofMinutes(3));
    assertTrue(map("truck").size() == 0, "the transfer is one of a snapshot");
    report("base", "unit");
    swarm.heal("relay", "truck");
    assertTrue(
        swarm.advanceUntil(() -> !swarm.node("truck").monitor().healthy().isEmpty(), PATIENCE));
    Duration began = swarm.elapsed();

    awaitEqual();

    assertAtMost(20, swarm.elapsed().minus(began).toMillis() / 1e3, "seconds for the last quarter");
  }
}
