package dev.starling.deployment;

import java.io.IOException;
import java.util.List;

/** Ways to replace all instances. Each stops an instance as soon as readiness allows it. */
final class Rollouts {
  private Rollouts() {}

  /** Starts a new instance before it stops an old one, as a Kubernetes Deployment does. */
  static void surge(Stage stage) throws IOException, InterruptedException {
    for (Instance old : stage.instances(stage.options().leader)) {
      stage.fleet().awaitReady(stage.add(1));
      stage.fleet().stop(List.of(old));
    }
  }

  /** Stops an instance and starts it again, as a StatefulSet does. */
  static void rollingRestart(Stage stage) throws IOException, InterruptedException {
    for (Instance old : stage.instances(stage.options().leader)) {
      stage.fleet().stop(List.of(old));
      stage.fleet().awaitReady(stage.restart(List.of(old)));
    }
  }

  /** Starts a whole new generation, and stops the old one at once. */
  static void blueGreen(Stage stage) throws IOException, InterruptedException {
    List<Instance> old = stage.fleet().concerned();
    stage.fleet().awaitReady(stage.add(old.size()));
    stage.fleet().stop(old);
  }
}
