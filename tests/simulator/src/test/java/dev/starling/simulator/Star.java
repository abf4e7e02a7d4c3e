package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.slice.Slices;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.Worlds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Bases, and leaves behind NAT. The first base is the first supplier. */
final class Star {
  record Position(double lat, double lon, double heading, long millis) {}

  final VirtualSwarm swarm;
  final List<String> leaves = new ArrayList<>();
  private final List<String> bases;
  private final SplittableRandom random = new SplittableRandom(1);

  Star(Quorum quorum, String... bases) {
    this(quorum, Slices.DEFAULT, bases);
  }

  Star(Quorum quorum, Slices slices, String... bases) {
    this.swarm = new VirtualSwarm(1, true, quorum);
    Worlds.of(swarm).setSlices(slices);
    this.bases = List.of(bases);
    swarm.add(bases);
    for (String base : bases) {
      swarm.configure(base, builder -> find(this.bases, builder));
    }
    swarm.start(bases);
    swarm.advance(ofSeconds(15));
  }

  private static void find(List<String> hosts, SwarmBuilder builder) {
    builder.discovery("epmd", Map.of("hosts", String.join(",", hosts)));
  }

  /** Adds the leaves {@code t0}, {@code t1} and so on, which ping every 10 s. */
  Star withLeaves(int count, Duration sync) {
    return withLeaves(count, sync, bases);
  }

  Star withLeaves(int count, Duration sync, List<String> theirBases) {
    for (int i = 0; i < count; i++) {
      String leaf = "t" + leaves.size();
      leaves.add(leaf);
      swarm.add(leaf);
      swarm.nat(leaf);
      swarm.configure(
          leaf,
          builder ->
              find(
                  theirBases,
                  builder
                      .leaf(true)
                      .syncInterval(sync)
                      .pingInterval(ofSeconds(10))
                      .suspectAfter(ofSeconds(30))
                      .downAfter(ofSeconds(90))));
      theirBases.stream().skip(1).forEach(base -> swarm.link(leaf, base).roundTrip(ofMillis(50)));
    }
    return this;
  }

  Star start() {
    for (String leaf : leaves) {
      swarm.start(leaf);
      swarm.advance(ofMillis(1_330));
    }
    swarm.advance(ofSeconds(30));
    return this;
  }

  SharedMap<String, String> map(String node) {
    return swarm.node(node).map("m", String.class, String.class);
  }

  void put(String node, String key) {
    var unused = map(node).put(key, node);
  }

  boolean has(String node, String key) {
    return map(node).get(key).isPresent();
  }

  void awaitOn(String node, String key, Duration atMost) {
    assertTrue(swarm.advanceUntil(() -> has(node, key), atMost), key + " on " + node);
  }

  /** Each of these nodes writes its position once, spread over the period. */
  void move(List<String> nodes, Duration period) {
    for (String node : nodes) {
      var unused =
          positions(node)
              .put(
                  node,
                  new Position(
                      48 + random.nextDouble(),
                      11 + random.nextDouble(),
                      random.nextInt(360),
                      swarm.elapsed().toMillis()));
      swarm.advance(period.dividedBy(nodes.size()));
    }
  }

  /** Returns the age of the position of a writer, as a reader sees it now. */
  long ageMillis(String reader, String writer) {
    return swarm.elapsed().toMillis() - positions(reader).get(writer).orElseThrow().millis();
  }

  private SharedMap<String, Position> positions(String node) {
    return swarm.node(node).map("positions", String.class, Position.class);
  }
}
