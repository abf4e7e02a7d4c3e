package dev.starling.swarm.internal;

import dev.starling.core.CoreConfig;
import dev.starling.core.api.CommsConfig;
import dev.starling.core.api.HealthConfig;
import dev.starling.core.api.OverlayConfig;
import dev.starling.core.api.Rights;
import dev.starling.core.api.TopologyConfig;
import dev.starling.core.comms.WaitForAbsent;
import dev.starling.core.message.Feature;
import dev.starling.core.port.LeasePort;
import dev.starling.core.topology.ElectionOptions;
import dev.starling.core.view.ViewConfig;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.tls.TlsFiles;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.LeaseStore;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.TlsMode;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.security.RightsInFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The settings of a {@code SwarmBuilder}. Null and 0 mean the default. */
public record SwarmSettings(
    @Nullable String name,
    @Nullable String cookie,
    @Nullable Path cookieFile,
    @Nullable String formerCookie,
    @Nullable Tls tls,
    boolean hidden,
    boolean busyPolling,
    boolean pacing,
    boolean leaf,
    List<String> bases,
    Mesh mesh,
    @Nullable String listen,
    int distPort,
    EpmdMode epmd,
    int epmdPort,
    List<DiscoveryStrategy> strategies,
    List<NamedStrategy> namedStrategies,
    HealthConfig health,
    OverlayConfig overlay,
    CommsConfig comms,
    WaitForAbsent waitForAbsent,
    boolean redeliverOnFailure,
    long outboxLimitBytes,
    TopologyConfig topology,
    Rights rights,
    @Nullable RightsInFile rightsFile,
    @Nullable Path dataDirectory,
    Fsync fsync,
    boolean durableAcks,
    @Nullable Executor listenerExecutor,
    long bufferBytes,
    Map<String, String> tags,
    Deployment deployment,
    boolean strict,
    boolean choseQuorum) {

  /** Returns whether the start lasts until the node has the shared data. */
  public boolean awaitsData() {
    return strict && !leaf;
  }

  /** Returns whether the first write logs that it is kept only in memory. */
  public boolean warnsOfNoDisk() {
    return strict && dataDirectory == null;
  }

  public BufferMemory memory() {
    return bufferBytes == 0 ? BufferMemory.ofHeap() : new BufferMemory(bufferBytes);
  }

  /**
   * Returns the settings of the protocols, for a real or a simulated process.
   *
   * @param discovers whether discovery may find other nodes after the start
   */
  public CoreConfig coreConfig(
      String node, long creation, String release, boolean discovers, @Nullable LeasePort leases) {
    return new CoreConfig(
        node,
        creation,
        release,
        durableAcks ? List.of(Feature.DURABLE_ACKS.wireName()) : List.of(),
        health,
        memory().applyTo(overlay),
        memory().applyTo(comms),
        waitForAbsent,
        topology,
        mesh == Mesh.AUTO ? ViewConfig.DEFAULT : ViewConfig.OFF,
        rights,
        new ElectionOptions(
            deployment.lease(),
            deployment.joinOnly(),
            discovers,
            leases,
            strict && !choseQuorum,
            awaitsData()),
        deployment.swarmName(),
        pacing,
        leaf);
  }

  /** Omits all values, because some are secret. */
  @Override
  public String toString() {
    return "SwarmSettings";
  }

  /** What {@code SwarmBuilder.tls} describes. */
  public record Tls(Certificates certificates, TlsMode mode) {}

  /** Loads the certificates of a node. */
  @FunctionalInterface
  public interface Certificates {
    TlsFiles load(NodeName self, boolean atAnyDate) throws IOException;
  }

  /** A discovery strategy, given by name. */
  public record NamedStrategy(String name, Map<String, String> options) {}

  /** How the node joins and leaves. The swarm name is empty if there is none. */
  public record Deployment(
      String swarmName,
      @Nullable Duration lease,
      @Nullable LeaseStore leases,
      boolean joinOnly,
      Duration leaveTimeout,
      boolean handOverOnShutdown,
      boolean grantsCarryData) {}
}
