package dev.starling.testkit.links;

import static dev.starling.core.api.Priority.CRITICAL;
import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.swarm.TopicEvent;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Vehicles drive through random tunnels, some for so long that they are forgotten. Within the
 * deadline, each critical message and publication arrives once and in order.
 */
@Tag("full")
class TunnelFaultsTest {
  private static final List<String> NODES = List.of("base", "truck", "drone");
  private static final int STEPS = 150;

  static LongStream seeds() {
    long first = Long.getLong("starling.firstSeed", 7);
    return LongStream.range(
        first,
        first + Long.getLong("starling.seeds", Boolean.getBoolean("starling.long") ? 300 : 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nothingCriticalIsLost(long seed) {
    VirtualSwarm swarm = fleet(seed);
    Map<String, List<Integer>> streams = new TreeMap<>();
    NODES.forEach(node -> listen(swarm.node(node), streams));
    swarm.advance(ofSeconds(20));

    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 0; step < STEPS; step++) {
      String vehicle = NODES.get(1 + random.nextInt(2));
      switch (random.nextInt(24)) {
        case 0 -> swarm.cut("base", vehicle);
        case 1 -> swarm.heal("base", vehicle);
        default -> {}
      }
      for (String from : NODES) {
        var unused = swarm.node(from).topic("t", Integer.class).publish(step, CRITICAL);
        for (String to : NODES) {
          swarm.node(from).comms().send(to, Value.of(step), CRITICAL);
        }
      }
      swarm.advance(ofMillis(random.nextInt(3_000)));
    }
    swarm.heal("base", "truck");
    swarm.heal("base", "drone");
    swarm.advance(ofMinutes(2));

    assertEquals(2 * NODES.size() * NODES.size(), streams.size());
    streams.forEach(
        (name, values) -> assertEquals(IntStream.range(0, STEPS).boxed().toList(), values, name));
  }

  private static VirtualSwarm fleet(long seed) {
    VirtualSwarm swarm = new VirtualSwarm(seed, true);
    NODES.forEach(swarm::add);
    swarm.cut("truck", "drone");
    worldOf(swarm).setLatency("base", "truck", ofMillis(600));
    for (String name : NODES) {
      swarm.configure(
          name,
          node ->
              node.leaf(seed % 2 == 0 && !name.equals("base"))
                  .discovery("epmd", Map.of("hosts", "base"))
                  .waitForAbsent(true)
                  .criticalDeadline(ofMinutes(10))
                  .forgetAfter(ofSeconds(40)));
      swarm.start(name);
    }
    return swarm;
  }

  private static void listen(VirtualNode node, Map<String, List<Integer>> streams) {
    BiConsumer<String, Integer> note =
        (from, value) ->
            streams
                .computeIfAbsent(from + " to " + node.name(), none -> new ArrayList<>())
                .add(value);
    node.comms()
        .onMessage(each -> note.accept("sent by " + each.from(), each.body().as(Integer.class)));
    node.topic("t", Integer.class)
        .listen(event -> {
          if (event instanceof TopicEvent.Message<Integer> each) {
            note.accept("published by " + each.from(), each.value());
          }
        });
  }
}
