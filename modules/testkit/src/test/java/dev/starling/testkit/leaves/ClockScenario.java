package dev.starling.testkit.leaves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.support.ClockFleet;
import dev.starling.testkit.world.FleetMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Vehicles with all kinds of clocks drive out of range, restart, are parked for days, and get their
 * clocks corrected at any moment. Most bases have the right time. All checks use the true time and
 * what this class has done to the nodes.
 */
final class ClockScenario {
  private static final int STEPS = 40;
  private static final long DAY_MILLIS = 86_400_000;

  /** By the guide, each restart can miscount this much. */
  private static final long RESTART_MILLIS = 60_000;

  /** In this time, a vehicle in range meets its bases and empties both outboxes. */
  private static final long VISIT_SECONDS = 100;

  private enum Clock {
    RIGHT,
    /** Starts in 1970. */
    UNSET,
    /** Stands still while off. */
    SAVED,
    /** Keeps running, but was set to a later date. */
    AHEAD,
    /** Sometimes starts years ahead. */
    ERRATIC
  }

  private static final class Vehicle {
    final String name;
    final Clock clock;
    boolean hasVisited;
    int starts;
    long savedMillis;
    long toldMillis;

    Vehicle(String name, Clock clock) {
      this.name = name;
      this.clock = clock;
    }
  }

  /** A message is dated if its sender had the true time from a base or from a battery. */
  private record Order(String text, Vehicle vehicle, int starts, long endMillis, boolean dated) {}

  private final SplittableRandom random;
  private final List<String> bases;
  private final List<Vehicle> vehicles = new ArrayList<>();
  private final List<Order> open = new ArrayList<>();
  private final Map<String, Long> permitEndMillis = new HashMap<>();
  private final Map<String, String> lastWriters = new HashMap<>();
  private final ClockFleet fleet;
  private final Consumer<String> seen;
  private final List<String> steps = new ArrayList<>();

  ClockScenario(long seed, Consumer<String> seen) {
    this.random = new SplittableRandom(seed);
    this.seen = seen;
    this.bases = seed % 4 == 0 ? List.of("base", "b2", "b3") : List.of("base");
    for (int i = 0; i < 3; i++) {
      vehicles.add(new Vehicle("v" + i, pick(List.of(Clock.values()))));
    }
    this.fleet = new ClockFleet(seed, bases, vehicles.stream().map(it -> it.name).toList());
    fleet.world.setSlices(FleetMode.of(seed));
  }

  List<String> steps() {
    return steps;
  }

