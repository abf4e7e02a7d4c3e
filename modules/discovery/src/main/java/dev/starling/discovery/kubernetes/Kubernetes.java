package dev.starling.discovery.kubernetes;

import dev.starling.discovery.Poller;
import dev.starling.discovery.dns.Dns;
import dev.starling.discovery.internal.Basename;
import dev.starling.discovery.internal.Options;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryException;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes in the pods of the Kubernetes cluster in which this process runs. The node in each
 * pod is named {@code basename@address}. Immutable; can be started any number of times.
 *
 * <pre>{@code
 * Swarm.builder()
 *     .name("app@" + System.getenv("POD_IP"))
 *     .discovery(Kubernetes.builder().service("app").build())
 *     .start();
 * }</pre>
 *
 * <p>It needs the variables {@code KUBERNETES_SERVICE_HOST} and {@code KUBERNETES_SERVICE_PORT} to
 * start. For each poll, it reads {@code token}, {@code ca.crt} and {@code namespace} from {@code
 * /var/run/secrets/kubernetes.io/serviceaccount}. It obeys the API server's {@code Retry-After},
 * for up to a minute.
 *
 * <p>A query reads at most 10,000 objects, in answers of at most 16 MiB. It fails if it matches no
 * service or pod. If one of several queries fails, the others are still used. Of an IPv4 and an
 * IPv6 address, it takes the kind in this node's name, and otherwise IPv4.
 */
public final class Kubernetes implements DiscoveryStrategy {
  /** The default timeout of one poll, which may take several requests. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  /** Queries for the Kubernetes API. */
  private final List<PodQuery> queries;

  /** Queries for cluster DNS; null if there are none. */
  private final @Nullable Dns dns;

  private final @Nullable URI apiServer;
  private final ServiceAccount account;
  private final @Nullable String namespace;
  private final @Nullable String nodeBasename;
  private final boolean useDnsNames;
  private final String clusterDomain;
  private final Duration pollInterval;
  private final Duration timeout;

  private Kubernetes(Builder builder) {
    queries = builder.queries.stream().filter(query -> !(query instanceof PodQuery.Dns)).toList();
    dns = builder.dns();
    apiServer = builder.apiServer;
    account = new ServiceAccount(builder.serviceAccount);
    namespace = builder.namespace;
    nodeBasename = builder.nodeBasename;
    useDnsNames = builder.useDnsNames;
    clusterDomain = builder.clusterDomain;
    pollInterval = builder.pollInterval;
    timeout = builder.timeout;
  }

  /** Returns a builder without queries. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public String name() {
    return Options.KUBERNETES;
  }

  /**
   * Starts polling.
   *
   * @throws DiscoveryException if a query needs the Kubernetes API and this process does not run in
   *     a pod
   */
  @Override
  public DiscoveryStrategy.Running start(DiscoveryContext context) throws DiscoveryException {
    URI server = queries.isEmpty() ? null : server();
    DiscoveryStrategy.Running lookups = dns == null ? () -> {} : dns.start(context);
    if (server == null) {
      return lookups;
    }
    Poller.Timing timing = Poller.Timing.forSourceWithTimeout(pollInterval, timeout);
    PodPoll poll = new PodPoll(this, server, context.localNode());
    DiscoveryStrategy.Running questions = Poller.start(Options.KUBERNETES, timing, context, poll);
    return () -> {
      lookups.close();
      questions.close();
    };
  }

  private URI server() throws DiscoveryException {
    return apiServer != null ? apiServer : server(System.getenv());
  }

  /** Returns the API server that the environment of a pod names. */
  static URI server(Map<String, String> environment) throws DiscoveryException {
    String host = environment.get("KUBERNETES_SERVICE_HOST");
    String port = environment.get("KUBERNETES_SERVICE_PORT");
    if (host == null || port == null) {
      throw new DiscoveryException(
          "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set: this process does not"
              + " run in a Kubernetes pod");
    }
    try {
      return server(host, port);
    } catch (IllegalArgumentException e) {
      throw new DiscoveryException("KUBERNETES_SERVICE_HOST and _PORT: " + e.getMessage(), e);
    }
  }

  static URI server(String host, String port) {
    return URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
  }

  @Nullable Dns dns() {
    return dns;
  }

  List<PodQuery> queries() {
    return queries;
  }

  ServiceAccount account() {
    return account;
  }

  @Nullable String namespace() {
    return namespace;
  }

  @Nullable String nodeBasename() {
    return nodeBasename;
  }

  boolean useDnsNames() {
    return useDnsNames;
  }

