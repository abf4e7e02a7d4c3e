package dev.starling.benchmarks.starling;

import dev.starling.benchmarks.workload.ClusterProcess;
import dev.starling.benchmarks.workload.ClusterSettings;
import dev.starling.core.api.NodeStatus;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Many members of one swarm that start at once in one JVM. The process reports a leader once all of
 * its nodes follow that one and see all other nodes.
 */
public final class StarlingMany {

  private static final int NODES = Integer.getInteger("starling.nodes");

  private static final long POLL_MILLIS = 20;

  private StarlingMany() {}

  public static void main(String[] arguments) {
    ClusterProcess.run(StarlingMany::start, arguments);
  }

  private static void start(ClusterSettings settings, ClusterProcess.View view)
      throws InterruptedException {
    List<CompletableFuture<Swarm>> starting = new ArrayList<>();
    for (int i = 1; i <= NODES; i++) {
      int number = i;
      starting.add(
          CompletableFuture.supplyAsync(
              () -> StarlingCluster.startNode(number, settings),
              start -> new Thread(start).start()));
    }
    List<Swarm> nodes = starting.stream().map(CompletableFuture::join).toList();
    int others = NODES - 1;
    // The parent ends this process if that takes too long.
    while (!agree(nodes, others)) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    view.changed(settings.node(), settings.nodes());
  }

  private static boolean agree(List<Swarm> nodes, int others) {
    int leader = StarlingCluster.leader(nodes.get(0));
    return leader > 0
        && nodes.stream()
            .allMatch(node -> StarlingCluster.leader(node) == leader && healthy(node) == others);
  }

  private static long healthy(Swarm node) {
    return node.monitor().all().stream()
        .filter(other -> other.status() == NodeStatus.HEALTHY)
        .count();
  }
}
