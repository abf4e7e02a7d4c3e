package dev.starling.benchmarks.scalecube;

import dev.starling.benchmarks.workload.ClusterProcess;
import dev.starling.benchmarks.workload.ClusterSettings;
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.util.List;

/**
 * A member of a cluster with default settings. ScaleCube elects no leader; the first member in the
 * order of numbers counts as one.
 */
public final class ScalecubeCluster {
  private ScalecubeCluster() {}

  public static void main(String[] arguments) {
    ClusterProcess.run(ScalecubeCluster::start, arguments);
  }

  private static void start(ClusterSettings settings, ClusterProcess.View view) {
    List<String> seeds = settings.addresses();
    Cluster started =
        new ClusterImpl()
            .transport(options -> options.port(settings.ownPort()))
            .config(options -> options.memberAlias(Integer.toString(settings.node())))
            .config(options -> options.externalHost("127.0.0.1"))
            .membership(options -> options.seedMembers(seeds))
            .transportFactory(TcpTransportFactory::new)
            .handler(cluster ->
                new ClusterMessageHandler() {
                  @Override
                  public void onMembershipEvent(MembershipEvent event) {
                    report(cluster, view);
                  }
                })
            .startAwait();
    report(started, view);
  }

  private static void report(Cluster cluster, ClusterProcess.View view) {
    int first =
        cluster.members().stream().mapToInt(each -> Integer.parseInt(each.alias())).min().orElse(0);
    view.changed(first, cluster.members().size());
  }
}
