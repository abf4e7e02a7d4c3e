package dev.starling.benchmarks.hazelcast;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.replicatedmap.ReplicatedMap;
import dev.starling.benchmarks.workload.MapProcess;
import dev.starling.benchmarks.workload.SharedText;
import dev.starling.benchmarks.workload.StateSettings;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A replicated map with default settings, whose members know each other's addresses. */
public final class HazelcastText implements SharedText {
  private static final String LOOPBACK = "127.0.0.1";
  private static final long TIMEOUT_SECONDS = 60;
  private static final long POLL_MILLIS = 100;

  private @Nullable ReplicatedMap<String, String> map;

  public static void main(String[] arguments) {
    MapProcess.run(new HazelcastText(), arguments);
  }

  @Override
  public void start(StateSettings settings) throws Exception {
    map = startMember(settings).getReplicatedMap("units");
  }

  /** Returns the settings of a member that looks for no others. */
  static Config onLoopback() {
    Config config = new Config().setClusterName("benchmark");
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    NetworkConfig network = config.getNetworkConfig();
    network.getInterfaces().setEnabled(true).addInterface(LOOPBACK);
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    return config;
  }

  /** Returns when the cluster is complete. */
  static HazelcastInstance startMember(StateSettings settings) throws InterruptedException {
    Config config = onLoopback();
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(settings.ports().get(settings.node() - 1)).setPortAutoIncrement(false);
    JoinConfig join = network.getJoin();
    join.getTcpIpConfig().setEnabled(true);
    settings.ports().forEach(port -> join.getTcpIpConfig().addMember(LOOPBACK + ":" + port));
    HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (member.getCluster().getMembers().size() < StateSettings.NODES) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("the cluster did not form");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return member;
  }

  private Map<String, String> map() {
    return Objects.requireNonNull(map);
  }

  @Override
  public void put(String key, String value) {
    map().put(key, value);
  }

  @Override
  public String get(String key) {
    return Objects.requireNonNull(map().get(key));
  }
}
