package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.StarlingNode.Position;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Bases and their vehicles in the test kit. Each instance takes one sample. */
final class SimulatedFleet {
  private static final String BASE = "base@10.0.0.1";
  private static final int STEP_MILLIS = 10;
  private static final int START_MILLIS = 60_000;
  private static final int SETTLE_MILLIS = 240_000;
  private static final int MEASURE_MILLIS = 300_000;
  private static final int ORDER_INTERVAL_MILLIS = 5_430;

  /**
   * The settings and the work of each vehicle.
   *
   * @param moveMillis the time between two of its positions; 0 if it writes none
   */
  record Vehicle(Consumer<SwarmBuilder> settings, int moveMillis, boolean isRestricted) {
    static final Vehicle ORDINARY = new Vehicle(builder -> {}, 0, false);
    static final Vehicle LEAF = new Vehicle(builder -> builder.leaf(true), 0, false);

    static Vehicle leaf(int pingSeconds, int syncMillis) {
      return new Vehicle(
          builder ->
              StarlingNode.leaf(
                  builder, Duration.ofSeconds(pingSeconds), Duration.ofMillis(syncMillis)),
          0,
          false);
    }

    Vehicle movingEvery(int seconds) {
      return new Vehicle(settings, seconds * 1_000, isRestricted);
    }

    Vehicle restricted() {
      return new Vehicle(settings, moveMillis, true);
    }
  }

  /**
   * What a channel does for a fleet.
   *
   * @param usedPercent of the rate, before orders are sent
   * @param orderMillis until the base has the confirmation, p90; infinite if one is missing
   * @param ageSeconds of the oldest position that any node had at any time
   * @param downs how often a node was reported down
   */
  record OnChannel(double usedPercent, double orderMillis, double ageSeconds, int downs) {}

  private final VirtualSwarm swarm;
  private final SplittableRandom random;
  private final Vehicle kind;
  private final List<String> bases;
  private final List<String> vehicles = new ArrayList<>();
  private final List<String> moving = new ArrayList<>();

  /** When the position was written that a node has of a unit. */
  private final Map<List<String>, Long> writtenMillis = new HashMap<>();

  private long oldestMillis;
  private int downs;

  SimulatedFleet(int seed, int size, Vehicle kind) {
    this(seed, 1, size, kind);
  }

  SimulatedFleet(int seed, int baseCount, int size, Vehicle kind) {
    this.swarm = new VirtualSwarm(seed);
    this.random = new SplittableRandom(seed);
    this.kind = kind;
    this.bases = IntStream.rangeClosed(1, baseCount).mapToObj(i -> "base@10.0.0." + i).toList();
    Map<String, String> hosts = Map.of("hosts", String.join(",", bases));
    for (String base : bases) {
      swarm.add(base);
      swarm.configure(base, builder -> builder.discovery("epmd", hosts));
    }
    for (int i = 1; i <= size; i++) {
      String name =
          kind.isRestricted() ? RestrictedFleet.truck(i - 1) : "truck" + i + "@10.0.1." + i;
      vehicles.add(name);
      swarm.add(name);
      swarm.configure(name, builder -> builder.discovery("epmd", hosts));
      swarm.configure(name, kind.settings());
    }
    if (kind.isRestricted()) {
      swarm.nodes().forEach(node -> swarm.configure(node, it -> it.rights(RestrictedFleet.RIGHTS)));
    }
  }

  OnChannel onChannel(int bitsPerSecond) {
    VirtualLink channel = swarm.channel(swarm.nodes().toArray(String[]::new));
    channel.rate(bitsPerSecond).roundTrip(Duration.ofMillis(Profile.RADIO.roundTripMillis()));
    start(vehicles);
    oldestMillis = 0;
    double used = 800 * bytesPerSecond(channel) / bitsPerSecond;
    double orders = orderMillis();
    for (String node : kind.isRestricted() ? bases : swarm.nodes()) {
      for (int unit = 0; unit < moving.size(); unit++) {
        replacePosition(node, entity(unit), nowMillis());
      }
    }
    return new OnChannel(used, orders, oldestMillis / 1e3, downs);
  }

