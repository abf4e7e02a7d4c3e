package dev.starling.benchmarks.links;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.starling.benchmarks.links.StarlingNode.Position;
import dev.starling.core.SwarmCore;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.World;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Prints what the number of restricted leaves, and their starts, cost in the test kit. */
final class RestrictedFleet {
  static final Rights RIGHTS =
      Rights.parse(
          """
          base@* all
          truck*@fleet restricted to:base@* tag:state write:entities/{name} read:waypoints/*
          unlisted refuse
          """);

  private static final String BASE = "base@10.0.0.1";
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** At exactly 5 s, all positions would meet the same moment of the base's rounds. */
  private static final int MOVE_MILLIS = 5_037;

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, Value> positions = new HashMap<>();
  private final int size;

  private RestrictedFleet(int size) {
    this.size = size;
    add(BASE);
    for (int unit = 0; unit < size; unit++) {
      add(truck(unit));
      swarm.nat(truck(unit));
      swarm.configure(truck(unit), it -> StarlingNode.leaf(it, ofSeconds(20), ofSeconds(10)));
    }
    swarm.start(BASE);
    swarm.advance(MINUTE);
  }

  /** The arguments are {@code among} or {@code starts}, and the number of leaves. */
  public static void main(String[] arguments) throws ReflectiveOperationException {
    int size = Integer.parseInt(arguments[1]);
    if (arguments[0].equals("starts")) {
      new RestrictedFleet(size).printStarts();
      return;
    }
    FleetTables.head(
        "leaves",
        "a start, bytes",
        "a minute, bytes",
        "heap of the leaf, bytes",
        "heap of the base, bytes");
    for (int each : List.of(10, size)) {
      new RestrictedFleet(each).printOneLeaf();
    }
  }

  static String truck(int unit) {
    return entity(unit) + "@fleet";
  }

  static String entity(int unit) {
    return "truck" + unit;
  }

  private void add(String node) {
    swarm.add(node);
    swarm.configure(
        node,
        it ->
            it.rights(RIGHTS)
                .dataDirectory(Path.of("data"))
                .discovery("epmd", Map.of("hosts", BASE)));
  }

  private void printStarts() throws ReflectiveOperationException {
    FleetTables.head(
        "starts of each leaf",
        "entries of the vector",
        "keys of the base",
        "heap of its store, bytes");
    for (int starts = 1; starts <= 4; starts++) {
      restartFrom(0);
      requirePositions();
      var store = core(BASE).overlay().staged();
      print(starts, store.vector().toMap().size(), store.size(), CoreHeap.bytes(store));
    }
  }

  /** The measured leaf has the number 0, and starts last. */
  private void printOneLeaf() throws ReflectiveOperationException {
    VirtualLink modem =
        swarm
            .link(truck(0))
            .rate(8L * Profile.MOBILE.bytesPerSecond())
            .roundTrip(ofMillis(Profile.MOBILE.roundTripMillis()));
    restartFrom(1);
    swarm.start(truck(0));
    swarm.advance(ofSeconds(15));
    long startBytes = modem.bytes();
    workForOneMinute();
    long minuteBytes = modem.bytes() - startBytes;
    requirePositions();
    print(
        size, startBytes, minuteBytes, CoreHeap.bytes(core(truck(0))), CoreHeap.bytes(core(BASE)));
  }

  /** Each other leaf writes and changes a tag. One in ten restarts before that. */
  private void workForOneMinute() {
    int unit = 1;
    for (long millis = 0; millis < MINUTE.toMillis(); millis++) {
      if (millis % MOVE_MILLIS == 0) {
        move(0);
      }
      for (; unit * MINUTE.toMillis() <= millis * size; unit++) {
        if (unit % 10 == 1) {
          restart(unit);
        }
        move(unit);
        swarm.node(truck(unit)).setTag("state", "moving");
      }
      swarm.advance(ofMillis(1));
    }
  }

  private void restartFrom(int first) {
    for (int unit = first; unit < size; unit++) {
      restart(unit);
      move(unit);
      swarm.advance(MINUTE.dividedBy(size));
    }
  }

  private void restart(int unit) {
    if (swarm.node(truck(unit)).isAlive()) {
      swarm.cutPower(truck(unit));
    }
    swarm.start(truck(unit));
  }

  private void move(int unit) {
    Value position = Value.from(Position.random(random, swarm.elapsed().toMillis()));
    positions.put(entity(unit), position);
    swarm.node(truck(unit)).overlay().updateEntity(entity(unit), position);
  }

  private void requirePositions() {
    swarm.advance(ofSeconds(15));
    var base = swarm.node(BASE);
    if (!base.overlay().snapshot().entities().equals(positions)
        || base.monitor().healthy().size() != size) {
      throw new IllegalStateException(
          "the base lacks leaves or their last positions: " + base.problems());
    }
  }

  /** The test kit does not publish the cores of its nodes. */
  private SwarmCore core(String node) throws ReflectiveOperationException {
    Method world = VirtualSwarm.class.getDeclaredMethod("world");
    world.setAccessible(true);
    return ((World) world.invoke(swarm)).requireProcess(node).core();
  }

  private static void print(long... cells) {
    FleetTables.line(Arrays.stream(cells).mapToObj(Results::number).toArray(String[]::new));
  }
}