  String clusterDomain() {
    return clusterDomain;
  }

  Duration pollInterval() {
    return pollInterval;
  }

  Duration timeout() {
    return timeout;
  }

  /** Configures a {@link Kubernetes} strategy. At least one query is required. */
  public static final class Builder {
    private final List<PodQuery> queries = new ArrayList<>();
    private @Nullable URI apiServer;
    private Path serviceAccount = ServiceAccount.DEFAULT_DIRECTORY;
    private @Nullable String namespace;
    private @Nullable String nodeBasename;
    private @Nullable String resolver;
    private boolean useDnsNames;
    private String clusterDomain = "cluster.local";
    private Duration pollInterval = Poller.Timing.DEFAULT_INTERVAL;
    private Duration timeout = DEFAULT_TIMEOUT;

    private Builder() {}

    /**
     * Adds the ready endpoints of a service. The service account needs permission to {@code list}
     * EndpointSlices.
     */
    public Builder service(String name) {
      queries.add(new PodQuery.Service(name));
      return this;
    }

    /**
     * Adds the running pods with these labels, ready or not. The service account needs permission
     * to {@code list} pods.
     *
     * @param labelSelector {@code key=value}, or several separated by commas
     */
    public Builder pods(String labelSelector) {
      queries.add(new PodQuery.Pods(labelSelector));
      return this;
    }

    /**
     * Adds a query in the syntax of the command line: {@code service:Options.KUBERNETES}, {@code
     * pods:KEY=VALUE+KEY=VALUE}, or a DNS name as in {@link Dns.Builder#query}, such as that of a
     * headless service. DNS queries need no permissions.
     */
    public Builder query(String query) {
      queries.add(PodQuery.parse(query));
      return this;
    }

    /** The name server for DNS queries. Default: the servers in {@code /etc/resolv.conf}. */
    public Builder resolver(String hostAndPort) {
      this.resolver = hostAndPort;
      return this;
    }

    /**
     * The URL of the API server. Default: from the environment variables that Kubernetes sets in
     * each pod.
     */
    public Builder apiServer(URI apiServer) {
      this.apiServer = apiServer;
      return this;
    }

    /**
     * The directory with the files {@code token}, {@code ca.crt} and {@code namespace}. Default:
     * where Kubernetes mounts them.
     */
    public Builder serviceAccount(Path directory) {
      this.serviceAccount = directory;
      return this;
    }

    /** The namespace of services and pods. Default: that of this pod. */
    public Builder namespace(String namespace) {
      if (!ServiceAccount.isNamespace(namespace)) {
        throw Options.invalidValue("namespace", namespace, "the name of a namespace");
      }
      this.namespace = namespace;
      return this;
    }

    /** The part before the {@code @} in the names of all nodes. Default: that of this node. */
    public Builder nodeBasename(String basename) {
      this.nodeBasename = Basename.requireValid(basename);
      return this;
    }

    /**
     * Whether node names contain the DNS name of the pod instead of its address. Pods of a
     * StatefulSet have such names: {@code pod.service.namespace.svc.cluster.local}. Default: false.
     */
    public Builder useDnsNames(boolean useDnsNames) {
      this.useDnsNames = useDnsNames;
      return this;
    }

    /** The DNS domain of the cluster. Default: {@code cluster.local}. */
    public Builder clusterDomain(String domain) {
      this.clusterDomain = domain;
      return this;
    }

    /** The interval between polls, from 100 ms to 24 h. Default: 5 s. */
    public Builder pollInterval(Duration interval) {
      this.pollInterval = Poller.requireValidInterval(interval);
      return this;
    }

    /** The timeout of one poll, which may take several requests. Default: 10 s. */
    public Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    /**
     * Returns the strategy.
     *
     * @throws IllegalArgumentException if there is no query, or a setting is invalid
     */
    public Kubernetes build() {
      if (queries.isEmpty()) {
        throw Options.invalidValue(Options.QUERY, "", PodQuery.ACCEPTED);
      }
      Poller.Timing.of(pollInterval, timeout);
      return new Kubernetes(this);
    }

    private @Nullable Dns dns() {
      Dns.Builder builder = Dns.builder().pollInterval(pollInterval);
      int count = 0;
      for (PodQuery query : queries) {
        if (query instanceof PodQuery.Dns lookup) {
          builder.query(lookup.text());
          count++;
        }
      }
      if (nodeBasename != null) {
        builder.nodeBasename(nodeBasename);
      }
      if (resolver != null) {
        builder.resolver(resolver);
      }
      return count == 0 ? null : builder.build();
    }
  }
}
