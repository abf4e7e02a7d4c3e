package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** Three bases and some vehicles that work, and to which only ordinary things happen. */
final class HealthyFleet {
  static final List<String> BASES = List.of("base@a", "base@b", "base@c");
  private static final String SUSPENDED = "truck3@fleet";
  private static final String ON_RADIO = "truck2@fleet";
  private static final List<String> VEHICLES =
      List.of("truck1@fleet", ON_RADIO, SUSPENDED, "van@fleet");
  private static final String RIGHTS =
      """
      base@* all
      van@fleet write send
      truck*@fleet restricted to:base@* write:maps/places/{name} read:maps/limits/*
      unlisted refuse
      """;
  private static final Duration STEP = ofSeconds(10);
  private static final Duration LIFETIME = ofDays(7);

  final VirtualSwarm swarm;
  final World world;
  private final SplittableRandom random;
  private final boolean hasDefaultPace;

  /** When each vehicle is done with what happens to it. */
  private final Map<String, Duration> busyUntil = new HashMap<>();

  private final Map<String, List<String>> inRange = new HashMap<>();
  private final Set<String> unhandled = new HashSet<>();
  private Rights rightsOfBases = Rights.parse(RIGHTS);
  private int messages;

  HealthyFleet(long seed) {
    swarm = new VirtualSwarm(seed);
    world = worldOf(swarm);
    random = new SplittableRandom(seed);
    hasDefaultPace = seed % 25 == 0;
    BASES.forEach(swarm::add);
    VEHICLES.forEach(swarm::add);
    for (String base : BASES) {
      swarm.configure(
          base,
          it ->
              common(it)
                  .rights(rightsOfBases)
                  .quorum(Quorum.majorityOf(3))
                  .durableAcks(seed % 4 < 2));
      if (seed % 2 == 0) {
        swarm.configure(base, it -> it.register("vehicles"));
      }
    }
    for (String vehicle : VEHICLES) {
      swarm.nat(vehicle);
      swarm.configure(vehicle, it -> common(it).rights(Rights.parse(RIGHTS)).leaf(true));
      inRange.put(vehicle, BASES);
    }
    swarm.configure(
        ON_RADIO,
        it -> it.pingInterval(ofSeconds(20)).suspectAfter(ofSeconds(60)).downAfter(ofSeconds(180)));
    swarm.link(ON_RADIO).rate(64_000).roundTrip(ofMillis(600)).loss(0.02);
    swarm.start(BASES.toArray(String[]::new));
    BASES.forEach(this::listen);
    VEHICLES.forEach(this::start);
  }

  private SwarmBuilder common(SwarmBuilder node) {
    if (!hasDefaultPace) { // Pings are most of what a seed costs.
      node.pingInterval(ofSeconds(10))
          .suspectAfter(ofSeconds(30))
          .downAfter(ofSeconds(90))
          .syncInterval(ofSeconds(10))
          .lease(ofSeconds(30));
    }
    return node.dataDirectory(Path.of("data"))
        .discovery("epmd", Map.of("hosts", String.join(",", BASES)));
  }

  private void start(String node) {
    if (!swarm.node(node).isAlive()) {
      swarm.start(node);
      listen(node);
    }
  }

  private void listen(String node) {
    swarm
        .node(node)
        .comms()
        .onMessage(message -> unhandled.remove(message.body().as(String.class)));
  }

  /** Lets the vehicles drive, and the bases give orders. */
  void work(Duration time) {
    Duration end = swarm.elapsed().plus(time);
    while (swarm.elapsed().compareTo(end) < 0) {
      for (String vehicle : VEHICLES) {
        if (swarm.elapsed().compareTo(busyUntil.getOrDefault(vehicle, Duration.ZERO)) >= 0) {
          busyUntil.put(vehicle, swarm.elapsed().plus(nextEvent(vehicle)));
        }
        if (swarm.node(vehicle).isAlive() && random.nextInt(8) == 0) {
          var unused =
              map(vehicle, "places").put(vehicle.substring(0, vehicle.indexOf('@')), ++messages);
          send(vehicle, "base@*");
        }
      }
      String base = pick(BASES);
      if (swarm.node(base).isAlive() && random.nextInt(6) == 0) {
        var unused = map(base, "limits").put("speed", ++messages);
        send(base, pick(VEHICLES));
      }
      if (random.nextInt(30) == 0) {
        stallCard(base);
      }
      swarm.advance(STEP);
    }
  }

