package dev.starling.simulator.fleet;

import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Draws the nodes, settings and links of a fleet. */
final class FleetPlan {
  enum Shape {
    CHANNEL,
    CHANNEL_OF_LEAVES,
    STAR,
    STAR_OF_LEAVES,
    MIXED_STAR,
    CHAIN
  }

  private static final int RADIO_BITS_PER_SECOND = 64_000;

  private final Fleet fleet;
  private final VirtualSwarm swarm;
  private final RandomGenerator random;

  FleetPlan(Fleet fleet, RandomGenerator random) {
    this.fleet = fleet;
    this.swarm = fleet.swarm;
    this.random = random;
  }

  void build(Shape shape) {
    switch (shape) {
      case CHANNEL -> channel(random.nextInt(2, 8), false);
      case CHANNEL_OF_LEAVES -> channel(random.nextInt(3, 13), true);
      case STAR -> star(0);
      case STAR_OF_LEAVES -> star(1);
      case MIXED_STAR -> star(0.5);
      case CHAIN -> chain();
    }
  }

  private void channel(int vehicles, boolean areLeaves) {
    String base = "base@10.0.0.100";
    add(base, false, 1, List.of());
    for (int i = 1; i <= vehicles; i++) {
      List<String> neighbors = areLeaves ? List.of(base) : fleet.names();
      String name = "unit" + i + "@10.0.0." + i;
      add(name, areLeaves, areLeaves ? 10 : 1, List.of(base));
      neighbors.forEach(neighbor -> fleet.join(name, neighbor, neighbor.equals(base)));
    }
    radio(fleet.shareChannel(RADIO_BITS_PER_SECOND, areLeaves ? 10 : 1));
  }

  private void star(double shareOfLeaves) {
    List<String> bases =
        List.of("base1@10.0.0.1", "base2@10.0.0.2").subList(0, random.nextInt(1, 3));
    bases.forEach(base -> add(base, false, 1, bases));
    if (bases.size() > 1) {
      fleet.join(bases.get(0), bases.get(1), true);
    }
    for (int i = random.nextInt(2, 7); i > 0; i--) {
      boolean hasNat = random.nextInt(4) > 0;
      String name = "truck" + i + "@192.168.8." + (hasNat && random.nextBoolean() ? 100 : i);
      boolean isLeaf = random.nextDouble() < shareOfLeaves;
      add(name, isLeaf, isLeaf ? List.of(1, 5, 20).get(random.nextInt(3)) : 1, bases);
      bases.forEach(base -> fleet.join(name, base, true));
      if (hasNat) {
        swarm.nat(name);
      } else {
        swarm.firewall(name);
      }
      fleet.log(name + (hasNat ? " has NAT" : " has a firewall"));
      anyLink(swarm.link(name));
    }
  }

  /** Each node is in range of its two neighbors only. The last may be a leaf. */
  private void chain() {
    List<String> earlier = new ArrayList<>();
    String last = "base@10.0.0.100";
    add(last, false, 1, List.of());
    int links = random.nextInt(2, Fleet.MAX_LINKS_OF_PATH + 1);
    for (int i = 1; i <= links; i++) {
      String name = "drone" + i + "@10.0.0." + i;
      add(name, i == links && random.nextBoolean(), 1, List.of(last));
      fleet.join(name, last, true);
      anyLink(swarm.link(last, name));
      earlier.forEach(far -> swarm.cut(far, name));
      earlier.add(last);
      last = name;
    }
  }

  private void anyLink(VirtualLink link) {
    switch (random.nextInt(4)) {
      case 0 -> radio(link);
      case 1 -> shape(link, 1_000_000, 600, 0.02);
      default -> shape(link, 1_000_000, 80, 0);
    }
  }

  private void radio(VirtualLink link) {
    shape(link, RADIO_BITS_PER_SECOND, 200, random.nextInt(4) == 0 ? 0.01 : 0);
  }

  private void shape(VirtualLink link, int rate, int roundTripMillis, double loss) {
    fleet.log("link of " + rate + " bit/s, " + roundTripMillis + " ms, loss " + loss);
    link.rate(rate).roundTrip(Duration.ofMillis(roundTripMillis)).loss(loss);
  }

  private void add(String name, boolean isLeaf, int pingSeconds, List<String> seeds) {
    Duration deadline = Duration.ofMinutes(random.nextBoolean() ? 1 : 10);
    fleet.add(
        new Unit(
            name,
            isLeaf,
            pingSeconds,
            random.nextBoolean(),
            random.nextBoolean(),
            deadline,
            seeds));
  }
}
