package dev.starling.deployment;

import java.io.IOException;
import java.util.List;

/** What happens to a fleet between rollouts: failures, and actions of an operator. */
final class Faults {
  private Faults() {}

  /** Grows to five instances and shrinks again. With five voters, two of them may crash. */
  static void scale(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    fleet.awaitReady(stage.add(2));
    if (stage.random().nextBoolean() || stage.options().quorumSize) {
      fleet.stop(stage.some(2));
      return;
    }
    fleet.operate(stage.some(1).get(0), "set-voters 5");
    fleet.awaitVoters();
    List<Instance> crashed = stage.some(2);
    fleet.kill(crashed);
    fleet.awaitReady(fleet.all());
    fleet.operate(stage.leader(), "set-voters " + Service.VOTERS);
    if (stage.options().bookings) {
      // Nothing replaces them, so they are rightly reported until the operator gives them up.
      crashed.forEach(fleet::forget);
    }
  }

  /** Stops one or two instances at once, before their replacements start. */
  static void evict(Stage stage) throws IOException, InterruptedException {
    List<Instance> evicted = stage.some(1 + stage.random().nextInt(2));
    stage.fleet().stop(evicted);
    stage.replace(evicted);
  }

  /** Kills an instance. Its replacement starts at once, or when the others have a leader. */
  static void crash(Stage stage) throws IOException, InterruptedException {
    List<Instance> killed = stage.some(1);
    stage.fleet().kill(killed);
    if (stage.random().nextBoolean()) {
      stage.leader();
    }
    stage.replace(killed);
  }

  /** Suspends the leader until another instance leads. */
  static void freeze(Stage stage) throws InterruptedException {
    Instance leader = stage.leader();
    leader.signal("STOP");
    stage.fleet().awaitLeader(stage.fleet().allBut(List.of(leader)));
    stage.hold(stage.random().nextDouble());
    leader.signal("CONT");
  }

  /** Cuts an instance off for a while. */
  static void partition(Stage stage) throws InterruptedException {
    List<Instance> minority = stage.some(1);
    stage.isolate(minority);
    stage.hold(stage.random().nextDouble(2));
    stage.fleet().awaitLeader(stage.fleet().allBut(minority));
    stage.fleet().heal();
  }

  /** Cuts an instance off until both sides have declared the other down. */
  static void longPartition(Stage stage) throws InterruptedException {
    List<Instance> minority = stage.some(1);
    stage.isolate(minority);
    stage.hold(8);
    stage.fleet().awaitLeader(stage.fleet().allBut(minority));
    stage.fleet().heal();
  }

  /** Replaces an instance that is cut off but runs on. It may return before it is stopped. */
  static void replaceUnreachable(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    List<Instance> unreachable = stage.some(1);
    stage.isolate(unreachable);
    fleet.unlist(unreachable);
    fleet.awaitReady(stage.addReplacements(1));
    fleet.awaitLeader(fleet.allBut(unreachable));
    stage.hold(stage.random().nextDouble(2));
    if (stage.random().nextBoolean()) {
      fleet.heal();
      stage.hold(1);
      fleet.stop(unreachable);
    } else {
      fleet.kill(unreachable);
      fleet.heal();
    }
  }

  /** Cuts off the leader and a voter, and starts two replacements beside the third instance. */
  static void replaceZone(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    List<Instance> zone = stage.instances(Options.Order.FIRST).subList(0, 2);
    stage.isolate(zone);
    fleet.unlist(zone);
    awaitStart(stage.add(2));
    stage.hold(3);
    fleet.awaitLeader(zone);
    fleet.heal();
    fleet.awaitReady(fleet.all());
    fleet.stop(zone);
  }

  /** Cuts off the leader, and gives its name, its address and a copy of its disk to another one. */
  static void twin(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    Instance leader = stage.leader();
    Identity copy = copyOf(leader, fleet);
    leader.host().unplug();
    stage.history().add("unplug", leader);
    fleet.unlist(List.of(leader));
    fleet.awaitReady(fleet.start(List.of(copy)));
    fleet.awaitLeader(fleet.allBut(List.of(leader)));
    fleet.kill(List.of(leader));
  }

  /** Runs a copy of an instance beside it for a while: same name, another address. */
  static void cloneBeside(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    List<Instance> originals = fleet.all();
    Identity copy = copyOf(stage.some(1).get(0), fleet);
    Instance clone = fleet.startUnlisted(copy.withAddress(fleet.identities().unused().address()));
    awaitStart(List.of(clone));
    stage.hold(2);
    fleet.awaitLeader(originals);
    clone.probe("readiness");
    fleet.kill(List.of(clone));
  }

  /**
   * Destroys two instances with their disks. Nobody may lead until an operator resets the voters.
   */
  static void loseMajority(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    fleet.kill(stage.some(2));
    Instance survivor = fleet.all().get(0);
    stage.history().add("majority-lost");
    Identities identities = fleet.identities();
    awaitStart(fleet.start(List.of(identities.unused(), identities.unused())));
    stage.hold(3);
    survivor.probe("voters");
    fleet.operate(survivor, "reset-voters");
  }

  /** Kills all instances at once, and starts them again with their disks. */
  static void powerFailure(Stage stage) throws IOException, InterruptedException {
    List<Instance> all = stage.fleet().all();
    stage.fleet().kill(all);
    stage.restart(all);
  }

  private static Identity copyOf(Instance original, Fleet fleet) throws IOException {
    original.signal("STOP");
    try {
      return fleet.identities().copy(original.identity());
    } finally {
      original.signal("CONT");
    }
  }

  /** Waits until the nodes run, so that a slow start does not use up the time of a fault. */
  private static void awaitStart(List<Instance> instances) {
    instances.forEach(instance -> instance.probe("readiness"));
  }
}
