package dev.starling.beam.kubernetes;

import static dev.starling.beam.kubernetes.LeaseStoreScenario.DEPLOYMENT;
import static dev.starling.beam.kubernetes.LeaseStoreScenario.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.Lan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * The life of a Deployment whose pods run {@link LeaseHolder}, against a real API server. After
 * each step, all terms so far must follow each other without overlap, with rising tokens.
 */
final class LeaseElectionScenario {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final Duration LEASE = Duration.ofSeconds(4);

  /** Does not expire within {@link #BOUND}, so only its release explains a successor. */
  private static final Duration LONG_LEASE = Duration.ofMinutes(10);

  private final Lan lan;
  private final KubeApiServer api;
  private final List<LeasePod> all = new ArrayList<>();
  private final List<LeasePod> running = new ArrayList<>();

  private interface Step {
    void run() throws Exception;
  }

  private LeaseElectionScenario(Lan lan, KubeApiServer api) {
    this.lan = lan;
    this.api = api;
  }

  public static void main(String[] args) throws Exception {
    try (Lan lan = new Lan();
        var api = new KubeApiServer(Path.of(args[0]), Path.of(args[1]), lan.address())) {
      api.kubectl("apply", "-f", DEPLOYMENT);
      new LeaseElectionScenario(lan, api).run();
    }
  }

  private void run() throws Exception {
    try {
      step("one replica", this::oneReplicaLeads);
      step("a second replica", this::secondReplicaFollows);
      step("kill -9", this::survivorTakesOver);
      step("a suspended leader", this::suspendedLeaderIsReplaced);
      step("a leader without the API", this::leaderWithoutTheApiIsReplaced);
      step("no RoleBinding", this::refusalEndsTheTerm);
      step("no API server", this::outageEndsTheTerm);
      step("nodes that cannot reach each other", this::partitionHasOneLeader);
      step("a deleted lease", this::deletedLeaseIsNotFree);
      step("scale to zero", this::scalesToZeroAndBack);
      step("handover", this::leaderHandsOver);
    } catch (Exception | AssertionError e) {
      all.forEach(System.out::println);
      throw e;
    } finally {
      all.forEach(LeasePod::close);
    }
  }

  private void step(String name, Step step) throws Exception {
    System.out.println("step: " + name);
    step.run();
    checkHistory();
  }

  private void oneReplicaLeads() throws IOException {
    LeasePod pod = start(LEASE);
    awaitLeader();
    assertTrue(holder().contains(pod.node()), holder());
  }

  private void secondReplicaFollows() throws IOException {
    LeasePod second = start(LEASE);
    awaitLeader();
    api.kubectl("label", "lease", NAME, "team=x");
    Await.throughout("it follows", LEASE.multipliedBy(2), () -> second.terms().isEmpty());
    assertEquals("x", api.kubectl("get", "lease", NAME, "-o", "jsonpath={.metadata.labels.team}"));
  }

  private void survivorTakesOver() throws Exception {
    LeasePod leader = awaitLeader();
    leader.kill();
    running.remove(leader);
    awaitLeader();
    start(LEASE);
    awaitLeader();
  }

  private void suspendedLeaderIsReplaced() {
    LeasePod leader = awaitLeader();
    leader.signal("STOP");
    awaitWork(other(leader));
    leader.signal("CONT");
    awaitLeader();
  }

  private void leaderWithoutTheApiIsReplaced() {
    LeasePod leader = awaitLeader();
    cutFromApi(leader);
    awaitWork(other(leader));
    until("the problem is listed", () -> leader.problems().contains("lease-store"));
    reconnectToApi(leader);
    awaitLeader();
  }

  private void refusalEndsTheTerm() {
    api.kubectl("delete", "rolebinding", NAME);
    awaitNoLeader("get, create and patch leases");
    api.kubectl("apply", "-f", DEPLOYMENT);
    awaitLeader();
  }

  private void outageEndsTheTerm() throws IOException {
    api.killApiServer();
    awaitNoLeader("the API server at " + api.uri());
    api.startApiServer();
    awaitLeader();
  }

  private void partitionHasOneLeader() {
    LeasePod leader = awaitLeader();
    LeasePod other = other(leader);
    lan.cut(leader.host(), other.host());
    long cutAt = System.nanoTime();
    Await.throughout("it waits", LEASE.multipliedBy(3), () -> !other.hasWorkedSince(cutAt));
    awaitWork(leader);
    lan.heal(leader.host(), other.host());
    awaitLeader();
  }

