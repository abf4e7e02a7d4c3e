package dev.starling.benchmarks.starling;

import dev.starling.benchmarks.workload.ClusterProcess;
import dev.starling.benchmarks.workload.ClusterSettings;
import dev.starling.swarm.Swarm;
import java.util.Map;

/** A member of a swarm with default settings that finds the others by gossip. */
public final class StarlingCluster {

  private StarlingCluster() {}

  public static void main(String[] arguments) {
    ClusterProcess.run(StarlingCluster::start, arguments);
  }

  private static void start(ClusterSettings settings, ClusterProcess.View view) {
    Swarm swarm = startNode(settings.node(), settings);
    swarm.subscribe(event -> report(swarm, view));
    report(swarm, view);
  }

  static Swarm startNode(int number, ClusterSettings settings) {
    return Swarm.builder()
        .name("node-" + number + "@127.0.0.1")
        .cookie("benchmark")
        .epmdPort(settings.epmdPort())
        .discovery("gossip", Map.of("gossip-port", Integer.toString(settings.port())))
        .start();
  }

  private static void report(Swarm swarm, ClusterProcess.View view) {
    view.changed(leader(swarm), 1 + swarm.monitor().healthy().size());
  }

  /** Returns the number of the node that leads; 0 if none does. */
  static int leader(Swarm swarm) {
    String leader = swarm.topology().commander().map(each -> each.node()).orElse("node-0@");
    return Integer.parseInt(leader.substring("node-".length(), leader.indexOf('@')));
  }
}
