package dev.starling.compat.fleets;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * One history of a fleet. All leaves read a map of roads that keeps changing. Up to ten of them
 * also get orders, lose jobs, write positions and exchange messages.
 */
final class FleetRun {
  private static final String BASE = "base@a";
  private static final String RIGHTS =
      """
      base@* all
      truck*@fleet restricted read:maps/roads/* read:maps/own/{name}/* write:maps/positions/{name}/* to:base@*
      unlisted refuse
      """;
  private static final int TICK_MILLIS = 100;
  private static final int ROADS = 40;

  /** So many of the roads are removed and written in turn. */
  private static final int CLOSING_ROADS = 8;

  /** A watched leaf has one event of each kind in this many ticks. */
  private static final int ROUND = 100;

  /** A write, removal or message that a node has yet to see. */
  private record Awaited(Measure measure, int tick, long sinceMillis) {}

  private final Fleet fleet;
  private final VirtualSwarm swarm;
  private final Random random;
  private final List<String> trucks;
  private final List<String> watched;
  private final Map<String, List<Awaited>> awaited = new HashMap<>();
  private final Map<Measure, Double> worst = new EnumMap<>(Measure.class);
  private final int ticks;
  private int tick;

  FleetRun(Fleet fleet, long seed) {
    this.fleet = fleet;
    this.swarm = new VirtualSwarm(seed);
    this.random = new Random(seed);
    this.ticks = fleet.seconds() * 1_000 / TICK_MILLIS;
    this.trucks = IntStream.range(0, fleet.leaves()).mapToObj(i -> "truck" + i + "@fleet").toList();
    int step = Math.max(1, fleet.leaves() / 10);
    this.watched =
        IntStream.range(0, fleet.leaves() / step).mapToObj(i -> trucks.get(i * step)).toList();
  }

  Map<Measure, Double> run() {
    startFleet();
    long bytesBefore = bytes();
    int[] phases = random.ints(watched.size() + 1, 0, ROUND).toArray();
    for (tick = 0; tick < ticks; tick++) {
      changeRoads();
      if (tick % ROUND == phases[watched.size()]) {
        remove("roads", "works" + tick / ROUND, watched);
      }
      for (int i = 0; i < watched.size(); i++) {
        if (tick % ROUND == phases[i]) {
          work(watched.get(i));
        }
      }
      swarm.advance(ofMillis(TICK_MILLIS));
    }
    awaited.values().forEach(missing -> missing.forEach(this::noteDelay));
    worst.put(Measure.KILOBYTES, (bytes() - bytesBefore) / 1_000.0 / trucks.size());
    return worst;
  }

  private void startFleet() {
    add(BASE);
    swarm.start(BASE);
    for (int round = 0; round < ticks / ROUND; round++) {
      map(BASE, "roads").put("works" + round, "0 ");
      for (String truck : watched) {
        map(BASE, "own").put(keyOf(truck, "job" + round), "0 ");
      }
    }
    for (int i = 0; i < trucks.size(); i++) {
      add(trucks.get(i));
      swarm.link(trucks.get(i)).rate(fleet.bitsPerSecond(i)).roundTrip(ofMillis(150));
      swarm.start(trucks.get(i));
    }
    if (!swarm.advanceUntil(this::haveFirstKeys, ofMinutes(10))) {
      throw new IllegalStateException("the leaves do not get their first keys");
    }
    swarm.advance(ofSeconds(15));
    watch(BASE, "positions");
    watched.forEach(truck -> watch(truck, "roads", "own"));
  }

  private boolean haveFirstKeys() {
    return watched.stream()
        .allMatch(truck -> Math.min(size(truck, "roads"), size(truck, "own")) >= ticks / ROUND);
  }

  private int size(String node, String name) {
    return map(node, name).size();
  }

