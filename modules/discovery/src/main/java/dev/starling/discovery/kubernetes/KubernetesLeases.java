package dev.starling.discovery.kubernetes;

import dev.starling.core.api.StoredLease;
import dev.starling.swarm.LeaseStore;
import dev.starling.swarm.discovery.DiscoveryException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the commander's lease in a {@code Lease} object of the Kubernetes API, so that any number
 * of replicas, from one, has one commander. The service account needs permission to {@code get},
 * {@code create} and {@code patch} leases of the API group {@code coordination.k8s.io}. The first
 * node creates the object if it does not exist. Thread-safe; needs no closing.
 *
 * <pre>{@code
 * Swarm.builder()
 *     .name("app@" + System.getenv("POD_IP"))
 *     .discovery(Kubernetes.builder().pods("app=shop").build())
 *     .leases(KubernetesLeases.inCluster("shop"))
 *     .start();
 * }</pre>
 */
public final class KubernetesLeases implements LeaseStore {
  /** Kubernetes allows 256 KiB of annotations, which escapes in JSON can make six times as long. */
  static final int MAX_ANSWER_BYTES = 2 << 20;

  private static final String PERMISSION =
      "get, create and patch leases of the API group coordination.k8s.io";

  private static final int MAX_NAME_CHARS = 253;
  private static final String LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";
  private static final Pattern NAME = Pattern.compile(LABEL + "(\\." + LABEL + ")*");

  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;

  private final KubernetesClient api;
  private final String namespace;
  private final String name;
  private final URI collection;
  private final URI object;

  /** The version in the latest answer. Saves a write the request for what it replaces. */
  private volatile LeaseObject latest = LeaseObject.ABSENT;

  private KubernetesLeases(URI server, ServiceAccount account, String namespace, String name) {
    this.api = new KubernetesClient(server, account);
    this.namespace = namespace;
    this.name = name;
    String path = "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
    collection = server.resolve(path);
    object = server.resolve(path + "/" + name);
  }

  /**
   * Returns the lease with this name in the namespace of this pod. Sends no request.
   *
   * @param name the same on all nodes of a swarm, and different for each swarm in the namespace
   * @throws IllegalArgumentException if Kubernetes does not allow the name
   * @throws IllegalStateException if this process does not run in a pod with a service account
   */
  public static KubernetesLeases inCluster(String name) {
    return builder(name).build();
  }

  /**
   * Returns a builder for the lease with this name, with the defaults of {@link #inCluster}.
   *
   * @throws IllegalArgumentException if Kubernetes does not allow the name
   */
  public static Builder builder(String name) {
    return new Builder(name);
  }

  @Override
  public String name() {
    return "Lease " + namespace + "/" + name;
  }

