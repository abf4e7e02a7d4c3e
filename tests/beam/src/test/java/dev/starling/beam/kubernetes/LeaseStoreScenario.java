package dev.starling.beam.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.core.api.StoredLease;
import dev.starling.discovery.kubernetes.KubernetesLeases;
import dev.starling.swarm.LeaseStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** {@link KubernetesLeases} against a real API server, with the Role of the Deployment. */
final class LeaseStoreScenario {
  /** The name of all objects in {@link #DEPLOYMENT}, and of its lease. */
  static final String NAME = "starling-stateless";

  static final String DEPLOYMENT = "../../deploy/kubernetes/deployment.yaml";

  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final Duration LEASE = Duration.ofMillis(1_234);

  private final KubeApiServer api;
  private final Path account;
  private final LeaseStore store;

  private LeaseStoreScenario(KubeApiServer api) throws IOException {
    this.api = api;
    account = api.serviceAccount(NAME);
    store = store(NAME, account);
  }

  public static void main(String[] args) throws Exception {
    try (Lan lan = new Lan();
        var api = new KubeApiServer(Path.of(args[0]), Path.of(args[1]), lan.address())) {
      api.kubectl(
          "label",
          "namespace",
          KubeApiServer.NAMESPACE,
          "pod-security.kubernetes.io/warn=restricted");
      for (String manifest : List.of("../../deploy/kubernetes/starling.yaml", DEPLOYMENT)) {
        api.kubectl("apply", "--validate=strict", "--warnings-as-errors", "-f", manifest);
      }
      LeaseStoreScenario scenario = new LeaseStoreScenario(api);
      scenario.eachWriteHasANewVersion();
      scenario.oneOfSeveralWritersWins();
      scenario.deletedLeaseIsNotWrittenAgain();
      scenario.leaseOfAManifestKeepsItsFields();
      scenario.leaseRequestsGetThePriorityOfElections();
      scenario.refusalsNameTheCure();
    }
  }

  private void eachWriteHasANewVersion() throws IOException {
    assertEquals(StoredLease.ABSENT, store.read(BOUND));
    StoredLease lease = new StoredLease("", "a", Long.MAX_VALUE, LEASE);
    Set<String> versions = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      lease = store.write(lease, BOUND).orElseThrow();
      assertTrue(versions.add(lease.version()));
    }
    assertEquals(
        new StoredLease(lease.version(), "a", Long.MAX_VALUE, LEASE),
        store(NAME, account).read(BOUND));
    take(lease.version(), "b");
    assertEquals(
        "b 2 1",
        fields("{.spec.holderIdentity} {.spec.leaseDurationSeconds} {.spec.leaseTransitions}"));
  }

  private void oneOfSeveralWritersWins() throws Exception {
    List<LeaseStore> writers = List.of(store, store(NAME, account), store(NAME, account));
    ExecutorService threads = Executors.newFixedThreadPool(writers.size());
    try {
      for (int round = 0; round < 30; round++) {
        if (round % 10 == 0) {
          api.kubectl("delete", "lease", NAME);
        }
        List<Callable<Optional<StoredLease>>> writes = new ArrayList<>();
        for (LeaseStore writer : writers) {
          var lease = new StoredLease(writer.read(BOUND).version(), "w" + writes.size(), 1, LEASE);
          writes.add(() -> writer.write(lease, BOUND));
        }
        List<StoredLease> written = new ArrayList<>();
        for (Future<Optional<StoredLease>> result : threads.invokeAll(writes)) {
          result.get().ifPresent(written::add);
        }
        assertEquals(List.of(store.read(BOUND)), written);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private void deletedLeaseIsNotWrittenAgain() throws IOException {
    StoredLease lease = store.read(BOUND);
    api.kubectl("delete", "lease", NAME);
    assertEquals(Optional.empty(), store.write(lease, BOUND));
    assertEquals(StoredLease.ABSENT, store.read(BOUND));
  }

  private void leaseOfAManifestKeepsItsFields() throws IOException {
    api.create(
        """
        apiVersion: coordination.k8s.io/v1
        kind: Lease
        metadata: {name: %s, labels: {team: x}, annotations: {note: kept}}
        """
            .formatted(NAME));
    StoredLease free = store.read(BOUND);
    assertEquals(new StoredLease(free.version(), "", 0, Duration.ZERO), free);
    StoredLease held = take(free.version(), "a");
    assertEquals("x kept", fields("{.metadata.labels.team} {.metadata.annotations.note}"));

    api.kubectl(
        "patch", "lease", NAME, "--type=merge", "-p", "{\"spec\":{\"holderIdentity\":\"\"}}");
    assertEquals(Optional.empty(), store.write(held, BOUND));
    assertEquals("a", store.read(BOUND).holder());
    take(store.read(BOUND).version(), "");
    assertEquals("", store.read(BOUND).holder());
  }

  private void leaseRequestsGetThePriorityOfElections() throws IOException {
    api.create(
        Files.readString(Path.of("../../deploy/kubernetes/lease-priority.yaml"))
            .replace("default", KubeApiServer.NAMESPACE));
    String labels = "flow_schema=\"" + NAME + "-lease\",priority_level=\"leader-election\"";
    Await.until(
        "the API server counts a request at that level",
        BOUND,
        () -> {
          store.read(BOUND);
          return api.kubectl("get", "--raw=/metrics")
              .contains("apiserver_flowcontrol_dispatched_requests_total{" + labels);
        });
  }

  private void refusalsNameTheCure() throws IOException {
    assertRefused(store("other", account), "403", "get, create and patch leases");
    assertRefused(store(NAME, api.serviceAccount("starling")), "403", "fleet:starling\"");
    Files.writeString(account.resolve("token"), "expired");
    assertRefused(store, "401", "token");
    Files.copy(
        api.serviceAccount(NAME).resolve("token"),
        account.resolve("token"),
        StandardCopyOption.REPLACE_EXISTING);
    assertFalse(store.read(BOUND).version().isEmpty());
  }

  private static void assertRefused(LeaseStore store, String status, String part) {
    String message = assertThrows(IOException.class, () -> store.read(BOUND)).getMessage();
    assertTrue(message.contains("answers " + status) && message.contains(part), message);
    assertEquals(1, message.lines().count(), message);
  }

  private StoredLease take(String version, String holder) throws IOException {
    return store.write(new StoredLease(version, holder, 7, LEASE), BOUND).orElseThrow();
  }

  private String fields(String template) {
    return api.kubectl("get", "lease", NAME, "-o", "jsonpath=" + template);
  }

  private LeaseStore store(String name, Path account) {
    return KubernetesLeases.builder(name).apiServer(api.uri()).serviceAccount(account).build();
  }
}