  private void add(String node) {
    swarm.add(node);
    swarm.configure(
        node,
        settings -> {
          settings
              .leaf(!node.equals(BASE))
              .pingInterval(ofSeconds(10))
              .suspectAfter(ofSeconds(60))
              .downAfter(ofSeconds(180))
              .discovery("epmd", Map.of("hosts", BASE));
          if (fleet.restricted()) {
            settings.rights(Rights.parse(RIGHTS));
          }
        });
  }

  private void watch(String node, String... maps) {
    for (String name : maps) {
      map(node, name)
          .subscribe(
              change ->
                  handleSeen(
                      node,
                      change.key() + (change.after() == null ? " removed" : ""),
                      change.after() == null ? ticks : tickOf(change.after())));
    }
    swarm
        .node(node)
        .comms()
        .onMessage(message -> handleSeen(node, ((Value.Text) message.body()).value(), ticks));
  }

  /** One pass through all roads takes the slowest link about six seconds. */
  private void changeRoads() {
    int period = fleet.overloaded() ? 20 : 200;
    for (int road = 0; road < ROADS; road++) {
      if (tick % period != road * period / ROADS) {
        continue;
      }
      byte[] noise = new byte[(int) (fleet.bitsPerSecond(0) * 6 / 8 / ROADS) * 3 / 4];
      random.nextBytes(noise);
      String text = Base64.getEncoder().encodeToString(noise);
      if (road % (ROADS / CLOSING_ROADS) != 0) {
        put(BASE, "roads", "road" + road, text, Measure.COMMON_KEYS, watched);
      } else if (random.nextBoolean()) {
        put(BASE, "roads", "road" + road, text, Measure.COMMON_KEYS, List.of());
      } else {
        remove("roads", "road" + road, List.of());
      }
    }
  }

  private void work(String truck) {
    int round = tick / ROUND;
    put(BASE, "own", keyOf(truck, "order" + round), "go", Measure.OWN_KEYS, List.of(truck));
    remove("own", keyOf(truck, "job" + round), List.of(truck));
    put(truck, "positions", keyOf(truck, "now"), "here", Measure.LEAF_WRITES, List.of(BASE));
    send(BASE, truck);
    send(truck, BASE);
  }

  private void put(
      String writer, String name, String key, String text, Measure measure, List<String> readers) {
    readers.forEach(reader -> await(reader, key, measure));
    map(writer, name).put(key, tick + " " + text);
  }

  private void remove(String name, String key, List<String> readers) {
    readers.forEach(reader -> await(reader, key + " removed", Measure.REMOVALS));
    map(BASE, name).remove(key);
  }

  private void send(String from, String to) {
    String text = from + " " + tick;
    await(to, text, Measure.MESSAGES);
    swarm.node(from).comms().send(to, new Value.Text(text), Priority.CRITICAL);
  }

  private void await(String node, String what, Measure measure) {
    awaited
        .computeIfAbsent(node + " " + what, none -> new ArrayList<>())
        .add(new Awaited(measure, tick, swarm.elapsed().toMillis()));
  }

  /** A value also stands for the earlier ones of its key. */
  private void handleSeen(String node, String what, int upToTick) {
    List<Awaited> open = awaited.getOrDefault(node + " " + what, new ArrayList<>());
    while (!open.isEmpty() && open.get(0).tick() <= upToTick) {
      noteDelay(open.remove(0));
    }
  }

  private void noteDelay(Awaited event) {
    double seconds = (swarm.elapsed().toMillis() - event.sinceMillis()) / 1_000.0;
    worst.merge(event.measure(), seconds, Math::max);
  }

  private long bytes() {
    return trucks.stream().mapToLong(truck -> swarm.link(truck).bytes()).sum();
  }

  private SharedMap<String, String> map(String node, String name) {
    return swarm.node(node).map(name, String.class, String.class);
  }

  private static String keyOf(String truck, String rest) {
    return truck.substring(0, truck.indexOf('@')) + "/" + rest;
  }

  private static int tickOf(String value) {
    return Integer.parseInt(value.substring(0, value.indexOf(' ')));
  }
}
