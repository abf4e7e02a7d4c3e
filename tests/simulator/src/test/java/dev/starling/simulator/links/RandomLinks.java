package dev.starling.simulator.links;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.simulator.links.Paths.Shape;
import dev.starling.swarm.Topic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LinkScenario} whose links, traffic and changes follow from a seed. A rough one also has
 * {@link Trouble}, fades and restarts. Each runs a second time without pacing, as a yardstick.
 */
final class RandomLinks {
  /** The least rate for each connection on a link. Pings alone take a fifth of it. */
  private static final double LEAST_RATE = 10_000;

  private static final double MOST_RATE = 1e9;

  /** Keeps a run cheap. Faster links are therefore filled only by bursts. */
  private static final double MOST_FLOOD_BYTES_PER_SECOND = 250_000;

  /**
   * A rough link leaves only a part of its rate. A download on a fast one is costly to simulate.
   */
  private static final double LEAST_ROUGH_RATE = 64_000;

  private static final double MOST_ROUGH_RATE = 4e6;

  private final long seed;
  private final boolean rough;
  private final Set<String> senders = new HashSet<>();
  private final SplittableRandom random;
  private final LinkScenario scenario;
  private final List<String> nodes;
  private final List<List<String>> alarmed = new ArrayList<>();

  RandomLinks(long seed, boolean rough, boolean printed) {
    this.seed = seed;
    this.rough = rough;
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
    SortedMap<String, String> violations = scenario.finish(play());
    RandomLinks unpaced = new RandomLinks(seed, rough, false);
    unpaced.scenario.swarm.setPacing(false);
    var unused = unpaced.play();
    scenario.checker.compareWith(unpaced.scenario.finishAsYardstick());
    return violations;
  }

  private Traffic play() {
    shapeLinks();
    boolean troubleFirst = rough && random.nextBoolean();
    if (troubleFirst) {
      addTrouble();
    }
    Traffic traffic = scenario.start();
    if (rough && !troubleFirst) {
      addTrouble();
      scenario.expectLosses();
    }
    Topic<Traffic.Note> topic = random.nextBoolean() ? traffic.topicOf(sender()) : null;
    addUrgentTraffic(traffic, topic);
    if (rough && random.nextBoolean()) {
      addReadings(traffic);
    } else {
      addLoad(traffic, topic);
    }
    for (int changes = random.nextInt(3); ; changes--) {
      if (random.nextInt(3) == 0) {
        traffic.fill(
            sender(),
            (int) Math.min(300_000, random.nextDouble(2, 30) * scenario.paths.leastShare()));
      }
      scenario.timeline.advance(random.nextDouble(20, 35));
      if (changes == 0) {
        return traffic;
      }
      if (rough && random.nextBoolean()) {
        fadeOrRestart(traffic);
      } else {
        changeLinks();
      }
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
    double rate =
        rough
            ? spread(LEAST_ROUGH_RATE * flows, MOST_ROUGH_RATE)
            : spread(LEAST_RATE * flows, random.nextBoolean() ? 1e6 : MOST_RATE);
    double loss = random.nextInt(4) == 0 ? spread(0.001, 0.03) : 0;
    double buffer =
        Math.max(4 * Paths.PACKET_BYTES * flows, spread(0.05, rough ? 1 : 8) * rate / 8);
    return new Shape((long) rate, spread(0.002, longestRoundTrip), loss, (int) buffer);
  }

  /** Together these use less than a fifth of the slowest path, so that all can arrive in time. */
  private void addUrgentTraffic(Traffic traffic, @Nullable Topic<Traffic.Note> topic) {
    double share = scenario.paths.leastShare();
    for (int i = 0; i < 2; i++) {
      String from = sender();
      int bytes = random.nextInt(4) == 0 ? (int) spread(32, Math.min(10_000, share / 10)) : 32;
      String to = otherThan(from);
      alarmed.add(List.of(from, to));
      traffic.alarms(from, to, bytes, Math.max(0.5, 20 * (bytes + Traffic.SMALL_BYTES) / share));
    }
    if (topic != null) {
      traffic.orders(topic, Math.max(1, 30 * Traffic.SMALL_BYTES / share));
    }
    if (scenario.majority && random.nextInt(4) > 0) {
      traffic.locks(sender(), Math.max(1.5, 150 * Traffic.SMALL_BYTES / share));
    }
  }

  private void addLoad(Traffic traffic, @Nullable Topic<Traffic.Note> topic) {
    for (int floods = random.nextInt(3); floods > 0; floods--) {
      String from = sender();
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
        senders.add(node);
        traffic.positions(node, units, Math.max(0.1, units / 30.0));
      }
    }
  }

  /** One link gets one or two kinds of trouble. */
  private void addTrouble() {
    Paths.Hop hop = anyHop();
    List<Integer> kinds = List.of(random.nextInt(4), random.nextInt(8));
    double packet = 8.0 * Paths.PACKET_BYTES / hop.shape().bitsPerSecond();
    hop.set(
        new Trouble(
            kinds.contains(0) ? spread(0.02, 1) : 0,
            kinds.contains(1),
            kinds.contains(2) ? spread(0.02, 0.2) * packet : 0,
            kinds.contains(3) ? random.nextLong(1, Long.MAX_VALUE) : 0));
    scenario.timeline.log(hop);
  }

  /** These use at most a fifth of what their connection can count on. */
  private void addReadings(Traffic traffic) {
    String from = sender();
    String to = otherThan(from);
    double rate = spread(0.03, 0.2) * scenario.paths.leastShare();
    int bytes = (int) spread(100, Math.max(100, rate));
    traffic.readings(from, to, bytes, Math.max(0.1, (bytes + Traffic.SMALL_BYTES) / rate));
  }

  private void fadeOrRestart(Traffic traffic) {
    List<String> silent = nodes.stream().filter(node -> !senders.contains(node)).toList();
    if (silent.isEmpty() || random.nextInt(3) == 0) {
      scenario.fade(anyHop(), spread(1, 20));
    } else {
      scenario.restart(silent.get(random.nextInt(silent.size())), traffic);
    }
  }

  private void changeLinks() {
    int kind = random.nextInt(5);
    if (kind < 2) {
      Paths.Hop hop = anyHop();
      double rate = hop.shape().bitsPerSecond() * spread(0.35, 8);
      scenario.changeRate(
          hop,
          (long)
              Math.max(
                  (rough ? LEAST_ROUGH_RATE : LEAST_RATE) * hop.flows,
                  Math.min(rate, rough ? MOST_ROUGH_RATE : MOST_RATE)));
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

  private Paths.Hop anyHop() {
    return scenario.paths.hops().get(random.nextInt(scenario.paths.hops().size()));
  }

  private String sender() {
    String node = any();
    senders.add(node);
    return node;
  }

  private String any() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private String otherThan(String node) {
    return nodes.get((nodes.indexOf(node) + random.nextInt(1, nodes.size())) % nodes.size());
  }
}
