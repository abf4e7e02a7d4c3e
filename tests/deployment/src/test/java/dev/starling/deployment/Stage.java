package dev.starling.deployment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * What a {@link Step} works with.
 *
 * @param random belongs to this step alone, so that its choices do not change those of later steps
 */
record Stage(Options options, Fleet fleet, History history, Clients clients, Random random) {
  /** Returns the instances that the step concerns in a random order, with the leader at a place. */
  List<Instance> instances(Options.Order order) {
    Instance leader = fleet.awaitLeader(fleet.all());
    List<Instance> instances = new ArrayList<>(fleet.allBut(List.of(leader)));
    instances.retainAll(fleet.concerned());
    Collections.shuffle(instances, random);
    if (!fleet.concerned().contains(leader)) {
      return instances;
    }
    int place =
        switch (order) {
          case FIRST -> 0;
          case LAST -> instances.size();
          case ANY -> random.nextBoolean() ? 0 : 1 + random.nextInt(instances.size());
        };
    instances.add(place, leader);
    return instances;
  }

  /** Returns some instances. At least half of the time, the leader is among them. */
  List<Instance> some(int count) {
    return instances(Options.Order.ANY).subList(0, count);
  }

  Instance leader() {
    return fleet.awaitLeader(fleet.all());
  }

  /** Starts further instances at once, with empty disks. */
  List<Instance> add(int count) throws IOException {
    return add(count, () -> fleet.identities().any(random));
  }

  /**
   * Like {@link #add}, in place of failed instances. Where problems are judged, they get unused
   * names: one of an instance that has just left looks like its restart, which replaces nobody.
   */
  List<Instance> addReplacements(int count) throws IOException {
    return options.bookings ? add(count, fleet.identities()::unused) : add(count);
  }

  private List<Instance> add(int count, Supplier<Identity> identities) throws IOException {
    List<Identity> added = new ArrayList<>();
    while (added.size() < count) {
      Identity identity = identities.get();
      if (added.stream().noneMatch(other -> other.address() == identity.address())) {
        added.add(identity);
      }
    }
    return fleet.start(added);
  }

  /** Starts instances at once, with the names and disks of some that have ended. */
  List<Instance> restart(List<Instance> ended) throws IOException {
    return fleet.start(
        ended.stream().map(instance -> fleet.identities().again(instance.identity())).toList());
  }

  /** Does either {@link #addReplacements} or {@link #restart}. */
  List<Instance> replace(List<Instance> ended) throws IOException {
    return random.nextBoolean() ? addReplacements(ended.size()) : restart(ended);
  }

  void isolate(List<Instance> group) {
    fleet.isolate(group, random.nextBoolean() ? Network.Firewall.DROP : Network.Firewall.RESET);
  }

  /** Lets a fault last for a number of leases. */
  void hold(double leases) throws InterruptedException {
    Thread.sleep((long) (leases * options.leaseMillis));
  }
}