  void run() {
    if (bases.size() > 1) {
      fleet.world.clockOf("b3").step(random.nextLong(-30 * DAY_MILLIS, 30 * DAY_MILLIS));
    }
    startBases();
    for (Vehicle vehicle : vehicles) {
      if (vehicle.clock == Clock.AHEAD) {
        fleet.world.clockOf(vehicle.name).step(random.nextLong(400 * DAY_MILLIS));
      }
      vehicle.savedMillis = fleet.trueMillis();
      fleet.cutOff(vehicle.name);
      start(vehicle);
    }
    for (int step = 0; step < STEPS; step++) {
      act(pick(vehicles));
      fleet.swarm.advance(Duration.ofMillis(random.nextInt(4_000)));
      noteProblems();
    }
    vehicles.forEach(this::visit);
    lastWriters.forEach(
        (key, last) -> assertEquals(Optional.of(last), fleet.map("base").get(key), key));
    permitEndMillis.forEach(this::checkPermit);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private String log(Vehicle vehicle, String what) {
    String step = fleet.trueMillis() + " " + vehicle.name + " " + vehicle.clock + " " + what;
    steps.add(step);
    return step;
  }

  private void act(Vehicle vehicle) {
    switch (random.nextInt(14)) {
      case 0, 1, 2, 3 -> send(vehicle);
      case 4 -> write(vehicle);
      case 5, 6 -> visit(vehicle);
      case 7, 8 -> {
        log(vehicle, "is cut off");
        fleet.cutOff(vehicle.name);
      }
      case 9 -> {
        log(vehicle, "is corrected");
        fleet.world.clockOf(vehicle.name).correct();
      }
      case 10 -> {
        stop(vehicle);
        fleet.pass(random.nextInt(30));
        start(vehicle);
      }
      case 11 -> {
        log(vehicle, "is in standby");
        fleet.cutOff(vehicle.name);
        fleet.world.requireProcess(vehicle.name).standBy(() -> fleet.pass(random.nextInt(900)));
      }
      case 12 -> {
        log(vehicle, "has a short contact");
        bases.forEach(base -> fleet.swarm.heal(base, vehicle.name));
        fleet.pass(random.nextInt(20));
        fleet.cutOff(vehicle.name);
      }
      default -> {
        vehicles.forEach(this::stop);
        fleet.park(Duration.ofMillis(random.nextLong(DAY_MILLIS / 24, 5 * DAY_MILLIS)));
        startBases();
        vehicles.forEach(this::start);
      }
    }
  }

  private void startBases() {
    bases.forEach(fleet::start);
    fleet.pass(5);
  }

  private void stop(Vehicle vehicle) {
    fleet.pass(2);
    noteProblems();
    vehicle.savedMillis = fleet.world.clockOf(vehicle.name).millis();
    if (random.nextBoolean()) {
      log(vehicle, "leaves");
      fleet.world.leave(vehicle.name);
    } else {
      log(vehicle, "loses power");
      fleet.swarm.cutPower(vehicle.name);
      vehicle.savedMillis -= random.nextLong(3_600_000);
    }
  }

  private void start(Vehicle vehicle) {
    if (vehicle.clock == Clock.UNSET) {
      fleet.setClock(vehicle.name, random.nextLong(60_000));
    } else if (vehicle.clock == Clock.SAVED) {
      fleet.setClock(vehicle.name, vehicle.savedMillis);
    } else if (vehicle.clock == Clock.ERRATIC && random.nextBoolean()) {
      fleet.world.clockOf(vehicle.name).step(random.nextLong(365 * DAY_MILLIS, 1_000 * DAY_MILLIS));
    }
    log(vehicle, "starts at " + fleet.world.clockOf(vehicle.name).millis());
    vehicle.hasVisited = false;
    vehicle.starts++;
    fleet.start(vehicle.name);
  }

  private void send(Vehicle vehicle) {
    boolean up = random.nextInt(4) > 0;
    for (long lifetime : List.of(600_000L, 2 * DAY_MILLIS, 30 * DAY_MILLIS)) {
      String text = log(vehicle, (up ? "sends for " : "is sent for ") + lifetime);
      boolean dated = !up || vehicle.hasVisited || vehicle.clock == Clock.RIGHT;
      open.add(new Order(text, vehicle, vehicle.starts, fleet.trueMillis() + lifetime, dated));
      fleet.send(
          up ? vehicle.name : "base",
          up ? "base" : vehicle.name,
          text,
          Duration.ofMillis(lifetime));
    }
  }

  private void write(Vehicle vehicle) {
    String key = log(vehicle, "writes");
    permitEndMillis.put("permit " + key, fleet.trueMillis() + 8 * DAY_MILLIS);
    fleet.await(fleet.map("base").put("permit " + key, "yes", Duration.ofDays(8)));
    if (vehicle.hasVisited) {
      fleet.cutOff(vehicle.name);
      for (String node :
          pick(List.of(List.of("base", vehicle.name), List.of(vehicle.name, "base")))) {
        fleet.await(fleet.map(node).put(key, node));
        lastWriters.put(key, node);
        fleet.pass(65);
      }
      seen.accept("concurrent writes");
    }
  }

  private void visit(Vehicle vehicle) {
    log(vehicle, "visits");
    bases.forEach(base -> fleet.swarm.heal(base, vehicle.name));
    for (int i = 0; i < 10; i++) {
      fleet.pass(VISIT_SECONDS / 10);
      noteProblems();
    }
    vehicle.hasVisited = true;
    open.stream().filter(order -> order.vehicle().equals(vehicle)).forEach(this::check);
    open.removeIf(order -> order.vehicle().equals(vehicle));
  }

  private void noteProblems() {
    for (Vehicle vehicle : vehicles) {
      if (fleet.world.process(vehicle.name) != null && fleet.tellsUnknownAge(vehicle.name)) {
        assertTrue(vehicle.clock != Clock.RIGHT, "a false alarm on " + vehicle.name);
        vehicle.toldMillis = fleet.trueMillis();
      }
    }
  }

  private void check(Order order) {
    long slackMillis = (order.vehicle().starts - order.starts()) * RESTART_MILLIS;
    Long handled = fleet.handledMillis.get(order.text());
    if (handled == null) {
      assertTrue(order.endMillis() - slackMillis <= fleet.trueMillis(), "lost: " + order.text());
      seen.accept("expired");
    } else if (handled > order.endMillis() + slackMillis) {
      assertTrue(!order.dated(), "handled late: " + order.text());
      assertTrue(order.vehicle().toldMillis >= handled, "late and untold: " + order.text());
      seen.accept("late, of unknown age");
    } else {
      seen.accept("in time");
    }
  }

  private void checkPermit(String key, long endMillis) {
    long leftMillis = endMillis - fleet.trueMillis();
    if (Math.abs(leftMillis) > RESTART_MILLIS) {
      assertEquals(leftMillis > 0, fleet.map("base").get(key).isPresent(), key);
      seen.accept(leftMillis > 0 ? "permit lasts" : "permit has ended");
    }
  }
}
