package dev.starling.deployment;

import java.io.IOException;
import java.util.List;

/** Steps with a backup. The instances of a run share the file. */
final class Backups {
  private Backups() {}

  /** Restores an outdated backup into the running swarm, twice. That must change nothing. */
  static void restoreAgain(Stage stage) throws InterruptedException {
    stage.fleet().operate(stage.some(1).get(0), "backup");
    stage.hold(1);
    for (Instance instance : stage.some(2)) {
      stage.fleet().operate(instance, "restore");
    }
  }

  /** Loses all instances, and restores a backup into a new swarm. Then an old disk returns. */
  static void restoreAfterLoss(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    List<Instance> lost = stage.instances(Options.Order.ANY);
    fleet.operate(lost.get(0), "backup");
    stage.hold(0.5);
    fleet.kill(lost);
    stage.history().add("all-lost");
    Identities identities = fleet.identities();
    fleet.awaitReady(
        fleet.start(List.of(identities.unused(), identities.unused(), identities.unused())));
    fleet.operate(stage.some(1).get(0), "restore");
    stage.history().add("restored");
    stage.clients().awaitAgreement();
    if (stage.options().hasDisks()) {
      List<Instance> returned = stage.restart(lost.subList(0, 1));
      fleet.awaitReady(returned);
      stage.clients().awaitAgreement();
      fleet.stop(returned);
    }
  }
}