  /** The leader learns nothing of the deletion, neither from the API nor from the other node. */
  private void deletedLeaseIsNotFree() throws IOException {
    for (boolean appliedAgain : List.of(false, true)) {
      LeasePod leader = awaitLeader();
      LeasePod other = other(leader);
      lan.cut(leader.host(), other.host());
      cutFromApi(leader);
      if (appliedAgain) {
        api.replace(
            "{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: " + NAME + "}}");
      } else {
        api.kubectl("delete", "lease", NAME, "--wait=false");
      }
      awaitWork(other);
      reconnectToApi(leader);
      lan.heal(leader.host(), other.host());
    }
    awaitLeader();
    api.kubectl("delete", "lease", NAME, "--wait=false");
    until(
        "the lease exists again",
        () -> !api.kubectl("get", "lease", NAME, "--ignore-not-found").isEmpty());
    awaitLeader();
  }

  private void scalesToZeroAndBack() throws Exception {
    LeasePod leader = awaitLeader();
    terminate(other(leader));
    terminate(leader);
    assertEquals("", holder(), "the last node releases the lease");
    start(LEASE);
    awaitLeader().kill();
    running.clear();
    assertFalse(holder().isEmpty());
    start(LONG_LEASE);
    awaitLeader();
  }

  private void leaderHandsOver() throws Exception {
    for (int rollout = 0; rollout < 2; rollout++) {
      LeasePod old = awaitLeader();
      LeasePod fresh = start(LONG_LEASE);
      until("the new pod is ready", fresh::isReady);
      terminate(old);
      assertEquals(fresh, awaitLeader());
    }
  }

  private LeasePod start(Duration lease) throws IOException {
    List<String> program = JavaCommand.with();
    program.addAll(List.of(LeaseHolder.class.getName(), lease.toString()));
    LeasePod pod = new LeasePod(api, lan.addHost(), program, Map.of());
    all.add(pod);
    running.add(pod);
    return pod;
  }

  private void terminate(LeasePod pod) throws InterruptedException {
    pod.terminate();
    running.remove(pod);
  }

  private LeasePod other(LeasePod pod) {
    return running.get(1 - running.indexOf(pod));
  }

  private String holder() {
    return api.kubectl("get", "lease", NAME, "-o", "jsonpath={.spec.holderIdentity}");
  }

  /** Drops the pod's packets to the API server silently. */
  private void cutFromApi(LeasePod pod) {
    neighbor(pod, "replace %s lladdr 02:00:00:00:00:99 dev eth0 nud permanent");
  }

  private void reconnectToApi(LeasePod pod) {
    neighbor(pod, "del %s dev eth0");
  }

  private void neighbor(LeasePod pod, String arguments) {
    List<String> command = new ArrayList<>(pod.host().prefix());
    command.addAll(List.of(("ip neigh " + arguments.formatted(api.address())).split(" ")));
    Command.run(command.toArray(String[]::new));
  }

  /** Waits until one pod runs the job, and all are ready, know that pod and list no problem. */
  private LeasePod awaitLeader() {
    long since = System.nanoTime();
    LeasePod[] leader = new LeasePod[1];
    until(
        "all pods agree on a leader",
        () -> {
          leader[0] = running.stream().filter(this::isKnownToAll).findFirst().orElse(null);
          return leader[0] != null && leader[0].hasWorkedSince(since);
        });
    return leader[0];
  }

  private boolean isKnownToAll(LeasePod leader) {
    return running.stream()
        .allMatch(pod ->
            pod.isReady() && pod.problems().isEmpty() && pod.commander().equals(leader.node()));
  }

  private static void awaitWork(LeasePod pod) {
    long since = System.nanoTime();
    until(pod.node() + " runs the job", () -> pod.hasWorkedSince(since));
  }

  private void awaitNoLeader(String cause) {
    until(
        "no pod knows a commander, and all name the cause: " + cause,
        () ->
            running.stream()
                .allMatch(pod -> pod.commander().isEmpty() && pod.problems().contains(cause)));
    long since = System.nanoTime();
    Await.throughout(
        "no job runs", LEASE, () -> running.stream().noneMatch(pod -> pod.hasWorkedSince(since)));
  }

  private static void until(String what, Callable<Boolean> condition) {
    Await.until(what, BOUND, condition);
  }

  /** Unless a pod has left, no other may begin within the time that {@code remaining()} gave. */
  private void checkHistory() {
    record Held(LeasePod pod, LeasePod.Term term) {}
    List<Held> history = new ArrayList<>();
    all.forEach(pod -> pod.terms().forEach(term -> history.add(new Held(pod, term))));
    history.sort(Comparator.comparingLong(held -> held.term().from()));
    assertFalse(history.isEmpty());
    for (int i = 1; i < history.size(); i++) {
      Held earlier = history.get(i - 1);
      Held later = history.get(i);
      String pair = earlier.term() + " and " + later.term();
      assertTrue(earlier.term().token().term() < later.term().token().term(), "tokens: " + pair);
      boolean binds = earlier.pod() != later.pod() && !earlier.pod().hasLeft();
      long end = binds ? earlier.term().promised() : earlier.term().until();
      assertTrue(end <= later.term().from(), "two current terms: " + pair);
    }
  }
}