  @Override
  public StoredLease read(Duration timeout) throws IOException {
    return get(System.nanoTime() + timeout.toNanos(), timeout).lease();
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if the term or the duration is negative, or the duration does
   *     not fit into 31 bits of seconds
   */
  @Override
  public Optional<StoredLease> write(StoredLease lease, Duration timeout) throws IOException {
    if (lease.term() < 0
        || lease.duration().isNegative()
        || lease.duration().compareTo(LeaseObject.MAX_DURATION) > 0) {
      throw new IllegalArgumentException("the term or the duration is out of range: " + lease);
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    boolean creates = lease.version().isEmpty();
    LeaseObject replaced = creates ? LeaseObject.ABSENT : latest;
    if (!replaced.lease().version().equals(lease.version())) {
      replaced = get(deadlineNanos, timeout);
      if (!replaced.lease().version().equals(lease.version())) {
        return Optional.empty();
      }
    }
    // A patch with a resourceVersion is conditional. Unlike PUT, it keeps the fields of others, and
    // does not create a lease that was deleted.
    HttpRequest.Builder request =
        HttpRequest.newBuilder(creates ? collection : object)
            .header("Content-Type", creates ? "application/json" : "application/merge-patch+json")
            .method(
                creates ? "POST" : "PATCH",
                BodyPublishers.ofByteArray(replaced.changeTo(lease, name, Instant.now())));
    HttpResponse<byte[]> response = send(request, deadlineNanos, timeout);
    if (response.statusCode() == CONFLICT || (response.statusCode() == NOT_FOUND && !creates)) {
      return Optional.empty();
    }
    StoredLease written = accept(response).lease();
    if (written.version().equals(lease.version())
        || !written.equals(lease.withVersion(written.version()))) {
      throw new IOException(
          "the API server stored something else than was written; does an admission webhook change"
              + " leases?");
    }
    return Optional.of(written);
  }

  private LeaseObject get(long deadlineNanos, Duration timeout) throws IOException {
    HttpResponse<byte[]> response = send(HttpRequest.newBuilder(object), deadlineNanos, timeout);
    return response.statusCode() == NOT_FOUND ? LeaseObject.ABSENT : accept(response);
  }

  private LeaseObject accept(HttpResponse<byte[]> response) throws IOException {
    if (response.statusCode() / 100 != 2) {
      throw KubernetesClient.refusal(response, PERMISSION);
    }
    LeaseObject answer = LeaseObject.parse(response.body());
    latest = answer;
    return answer;
  }

  private HttpResponse<byte[]> send(
      HttpRequest.Builder request, long deadlineNanos, Duration timeout) throws IOException {
    try {
      // The API server records the agent as the manager of the fields, and in its audit log.
      request.header("User-Agent", "starling");
      return api.send(request, MAX_ANSWER_BYTES, deadlineNanos, timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted during a request to the API server");
    }
  }

  /** Configures {@link KubernetesLeases}. */
  public static final class Builder {
    private final String name;
    private @Nullable URI apiServer;
    private Path serviceAccount = ServiceAccount.DEFAULT_DIRECTORY;
    private @Nullable String namespace;

    private Builder(String name) {
      if (name.length() > MAX_NAME_CHARS || !NAME.matcher(name).matches()) {
        throw new IllegalArgumentException(
            ("'%s' is not the name of a Kubernetes Lease: use up to %s lowercase letters, digits,"
                    + " '-' and '.', with a letter or digit at both ends")
                .formatted(name, MAX_NAME_CHARS));
      }
      this.name = name;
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
     * The directory with the files {@code token}, {@code ca.crt} and {@code namespace}. The first
     * two are read for each request. Default: where Kubernetes mounts them.
     */
    public Builder serviceAccount(Path directory) {
      this.serviceAccount = directory;
      return this;
    }

    /** The namespace of the lease. Default: that of this pod. */
    public Builder namespace(String namespace) {
      if (!ServiceAccount.isNamespace(namespace)) {
        throw new IllegalArgumentException("'" + namespace + "' is not the name of a namespace");
      }
      this.namespace = namespace;
      return this;
    }

    /**
     * Returns the store. Sends no request.
     *
     * @throws IllegalArgumentException if the URL of the API server is not one of HTTPS or HTTP
     * @throws IllegalStateException if a default is needed, and this process does not run in a pod
     *     with a service account
     */
    public KubernetesLeases build() {
      return build(System.getenv());
    }

    KubernetesLeases build(Map<String, String> environment) {
      ServiceAccount account = new ServiceAccount(serviceAccount);
      try {
        URI server = apiServer != null ? apiServer : Kubernetes.server(environment);
        if (server.getHost() == null
            || !("https".equals(server.getScheme()) || "http".equals(server.getScheme()))) {
          throw new IllegalArgumentException(
              "'" + server + "' is not the URL of an API server, such as https://10.96.0.1:443");
        }
        return new KubernetesLeases(
            server, account, namespace != null ? namespace : account.namespace(), name);
      } catch (DiscoveryException | IOException e) {
        throw new IllegalStateException(e.getMessage(), e);
      }
    }
  }
}