  /** Returns the bytes per second of one vehicle, if all are behind mobile routers. */
  double behindRouters(boolean onlyFollows) {
    for (String vehicle : vehicles) {
      swarm.nat(vehicle);
    }
    VirtualLink modem =
        swarm
            .link(vehicles.get(0))
            .rate(8L * Profile.MOBILE.bytesPerSecond())
            .roundTrip(Duration.ofMillis(Profile.MOBILE.roundTripMillis()));
    start(vehicles.subList(onlyFollows ? 1 : 0, vehicles.size()));
    double bytes = bytesPerSecond(modem);
    String observer = kind.isRestricted() ? BASE : vehicles.get(0);
    if (downs > 0 || swarm.node(observer).monitor().healthy().size() < vehicles.size()) {
      throw new IllegalStateException("the vehicles behind routers do not see each other");
    }
    return bytes;
  }

  private void start(List<String> writers) {
    bases.forEach(this::start);
    for (String vehicle : vehicles) {
      run(STEP_MILLIS * random.nextInt(2 * START_MILLIS / STEP_MILLIS / vehicles.size()));
      start(vehicle);
      if (kind.moveMillis() > 0 && writers.contains(vehicle)) {
        moving.add(vehicle);
      }
    }
    run(SETTLE_MILLIS);
  }

  private void start(String name) {
    swarm.start(name);
    Swarm node = swarm.node(name);
    node.comms().onMessage(order -> {});
    node.monitor().subscribe(event -> downs += event instanceof SwarmEvent.NodeDown ? 1 : 0);
    node.overlay()
        .subscribe(change ->
            replacePosition(
                name, change.id(), Objects.requireNonNull(change.after()).as(Position.class).at()));
  }

  private void replacePosition(String node, String unit, long atMillis) {
    Long before = writtenMillis.put(List.of(node, unit), atMillis);
    oldestMillis = Math.max(oldestMillis, nowMillis() - (before == null ? 0 : before));
  }

  private double bytesPerSecond(VirtualLink link) {
    long before = link.bytes();
    run(MEASURE_MILLIS);
    return (link.bytes() - before) * 1e3 / MEASURE_MILLIS;
  }

  private double orderMillis() {
    double[] millis = new double[MEASURE_MILLIS / ORDER_INTERVAL_MILLIS];
    Arrays.fill(millis, Double.POSITIVE_INFINITY);
    for (int i = 0; i < millis.length; i++) {
      int number = i;
      long sentMillis = nowMillis();
      byte[] order = new byte[Node.CRITICAL_BYTES];
      random.nextBytes(order);
      swarm
          .node(BASE)
          .comms()
          .send(vehicles.get(i % vehicles.size()), Value.from(order), Priority.CRITICAL)
          .completion()
          .thenAccept(outcome -> {
            if (outcome.equals(SendOutcome.DELIVERED)) {
              millis[number] = (double) (nowMillis() - sentMillis);
            }
          });
      run(ORDER_INTERVAL_MILLIS);
    }
    run(60_000); // The deadline of the last order.
    return Measurements.percentile(
        millis, Arrays.stream(millis).allMatch(Double::isFinite) ? 0.9 : 1);
  }

  /** Advances the time. The vehicles move at moments that are evenly spread. */
  private void run(int millis) {
    for (int passed = 0; passed < millis; passed += STEP_MILLIS) {
      for (int unit = 0; unit < moving.size(); unit++) {
        long ownMillis = nowMillis() + (long) unit * kind.moveMillis() / vehicles.size();
        if (ownMillis % kind.moveMillis() < STEP_MILLIS) {
          Position position = Position.random(random, nowMillis());
          swarm.node(moving.get(unit)).overlay().updateEntity(entity(unit), Value.from(position));
        }
      }
      swarm.advance(Duration.ofMillis(STEP_MILLIS));
    }
  }

  private String entity(int unit) {
    return kind.isRestricted() ? RestrictedFleet.entity(unit) : "unit-" + unit;
  }

  private long nowMillis() {
    return swarm.elapsed().toMillis();
  }
}
