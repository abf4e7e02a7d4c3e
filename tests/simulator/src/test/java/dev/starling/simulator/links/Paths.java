package dev.starling.simulator.links;

import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.function.ToDoubleBiFunction;

/** Shapes the links of a swarm, and computes what they allow. */
final class Paths {
  static final int PACKET_BYTES = 1_500;

  /** Two frames on a link without a limit, and a handler. */
  private static final double LEAST_ROUND_TRIP = 0.006;

  /** The properties of a link; {@code roundTrip} is in seconds. */
  record Shape(long bitsPerSecond, double roundTrip, double loss, int bufferBytes) {
    static final Shape RADIO = new Shape(64_000, 0.2, 0, 64_000);
    static final Shape MOBILE = new Shape(1_000_000, 0.08, 0, 125_000);
    static final Shape SATELLITE = new Shape(1_000_000, 0.6, 0, 125_000);

    Shape withRate(long rate) {
      return new Shape(rate, roundTrip, loss, bufferBytes);
    }
  }

  /** A link, and the directions of connections that take turns on it. */
  static final class Hop {
    final String name;
    final int flows;
    private final VirtualLink link;
    private final BiPredicate<String, String> carries;
    private Shape shape;
    private Trouble trouble = Trouble.NONE;

    private Hop(
        String name,
        VirtualLink link,
        int flows,
        BiPredicate<String, String> carries,
        Shape shape) {
      this.name = name;
      this.link = link;
      this.flows = flows;
      this.carries = carries;
      this.shape = shape;
      set(shape);
    }

    Shape shape() {
      return shape;
    }

    void set(Shape next) {
      shape = next;
      link.rate(next.bitsPerSecond())
          .roundTrip(Duration.ofNanos((long) (next.roundTrip() * 1e9)))
          .loss(next.loss())
          .buffer(next.bufferBytes());
      trouble.applyTo(link, shape);
    }

    void set(Trouble next) {
      trouble = next;
      set(shape);
    }

    void fade(double seconds) {
      link.fade(Timeline.duration(seconds));
    }

    /** Returns the bytes per second that each flow can count on. */
    private double share() {
      return trouble.share() * shape.bitsPerSecond() / 8.0 / flows;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%s: %,d kbit/s, %.0f ms, %.1f %% loss, buffer %,d, %s",
          name,
          shape.bitsPerSecond() / 1_000,
          shape.roundTrip() * 1e3,
          shape.loss() * 100,
          shape.bufferBytes(),
          trouble);
    }
  }

  private final VirtualSwarm swarm;
  private final List<String> nodes;
  private final List<Hop> hops = new ArrayList<>();

  Paths(VirtualSwarm swarm) {
    this.swarm = swarm;
    this.nodes = List.copyOf(swarm.nodes());
  }

  List<Hop> hops() {
    return hops;
  }

  void between(String a, String b, Shape shape) {
    List<String> ends = List.of(a, b);
    hops.add(
        new Hop(
            a + "-" + b,
            swarm.link(a, b),
            1,
            (from, to) -> ends.contains(from) && ends.contains(to),
            shape));
  }

  void of(String node, Shape shape) {
    hops.add(
        new Hop(
            node,
            swarm.link(node),
            nodes.size() - 1,
            (from, to) -> from.equals(node) || to.equals(node),
            shape));
  }

  void channel(Shape shape) {
    VirtualLink link = swarm.channel(nodes.toArray(String[]::new));
    hops.add(
        new Hop("channel", link, nodes.size() * (nodes.size() - 1), (from, to) -> true, shape));
  }

  double roundTrip(String from, String to) {
    return LEAST_ROUND_TRIP
        + on(from, to).stream()
            .mapToDouble(hop -> hop.shape.roundTrip() + hop.trouble.delay(hop.shape, hop.flows))
            .sum();
  }

  double loss(String from, String to) {
    return on(from, to).stream().mapToDouble(hop -> hop.shape.loss() + hop.trouble.loss()).sum();
  }

  /** Returns the bytes per second of the slowest link of a path. */
  double rate(String from, String to) {
    return on(from, to).stream()
        .mapToDouble(hop -> hop.shape.bitsPerSecond() / 8.0)
        .min()
        .orElse(1e9);
  }

  /**
   * Returns the bytes per second that one connection gets while all others are busy. With loss, it
   * is at most what TCP reaches (Mathis and others, 1997).
   */
  double share(String from, String to) {
    double share = PACKET_BYTES / (roundTrip(from, to) * Math.sqrt(loss(from, to)));
    for (Hop hop : on(from, to)) {
      share = Math.min(share, hop.share());
    }
    return Math.min(share, 1e9);
  }

  /**
   * Returns the round trip, plus the time for the bytes and for one full packet of each connection
   * on each link.
   */
  double limit(String from, String to, double bytes) {
    double seconds = roundTrip(from, to);
    for (Hop hop : on(from, to)) {
      seconds += (bytes + PACKET_BYTES) / hop.share();
    }
    return seconds;
  }

  /** Returns how long a lost packet stops a connection; 0 if the path loses none. */
  double stall(String from, String to) {
    return loss(from, to) == 0 ? 0 : 2 * limit(from, to, 0) + 0.2;
  }

  /** Returns the greatest value of a measure over all pairs of nodes. */
  double worst(ToDoubleBiFunction<String, String> measure) {
    double worst = Double.NEGATIVE_INFINITY;
    for (String from : nodes) {
      for (String to : nodes) {
        worst = from.equals(to) ? worst : Math.max(worst, measure.applyAsDouble(from, to));
      }
    }
    return worst;
  }

  double leastShare() {
    return 1 / worst((from, to) -> 1 / share(from, to));
  }

  private List<Hop> on(String from, String to) {
    return hops.stream().filter(hop -> hop.carries.test(from, to)).toList();
  }
}
