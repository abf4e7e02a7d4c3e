package dev.starling.discovery.kubernetes;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Basename;
import dev.starling.discovery.internal.EmptyListException;
import dev.starling.discovery.internal.Hosts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** Runs the API queries of a {@link Kubernetes} strategy. */
final class PodPoll implements Poller.Source {
  private final Kubernetes settings;
  private final KubernetesClient api;
  private final String localNode;

  PodPoll(Kubernetes settings, URI server, String localNode) {
    this.settings = settings;
    this.api = new KubernetesClient(server, settings.account());
    this.localNode = localNode;
  }

  /** Runs all queries, even if one fails, and then throws the first of the worst failures. */
  @Override
  public void poll(Consumer<String> found) throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + settings.timeout().toNanos();
    String namespace = namespace();
    IOException failure = null;
    for (PodQuery query : settings.queries()) {
      try {
        run(
            query,
            namespace,
            Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())),
            found);
      } catch (IOException e) {
        boolean isWorse =
            failure instanceof EmptyListException && !(e instanceof EmptyListException);
        failure = failure == null || isWorse ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void run(PodQuery query, String namespace, Duration limit, Consumer<String> found)
      throws IOException, InterruptedException {
    if (query instanceof PodQuery.Service service) {
      EndpointSlices slices = new EndpointSlices(service.name());
      try {
        int count =
            api.list(
                "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices",
                "kubernetes.io/service-name=" + service.name(),
                slices::readItem,
                limit);
        // Kubernetes keeps an empty slice for a service without pods.
        requireAny(count, "service " + service.name() + " with a selector", namespace);
      } finally {
        report(slices.pods(), namespace, found);
      }
    } else if (query instanceof PodQuery.Pods labeled) {
      List<Pod> pods = new ArrayList<>();
      try {
        int count =
            api.list(
                "/api/v1/namespaces/" + namespace + "/pods",
                labeled.labelSelector(),
                json -> PodList.readItem(json, pods::add),
                limit);
        requireAny(count, "pod with the labels " + labeled.labelSelector(), namespace);
      } finally {
        report(pods, namespace, found);
      }
    }
  }

  /** The API answers with an empty list also if a name or the namespace is mistyped. */
  private static void requireAny(int count, String what, String namespace) throws IOException {
    if (count == 0) {
      throw new EmptyListException(
          "the namespace " + namespace + " has no " + what + ", or does not exist");
    }
  }

  private String namespace() throws IOException {
    String namespace = settings.namespace();
    return namespace == null ? settings.account().namespace() : namespace;
  }

  private void report(Collection<Pod> pods, String namespace, Consumer<String> found) {
    String basename = Basename.orDefault(settings.nodeBasename(), localNode);
    for (Pod pod : pods) {
      String host = hostOf(pod, namespace);
      String name = basename + "@" + host;
      if (!host.isEmpty() && !name.equals(localNode)) {
        found.accept(name);
      }
    }
  }

  /** Returns the host part of the node name; empty if there is none. */
  private String hostOf(Pod pod, String namespace) {
    if (!settings.useDnsNames()) {
      return Hosts.preferredAddress(pod.addresses(), Hosts.hasIpv6Address(localNode)).orElse("");
    }
    return pod.dnsName().isEmpty()
        ? ""
        : pod.dnsName() + "." + namespace + ".svc." + settings.clusterDomain();
  }
}
