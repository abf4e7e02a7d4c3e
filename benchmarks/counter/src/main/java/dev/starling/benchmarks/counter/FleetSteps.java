package dev.starling.benchmarks.counter;

import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Finds the largest step of a base with restricted leaves. This class also runs with earlier
 * builds.
 */
public final class FleetSteps {
  private static final String BASE = "base@10.0.0.1";
  private static final int OWN_KEYS = 20;
  private static final int IMPORTED_KEYS = 10_000;
  private static final Rights OF_LEAF = Rights.parse("base@* all").restrict("truck*@fleet");

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final int vehicles;

  private FleetSteps(int vehicles) {
    this.vehicles = vehicles;
  }

  /** Returns the bytes that the largest step allocates after each kind of event. */
  public static Map<String, Long> measure(int vehicles) throws ReflectiveOperationException {
    FleetSteps fleet = new FleetSteps(vehicles);
    Map<String, Long> bytes = new LinkedHashMap<>();
    fleet.join();
    bytes.put("a restart", fleet.restart());
    bytes.put("an edit of rights", fleet.editRights());
    bytes.put("an import", fleet.importKeys());
    return bytes;
  }

  private static String truck(int index) {
    return "truck" + index + "@fleet";
  }

  private Rights rights(String grant) {
    StringBuilder text = new StringBuilder("base@* all\n");
    for (int i = 0; i < vehicles; i++) {
      text.append(truck(i))
          .append(
              " restricted subscribe:news write:entities/{name} write:maps/own/{name}/* read:maps/stops/* ")
          .append(grant)
          .append('\n');
    }
    return Rights.parse(text.toString());
  }

  private void join() {
    Rights rights = rights("");
    swarm.add(BASE);
    swarm.configure(BASE, node -> node.rights(rights).dataDirectory(Path.of("data")));
    swarm.start(BASE);
    Map<String, Integer> own = new HashMap<>();
    IntStream.range(0, vehicles * OWN_KEYS)
        .forEach(i -> own.put("truck" + i % vehicles + "/" + i, i));
    swarm.node(BASE).map("own", String.class, Integer.class).asMap().putAll(own);
    for (int i = 0; i < vehicles; i++) {
      swarm.add(truck(i));
      swarm.configure(
          truck(i),
          node ->
              node.rights(OF_LEAF)
                  .leaf(true)
                  .discovery("epmd", Map.of("hosts", BASE))
                  .pingInterval(Duration.ofSeconds(20))
                  .suspectAfter(Duration.ofSeconds(60))
                  .downAfter(Duration.ofSeconds(180)));
      swarm.start(truck(i));
      swarm.node(truck(i)).topic("news", String.class).subscribe(text -> {});
    }
    moveAll(1);
  }

  private long restart() throws ReflectiveOperationException {
    swarm.kill(BASE);
    swarm.start(BASE);
    Meter.watch(base().core());
    moveAll(2);
    return Meter.largestStepBytes();
  }

  /** Changes the grants of all vehicles. */
  private long editRights() throws ReflectiveOperationException {
    Rights next = rights("tag:state");
    Meter.watch(base().core());
    base()
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, BASE),
            (core, now) -> core.sessions().handleRights(next));
    moveAll(3);
    return Meter.largestStepBytes();
  }

  /** Ends when all vehicles have their first keys, since all keys would not fit into one JVM. */
  private long importKeys() throws ReflectiveOperationException {
    var stops = swarm.node(BASE).map("stops", String.class, String.class);
    Meter.watch(base().core());
    for (int i = 0; i < IMPORTED_KEYS; i++) {
      var unused = stops.put("stop-" + i, "open");
    }
    await(
        Duration.ofMillis(1),
        i -> swarm.node(truck(i)).map("stops", String.class, String.class).size() > 1);
    return Meter.largestStepBytes();
  }

  private void moveAll(int km) {
    var position = Map.of("km", km);
    for (int i = 0; i < vehicles; i++) {
      var unused = swarm.node(truck(i)).overlay().updateEntity("truck" + i, position);
    }
    await(
        Duration.ofSeconds(1),
        i ->
            Value.from(position)
                .equals(swarm.node(BASE).overlay().snapshot().entities().get("truck" + i)));
    swarm.advance(Duration.ofSeconds(2));
  }

  private void await(Duration step, IntPredicate ofVehicle) {
    Duration end = swarm.elapsed().plusMinutes(2);
    for (int i = 0; i < vehicles; i++) {
      while (!ofVehicle.test(i)) {
        if (swarm.elapsed().compareTo(end) > 0) {
          throw new IllegalStateException(truck(i) + " exchanges no data");
        }
        swarm.advance(step);
      }
    }
  }

  /** The test kit has no public way to a running core. */
  private SimulatedProcess base() throws ReflectiveOperationException {
    Method world = VirtualSwarm.class.getDeclaredMethod("world");
    world.setAccessible(true);
    return ((World) world.invoke(swarm)).requireProcess(BASE);
  }
}
