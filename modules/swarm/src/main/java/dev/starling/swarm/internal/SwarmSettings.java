package dev.starling.swarm.internal;

import dev.starling.core.CoreConfig;
import dev.starling.core.api.Rights;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.port.LeasePort;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.view.ViewConfig;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.NodeName;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.LeaseStore;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.TlsMode;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.disk.StoredSwarm;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.security.RightsInFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The settings of a {@code SwarmBuilder}, by subject. Null and 0 mean the default. */
public record SwarmSettings(
    Identity identity,
    Security security,
    Network network,
    Discovery discovery,
    HealthConfig health,
    Storage storage,
    Messaging messaging,
    TopologyConfig election,
    Resources resources,
    Deployment deployment,
    boolean strict) {

  /**
   * Returns whether the start lasts until the node has the shared data. Without discovery, a
   * join-only node gets them only after its program has connected it.
   */
  public boolean awaitsData() {
    return !identity.leaf() && (discovery.findsNodes() || !election.joinOnly());
  }

  /** Returns which data directories the node may use. */
  public StoredSwarm storedSwarm() {
    return new StoredSwarm(deployment.swarmName(), deployment.formerSwarmName(), identity.leaf());
  }

  public BufferMemory memory() {
    return resources.bufferBytes() == 0
        ? BufferMemory.ofHeap()
        : new BufferMemory(resources.bufferBytes());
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
        health,
        memory().applyTo(storage.overlay()),
        memory().applyTo(messaging.comms()),
        election.withProcess(discovers, leases),
        network.mesh() == Mesh.AUTO ? ViewConfig.DEFAULT : ViewConfig.OFF,
        security.rights(),
        deployment.swarmName(),
        identity.leaf(),
        storage.register());
  }

  /** Omits all values, because some are secret. */
  @Override
  public String toString() {
    return "SwarmSettings";
  }

  /** How the node appears to others. */
  public record Identity(
      @Nullable String name, boolean hidden, boolean leaf, Map<String, String> tags) {}

  /** Who may connect, and what each node may do. */
  public record Security(
      @Nullable String cookie,
      @Nullable Path cookieFile,
      @Nullable String formerCookie,
      @Nullable Tls tls,
      Rights rights,
      @Nullable RightsInFile rightsFile) {
    /** Returns whether the node refuses connections without TLS. */
    boolean requiresTls() {
      return tls != null && tls.mode() == TlsMode.REQUIRE;
    }

    /** Omits all values, because cookies are secret. */
    @Override
    public String toString() {
      return "Security";
    }
  }

  /** Where the node listens, and how it uses connections. */
  public record Network(
      @Nullable String listen, int distPort, EpmdMode epmd, int epmdPort, Mesh mesh) {}

  /** How the node finds others. */
  public record Discovery(
      List<String> bases, List<DiscoveryStrategy> strategies, List<NamedStrategy> namedStrategies) {
    /** Returns whether the node looks for others by itself. */
    public boolean findsNodes() {
      return !strategies.isEmpty() || !namedStrategies.isEmpty() || !bases.isEmpty();
    }

    /** Omits all values, because the options of a strategy can be secret. */
    @Override
    public String toString() {
      return "Discovery";
    }
  }

  /** The shared data, and how it reaches the disk. */
  public record Storage(
      OverlayConfig overlay,
      @Nullable Path dataDirectory,
      Fsync fsync,
      @Nullable String register) {}

  /** How messages are sent, stored and repeated. */
  public record Messaging(CommsConfig comms, boolean redeliverOnFailure, long outboxLimitBytes) {}

  /** The threads and the memory that the node uses. */
  public record Resources(
      @Nullable Executor listenerExecutor, boolean busyPolling, long bufferBytes) {}

  /** What {@code SwarmBuilder.tls} describes. */
  public record Tls(Certificates certificates, TlsMode mode) {}

  /** Loads the certificates of a node. */
  @FunctionalInterface
  public interface Certificates {
    NodeCertificates load(NodeName self, boolean atAnyDate) throws IOException;
  }

  /** A discovery strategy, given by name. */
  public record NamedStrategy(String name, Map<String, String> options) {}

  /** How the node joins and leaves. A swarm name is empty if there is none. */
  public record Deployment(
      String swarmName,
      String formerSwarmName,
      @Nullable LeaseStore leases,
      Duration leaveTimeout,
      boolean handOverOnShutdown,
      boolean grantsCarryData) {}
}
