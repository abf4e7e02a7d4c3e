package dev.starling.beam.kubernetes;

import static dev.starling.beam.kubernetes.LeaseStoreScenario.NAME;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.core.api.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Does the work of a kubelet for one pod of the Deployment: a host, the service account's files at
 * their usual path, the environment, the {@code Pod} object, and a process.
 */
final class LeasePod implements AutoCloseable {
  /** Runs in a mount namespace of its own, where an empty folder hides the machine's. */
  private static final String MOUNT =
      "d=/var/run/secrets/kubernetes.io/serviceaccount && mount -t tmpfs tmpfs /var/run"
          + " && mkdir -p $d && cp \"$0\"/* $d && exec \"$@\"";

  /**
   * A term as {@link LeaseHolder} has printed it, in nanoseconds of the machine's clock.
   *
   * @param from the term was current at this time or before
   * @param until the term was current at this time or after
   * @param promised the holder counted on the term at least until this time
   */
  record Term(Token token, long from, long until, long promised) {}

  private final KubeApiServer api;
  private final Lan.Host host;
  private final String name;
  private final Process process;
  private final ProcessOutput output;
  private final Map<String, Map<Token, Term>> termsByRole = new TreeMap<>();
  private volatile List<String> status = List.of("status", "false", "", "");
  private boolean left;

  LeasePod(KubeApiServer api, Lan.Host host, List<String> program, Map<String, String> variables)
      throws IOException {
    this(api, NAME, host, program, variables);
  }

  /** Starts a pod whose label and service account have the name of another Deployment. */
  LeasePod(
      KubeApiServer api,
      String deployment,
      Lan.Host host,
      List<String> program,
      Map<String, String> variables)
      throws IOException {
    this.api = api;
    this.host = host;
    name = "pod-" + host.address();
    api.create(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: %s, labels: {app: %s}}
        spec: {serviceAccountName: %2$s, containers: [{name: app, image: app}]}
        """
            .formatted(name, deployment));
    String running = "{\"status\": {\"phase\": \"Running\", \"podIP\": \"%s\"}}";
    api.kubectl(
        "patch", "pod", name, "--subresource=status", "-p", running.formatted(host.address()));
    Path account = api.serviceAccount(deployment);
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
    command.addAll(host.prefix());
    command.addAll(List.of("unshare", "-m", "sh", "-c", MOUNT, account.toString()));
    command.addAll(program);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(List.of("PATH"));
    environment.put("KUBERNETES_SERVICE_HOST", api.address());
    environment.put("KUBERNETES_SERVICE_PORT", Integer.toString(KubeApiServer.PORT));
    environment.put("POD_IP", host.address());
    environment.putAll(variables);
    process = builder.start();
    output = ProcessOutput.of(process, this::record);
  }

  private synchronized boolean record(String line) {
    String[] words = line.split(" ", -1);
    if (words[0].equals("current") && words.length == 6) {
      long before = Long.parseLong(words[2]);
      Term seen =
          new Term(
              Token.parse(words[1]),
              Long.parseLong(words[3]),
              before,
              before + Long.parseLong(words[4]));
      termsByRole
          .computeIfAbsent(words[5], role -> new TreeMap<>())
          .merge(
              seen.token(), seen, (a, b) -> new Term(a.token(), a.from(), b.until(), b.promised()));
      return true;
    }
    List<String> fields = List.of(line.split("\t", -1));
    if (fields.get(0).equals("status") && fields.size() == 4) {
      status = fields;
      return true;
    }
    return false;
  }

  Lan.Host host() {
    return host;
  }

  String node() {
    return "app@" + host.address();
  }

  boolean isReady() {
    return Boolean.parseBoolean(status.get(1));
  }

  /** Returns the commander that this node knows; empty if there is none. */
  String commander() {
    return status.get(2);
  }

  /** Returns the problems of the kind {@code QUORUM} in one line. */
  String problems() {
    return status.get(3);
  }

  List<Term> terms() {
    return terms(LeaseHolder.COMMAND);
  }

  /** Returns the times in which it has held the command, the lock or a shard. */
  synchronized List<Term> terms(String role) {
    return List.copyOf(termsByRole.getOrDefault(role, Map.of()).values());
  }

  /** Returns whether the job has found a term current after this time. */
  boolean hasWorkedSince(long nanos) {
    return hasHeldSince(LeaseHolder.COMMAND, nanos);
  }

  boolean hasHeldSince(String role, long nanos) {
    return terms(role).stream().anyMatch(term -> term.until() > nanos);
  }

  /** Returns whether the pod was {@linkplain #terminate terminated}, and so may release early. */
  boolean hasLeft() {
    return left;
  }

  void signal(String signal) {
    Command.run("sh", "-c", "kill -" + signal + " " + process.pid());
  }

  /** Deletes the pod as Kubernetes does, with SIGTERM, and returns the exit code. */
  int terminate() throws InterruptedException {
    left = true;
    return end("TERM");
  }

  void kill() throws InterruptedException {
    end("KILL");
  }

  private int end(String signal) throws InterruptedException {
    signal(signal);
    assertTrue(process.waitFor(2, TimeUnit.MINUTES), name + " ends after SIG" + signal);
    output.awaitEnd();
    api.kubectl("delete", "pod", name);
    return process.exitValue();
  }

  @Override
  public String toString() {
    return name + " " + status + " " + terms() + "\n" + output.text();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
