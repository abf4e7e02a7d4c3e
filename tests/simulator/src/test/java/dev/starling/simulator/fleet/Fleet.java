package dev.starling.simulator.fleet;

import dev.starling.testkit.Starts;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated swarm, and which of its nodes and links work since when. Times are in seconds. */
final class Fleet {
  static final int MAX_LINKS_OF_PATH = 3;
  static final double NEVER = Double.POSITIVE_INFINITY;

  /** Two nodes of which at least one can dial the other. */
  private static final class Edge {
    /** Whether one has the other as a seed. Otherwise they must first learn of each other. */
    final boolean isSeeded;

    int outages;
    double healed;

    /** When both running processes had heard of each other. */
    double introduced = NEVER;

    Edge(boolean isSeeded) {
      this.isSeeded = isSeeded;
    }
  }

  final VirtualSwarm swarm;
  private final boolean printed;
  private final Map<String, Unit> units = new LinkedHashMap<>();
  private final Map<String, Map<String, Edge>> edges = new HashMap<>();
  private final Map<String, Double> started = new HashMap<>();
  private @Nullable VirtualLink channel;
  private double stretchedSeconds;
  private int pingSeconds;

  Fleet(long seed, boolean printed) {
    this.swarm = new VirtualSwarm(seed);
    this.printed = printed;
  }

  double now() {
    return swarm.elapsed().toMillis() / 1e3;
  }

  void log(String step) {
    if (printed) {
      System.out.printf(Locale.ROOT, "%7.2f %s%n", now(), step);
    }
  }

  void add(Unit unit) {
    log(unit.toString());
    units.put(unit.name(), unit);
    edges.put(unit.name(), new TreeMap<>());
    swarm.add(unit.name());
    swarm.configure(unit.name(), unit::configure);
  }

  void join(String a, String b, boolean isSeeded) {
    Edge edge = new Edge(isSeeded);
    edges.get(a).put(b, edge);
    edges.get(b).put(a, edge);
  }

  List<String> names() {
    return List.copyOf(units.keySet());
  }

  Unit unit(String name) {
    return units.get(name);
  }

  List<String> neighbors(String name) {
    return List.copyOf(edges.get(name).keySet());
  }

  boolean runs(String name) {
    return started.containsKey(name);
  }

  void start(String name) {
    log("--- start " + name);
    started.put(name, now());
    Starts.begin(swarm, name);
  }

  void end(String name, Consumer<String> how) {
    started.remove(name);
    edges.get(name).values().forEach(edge -> edge.introduced = NEVER);
    how.accept(name);
  }

  /** Notes that two running processes have heard of each other. */
  void introduce(String a, String b) {
    Edge edge = edges.get(a).get(b);
    if (edge != null) {
      edge.introduced = Math.min(edge.introduced, now());
    }
  }

  void cut(String a, String b) {
    edges.get(a).get(b).outages++;
    swarm.cut(a, b);
  }

  void heal(String a, String b) {
    Edge edge = edges.get(a).get(b);
    if (--edge.outages == 0) {
      edge.healed = Math.max(edge.healed, now());
      swarm.heal(a, b);
    }
  }

  /** Puts all nodes on one channel, whose rate the caller sets. */
  VirtualLink shareChannel(int bitsPerSecond, int pingSeconds) {
    double pairs = edges.values().stream().mapToInt(Map::size).sum() / 2.0;
    // By the manual, the 430 bytes of each pair get 22 % of a channel.
    stretchedSeconds = pairs * 430 * 8 / (0.22 * bitsPerSecond);
    this.pingSeconds = pingSeconds;
    channel = swarm.channel(names().toArray(String[]::new));
    return channel;
  }

  /** Returns by how much a crowded channel may stretch the interval of pings. */
  double secondsGainedByPings() {
    return Math.max(0, Math.min(30, stretchedSeconds) - pingSeconds);
  }

  boolean hasChannel() {
    return channel != null;
  }

  /** Lets the whole channel lose every packet for a while. */
  void fade(int seconds) {
    log("--- the channel fades for " + seconds + " s");
    Objects.requireNonNull(channel).fade(Duration.ofSeconds(seconds));
    edges.values().stream()
        .flatMap(each -> each.values().stream())
        .forEach(edge -> edge.healed = Math.max(edge.healed, now() + seconds));
  }

  /** Returns since when the oldest path between two nodes works; {@link #NEVER} without one. */
  double pathSince(String from, String to) {
    return pathSince(from, to, MAX_LINKS_OF_PATH);
  }

  private double pathSince(String from, String to, int links) {
    double since = linkSince(from, to);
    if (links > 1) {
      for (String relay : edges.get(from).keySet()) {
        double first = linkSince(from, relay);
        if (first < since && !unit(relay).isLeaf()) {
          since = Math.min(since, Math.max(first, pathSince(relay, to, links - 1)));
        }
      }
    }
    return since;
  }

  private double linkSince(String a, String b) {
    Edge edge = edges.get(a).get(b);
    if (edge == null || edge.outages > 0 || !runs(a) || !runs(b)) {
      return NEVER;
    }
    return Math.max(
        edge.healed, edge.isSeeded ? Math.max(started.get(a), started.get(b)) : edge.introduced);
  }
}
