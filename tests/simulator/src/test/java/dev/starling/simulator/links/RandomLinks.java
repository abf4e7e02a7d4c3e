package dev.starling.simulator.links;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.simulator.links.Paths.Shape;
import dev.starling.swarm.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A {@link LinkScenario} whose links, traffic and changes follow from a seed. */
final class RandomLinks {
  /** The least rate for each connection on a link. Pings alone take a fifth of it. */
  private static final double LEAST_RATE = 10_000;

  private static final double MOST_RATE = 1e9;

  /** Keeps a run cheap. Faster links are therefore filled only by bursts. */
  private static final double MOST_FLOOD_BYTES_PER_SECOND = 250_000;

  private final SplittableRandom random;
  private final LinkScenario scenario;
  private final List<String> nodes;
  private final List<List<String>> alarmed = new ArrayList<>();

  RandomLinks(long seed, boolean printed) {
    random = new SplittableRandom(seed);
    String[] names =
        IntStream.range(0, random.nextInt(2, 6)).mapToObj(i -> "n" + i).toArray(String[]::new);
    Quorum quorum =
        names.length > 2 && random.nextInt(3) > 0 ? Quorum.majorityOf(names.length) : Quorum.ONE;
    scenario = new LinkScenario(seed, printed, random.nextBoolean(), quorum, names);
    nodes = scenario.nodes;
    scenario.timeline.log(nodes + ", " + quorum);
    if (quorum.equals(Quorum.ONE) && names.length > 2) {
      scenario.swarm.setRole(any(), Role.RELAY);
    }
  }

  String fingerprint() {
    return scenario.swarm.fingerprint();
  }

  /** Returns the first violation of each rule. */
  SortedMap<String, String> run() {
    shapeLinks();
    Traffic traffic = scenario.start();
    Topic<Traffic.Note> topic = random.nextBoolean() ? traffic.topicOf(any()) : null;
    addUrgentTraffic(traffic, topic);
    addLoad(traffic, topic);
    for (int changes = random.nextInt(3); ; changes--) {
      if (random.nextInt(3) == 0) {
        traffic.fill(
            any(), (int) Math.min(300_000, random.nextDouble(2, 30) * scenario.paths.leastShare()));
      }
      scenario.timeline.advance(random.nextDouble(20, 35));
      if (changes == 0) {
        return scenario.finish(traffic);
      }
      changeLinks();
    }
  }

  private void shapeLinks() {
    int others = nodes.size() - 1;
    switch (random.nextInt(4)) {
      case 0 -> scenario.paths.channel(shape(nodes.size() * others, 0.7));
      case 1 -> {
        for (int a = 0; a < nodes.size(); a++) {
          for (int b = 0; b < a; b++) {
            scenario.paths.between(nodes.get(b), nodes.get(a), shape(1, 0.7));
          }
        }
      }
      default -> {
        String far = any();
        for (String node : nodes) {
          if (node.equals(far) || random.nextBoolean()) {
            scenario.paths.of(node, shape(others, node.equals(far) ? 0.7 : 0.2));
          }
        }
      }
    }
  }

  /** Half of all links are slow enough for a flood to fill them. */
  private Shape shape(int flows, double longestRoundTrip) {
    double rate = spread(LEAST_RATE * flows, random.nextBoolean() ? 1e6 : MOST_RATE);
    double loss = random.nextInt(4) == 0 ? spread(0.001, 0.03) : 0;
    double buffer = Math.max(4 * Paths.PACKET_BYTES * flows, spread(0.05, 8) * rate / 8);
    return new Shape((long) rate, spread(0.002, longestRoundTrip), loss, (int) buffer);
  }

  /** Together these use less than a fifth of the slowest path, so that all can arrive in time. */
  private void addUrgentTraffic(Traffic traffic, @Nullable Topic<Traffic.Note> topic) {
    double share = scenario.paths.leastShare();
    for (int i = 0; i < 2; i++) {
      String from = any();
      int bytes = random.nextInt(4) == 0 ? (int) spread(32, Math.min(10_000, share / 10)) : 32;
      String to = otherThan(from);
      alarmed.add(List.of(from, to));
      traffic.alarms(from, to, bytes, Math.max(0.5, 20 * (bytes + Traffic.SMALL_BYTES) / share));
    }
    if (topic != null) {
      traffic.orders(topic, Math.max(1, 30 * Traffic.SMALL_BYTES / share));
    }
    if (scenario.majority && random.nextInt(4) > 0) {
      traffic.locks(any(), Math.max(1.5, 150 * Traffic.SMALL_BYTES / share));
    }
  }

  private void addLoad(Traffic traffic, @Nullable Topic<Traffic.Note> topic) {
    for (int floods = random.nextInt(3); floods > 0; floods--) {
      String from = any();
      String to = otherThan(from);
      Priority priority =
          List.of(Priority.HIGH, Priority.HIGH, Priority.NORMAL, Priority.LOW)
              .get(random.nextInt(4));
      boolean published = topic != null && random.nextInt(3) == 0;
      double rate = published ? scenario.paths.leastShare() : scenario.paths.rate(from, to);
      double offered =
          Math.min(2 * rate, MOST_FLOOD_BYTES_PER_SECOND / (published ? nodes.size() : 1));
      int bytes = (int) spread(Math.max(100, offered / 20), 16_000);
      if (topic != null && published) {
        traffic.flood(topic, priority, bytes, offered);
      } else if (priority == Priority.HIGH && random.nextBoolean()) {
        traffic.floodWithLifetime(from, to, bytes, offered);
      } else {
        traffic.flood(from, to, priority, bytes, offered);
      }
    }
    for (String node : nodes) {
      if (random.nextInt(3) == 0) {
        int units = (int) spread(1, 30);
        traffic.positions(node, units, Math.max(0.1, units / 30.0));
      }
    }
  }

  private void changeLinks() {
    int kind = random.nextInt(5);
    if (kind < 2) {
      Paths.Hop hop = scenario.paths.hops().get(random.nextInt(scenario.paths.hops().size()));
      double rate = hop.shape().bitsPerSecond() * spread(0.35, 8);
      scenario.changeRate(hop, (long) Math.max(LEAST_RATE * hop.flows, Math.min(rate, MOST_RATE)));
    } else if (kind < 4 && nodes.size() > 2) {
      List<String> pair = alarmed.get(random.nextInt(alarmed.size()));
      int from = random.nextInt(2);
      scenario.cut(pair.get(from), pair.get(1 - from), random.nextBoolean(), spread(10, 80));
    } else {
      scenario.isolate(any(), spread(1, 100));
    }
  }

  /** Returns a number for which each order of magnitude is equally likely. */
  private double spread(double least, double most) {
    return least * StrictMath.pow(most / least, random.nextDouble());
  }

  private String any() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private String otherThan(String node) {
    return nodes.get((nodes.indexOf(node) + random.nextInt(1, nodes.size())) % nodes.size());
  }
}