  /** Ends the last event of a vehicle, and begins the next. Returns how long that lasts. */
  private Duration nextEvent(String vehicle) {
    boolean wasOff = !swarm.node(vehicle).isAlive();
    reach(vehicle, inRange.get(vehicle));
    start(vehicle);
    switch (wasOff ? -1 : random.nextInt(10)) {
      case 0 -> {
        park(vehicle);
        return seconds(60, 1_500);
      }
      case 1 -> {
        swarm.cutPower(vehicle);
        return seconds(10, 60);
      }
      case 2, 3 -> {
        reach(vehicle, List.of());
        return seconds(5, 240);
      }
      case 4, 5 -> {
        inRange.put(vehicle, random.nextBoolean() ? BASES : List.of(pick(BASES)));
        reach(vehicle, inRange.get(vehicle));
      }
      case 6 -> stallCard(vehicle);
      default -> {}
    }
    return seconds(10, 180);
  }

  private void reach(String vehicle, List<String> bases) {
    for (String base : BASES) {
      if (!bases.contains(base)) {
        swarm.cut(vehicle, base);
      } else if (world.isCut(vehicle, base)) {
        swarm.heal(vehicle, base);
      }
    }
  }

  private void park(String vehicle) {
    if (random.nextBoolean()) {
      swarm.leave(vehicle);
    }
    swarm.cutPower(vehicle);
  }

  private void stallCard(String node) {
    world.disks().stall(node, seconds(2, 8));
  }

  private SharedMap<String, Integer> map(String node, String name) {
    return swarm.node(node).map(name, String.class, Integer.class);
  }

  private void send(String from, String to) {
    String body = from + " to " + to + " " + ++messages;
    unhandled.add(body);
    var stored = swarm.node(from).outbox().send(to, Value.of(body), LIFETIME).toCompletableFuture();
    assertTrue(swarm.advanceUntil(stored::isDone, ofMinutes(1)));
    stored.join();
  }

  /** Restarts one base after the other, while the fleet works. */
  void rollOut() {
    for (String base : BASES) {
      swarm.leave(base);
      work(seconds(10, 150));
      start(base);
      assertTrue(swarm.advanceUntil(() -> swarm.node(base).readiness().isReady(), ofMinutes(2)));
      work(seconds(10, 30));
    }
  }

  /** Shuts one vehicle out, or admits it again. It keeps driving and dialing. */
  void setSuspended(boolean suspended) {
    assertFalse(!suspended && isHealthyAtABase(SUSPENDED), "the suspension has had no effect");
    rightsOfBases = Rights.parse((suspended ? SUSPENDED + " refuse\n" : "") + RIGHTS);
    for (String base : BASES) {
      world
          .requireProcess(base)
          .input(
              CoreInput.of(CoreInput.Kind.WRITE, base),
              (core, now) -> core.sessions().handleRights(rightsOfBases));
      work(seconds(1, 20));
    }
  }

  private boolean isHealthyAtABase(String vehicle) {
    return BASES.stream()
        .anyMatch(
            base -> world.requireProcess(base).core().monitor().members().isReachable(vehicle));
  }

  /** Parks all vehicles as they are, with whatever they have last reported. */
  void parkAll() {
    VEHICLES.stream().filter(vehicle -> swarm.node(vehicle).isAlive()).forEach(this::park);
  }

  /** Lets time pass at no cost, in which the bases keep all that they know. */
  void skip(Duration time) {
    BASES.forEach(swarm::stop);
    swarm.advance(time);
    BASES.forEach(swarm::resume);
  }

  /** Shows that the fleet was healthy: once all are in range, all work gets done. */
  void assertAllWorkDone() {
    for (String vehicle : VEHICLES) {
      reach(vehicle, BASES);
      start(vehicle);
    }
    swarm.advanceUntil(unhandled::isEmpty, ofMinutes(20));
    swarm.advance(ofMinutes(1));
    assertEquals(Set.of(), unhandled);
    assertTrue(messages > 20);
    for (String vehicle : VEHICLES) {
      String key = vehicle.substring(0, vehicle.indexOf('@'));
      assertEquals(map(vehicle, "places").get(key), map(BASES.get(0), "places").get(key), vehicle);
      assertEquals(
          map(BASES.get(0), "limits").get("speed"), map(vehicle, "limits").get("speed"), vehicle);
    }
  }

  private String pick(List<String> nodes) {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private Duration seconds(int least, int most) {
    return ofSeconds(random.nextInt(least, most + 1));
  }
}
