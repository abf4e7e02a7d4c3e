package dev.starling.benchmarks.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.starling.benchmarks.workload.ClusterProcess;
import dev.starling.benchmarks.workload.ClusterSettings;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.MemberStatus;

/**
 * A member of a cluster with default settings and Pekko's split brain resolver, without which it
 * never removes a dead member.
 */
public final class PekkoCluster {
  private static final String SYSTEM = "bench";

  private PekkoCluster() {}

  public static void main(String[] arguments) {
    ClusterProcess.run(PekkoCluster::start, arguments);
  }

  private static void start(ClusterSettings settings, ClusterProcess.View view) {
    Map<String, Object> values =
        Map.of(
            "pekko.actor.provider",
            "cluster",
            "pekko.loglevel",
            "ERROR",
            "pekko.remote.artery.transport",
            "tcp",
            "pekko.remote.artery.canonical.hostname",
            "127.0.0.1",
            "pekko.remote.artery.canonical.port",
            settings.ownPort(),
            "pekko.cluster.downing-provider-class",
            "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider",
            "pekko.cluster.seed-nodes",
            settings.addresses().stream().map(each -> "pekko://" + SYSTEM + "@" + each).toList());
    Config config = ConfigFactory.parseMap(values).withFallback(ConfigFactory.load());
    ActorSystem system = ActorSystem.create(SYSTEM, config);
    system.actorOf(Props.create(Watcher.class, () -> new Watcher(settings, view)), "watcher");
  }

  /**
   * Asks for the state of the cluster after each event, and reports it. {@code Cluster.state()} may
   * not include the event yet, because another actor updates it.
   */
  private static final class Watcher extends AbstractActor {
    private final ClusterSettings settings;
    private final ClusterProcess.View view;
    private final Cluster cluster = Cluster.get(getContext().getSystem());

    Watcher(ClusterSettings settings, ClusterProcess.View view) {
      this.settings = settings;
      this.view = view;
    }

    @Override
    public void preStart() {
      cluster.subscribe(getSelf(), ClusterEvent.ClusterDomainEvent.class);
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(ClusterEvent.CurrentClusterState.class, this::report)
          .matchAny(event -> cluster.sendCurrentClusterState(getSelf()))
          .build();
    }

    private void report(ClusterEvent.CurrentClusterState state) {
      Address leader = state.getLeader();
      long members =
          StreamSupport.stream(state.getMembers().spliterator(), false)
              .filter(member -> member.status().equals(MemberStatus.up()))
              .count();
      int port = leader == null ? 0 : (Integer) leader.port().get();
      view.changed(Math.max(0, port - settings.port() + 1), (int) members);
    }
  }
}
