package dev.starling.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The main properties {@code starling.*}. For settings of {@link dev.starling.swarm.SwarmBuilder}
 * that take an object, add a {@link SwarmBuilderCustomizer}.
 *
 * @param enabled Whether to join a swarm. If not, the instance works alone.
 * @param name Node name, NAME@HOST, unique on its host. Without @, the name of this host is added,
 *     or in Kubernetes the address of the pod. Default: the value of spring.application.name.
 * @param cookie Secret that all nodes of the swarm share. Default: the content of cookie-file.
 * @param cookieFile File with the cookie. Default: ~/.erlang.cookie.
 * @param voters Number of instances that elect the leader; a majority of them must agree. Without
 *     it or leases, each side of a network partition has a leader.
 * @param listen IP address or host name to listen on. Default: chosen by the node name.
 * @param distPort TCP port for connections of other nodes; 0 for any free port.
 * @param dataDirectory Directory that keeps the shared data across restarts. Default: memory only.
 * @param discovery How nodes find each other.
 * @param http The dashboard and HTTP API of the node.
 * @param swarm Name of the swarm. Nodes with different names stay apart. Default: none.
 * @param lease How long a leader counts on a vote or a stored lease. Default: 5s.
 * @param leases Where the leader's lease is kept instead of electing by vote. With kubernetes, a
 *     Lease object chooses the leader. Default: nowhere.
 * @param leaseName Name of the Lease object. Default: the name of the swarm, or else the value of
 *     spring.application.name.
 * @param joinOnly Whether the node only joins a swarm that exists, and never helps to found one.
 * @param leaveTimeout How long the node may take to hand over when it stops. Default: 25s.
 */
@ConfigurationProperties("starling")
public record SwarmProperties(
    @DefaultValue("true") boolean enabled,
    @Nullable String name,
    @Nullable String cookie,
    @Nullable Path cookieFile,
    @Nullable Integer voters,
    @Nullable String listen,
    @DefaultValue("0") int distPort,
    @Nullable Path dataDirectory,
    @DefaultValue Discovery discovery,
    @DefaultValue Http http,
    @Nullable String swarm,
    @Nullable Duration lease,
    @Nullable Leases leases,
    @Nullable String leaseName,
    @DefaultValue("false") boolean joinOnly,
    @Nullable Duration leaveTimeout) {

  @ConstructorBinding
  public SwarmProperties {}

  /** Creates properties in which those after {@code http} have their defaults. */
  public SwarmProperties(
      boolean enabled,
      @Nullable String name,
      @Nullable String cookie,
      @Nullable Path cookieFile,
      @Nullable Integer voters,
      @Nullable String listen,
      int distPort,
      @Nullable Path dataDirectory,
      Discovery discovery,
      Http http) {
    this(
        enabled,
        name,
        cookie,
        cookieFile,
        voters,
        listen,
        distPort,
        dataDirectory,
        discovery,
        http,
        null,
        null,
        null,
        null,
        false,
        null);
  }

  /** A store for the commander's lease. */
  public enum Leases {
    /** A Lease in the Kubernetes API of the cluster in which the application runs. */
    KUBERNETES
  }

  /**
   * How nodes find each other.
   *
   * @param strategies Names of strategies, such as gossip, dns or kubernetes. Empty or none for no
   *     discovery. Default: gossip, except in Kubernetes.
   * @param options Options of the strategies, by their names on the command line without leading
   *     dashes, such as gossip-port, query or a list of hosts.
   */
  public record Discovery(
      @DefaultValue("gossip") List<String> strategies, @DefaultValue Map<String, String> options) {}

  /**
   * The dashboard and HTTP API of the node. Needs the module starling-server.
   *
   * @param address Address of the dashboard and HTTP API, HOST:PORT, such as 127.0.0.1:4040.
   *     Default: not served.
   * @param token Secret that clients must send. Required for addresses other than loopback.
   */
  public record Http(@Nullable String address, @Nullable String token) {}
}
