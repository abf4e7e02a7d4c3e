package dev.starling.benchmarks.jgroups;

import dev.starling.benchmarks.workload.ClusterProcess;
import dev.starling.benchmarks.workload.ClusterSettings;
import java.util.List;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.util.NameCache;

/**
 * A member of a group with the stack that JGroups ships for TCP ({@code tcp.xml}). The leader is
 * the coordinator.
 */
public final class JgroupsCluster {
  private JgroupsCluster() {}

  public static void main(String[] arguments) {
    ClusterProcess.run(JgroupsCluster::start, arguments);
  }

  private static void start(ClusterSettings settings, ClusterProcess.View view) throws Exception {
    List<Integer> ports =
        IntStream.range(settings.port(), settings.port() + settings.nodes()).boxed().toList();
    JChannel channel =
        LoopbackChannel.create(settings.ownPort(), ports).name(Integer.toString(settings.node()));
    channel.setReceiver(
        new Receiver() {
          @Override
          public void viewAccepted(View changed) {
            // The name of a new member may not have arrived yet, but that of the leader has.
            String leader = String.valueOf(NameCache.get(changed.getCoord()));
            view.changed(leader.matches("\\d+") ? Integer.parseInt(leader) : 0, changed.size());
          }
        });
    channel.connect("bench");
  }
}
