package dev.starling.beam.kubernetes;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.erldist.certificate.PrivateAuthority;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;

/**
 * A real {@code kube-apiserver} with RBAC, and its etcd. No controller and no kubelet runs. Only a
 * process with a network namespace of its own may start it.
 */
final class KubeApiServer implements AutoCloseable {
  static final String NAMESPACE = "fleet";
  static final int PORT = 6443;

  private static final Duration BOUND = Duration.ofMinutes(5);
  private static final String ETCD = "http://127.0.0.1:2379";

  private final Path programs;
  private final Path directory;
  private final String address;
  private final PrivateAuthority authority;
  private final String adminToken = UUID.randomUUID().toString();
  private final Deque<Process> processes = new ArrayDeque<>();

  /**
   * Starts both programs, and creates the namespace.
   *
   * @param programs the folder that {@code scripts/kube-apiserver.sh} prints
   * @param directory an empty folder for data and logs
   */
  KubeApiServer(Path programs, Path directory, String address) throws IOException {
    this.programs = programs;
    this.directory = directory;
    this.address = address;
    authority = PrivateAuthority.open(directory.resolve("certs"));
    authority.issue(address, List.of(), Duration.ofDays(1));
    Files.writeString(directory.resolve("tokens"), adminToken + ",admin,1,system:masters\n");
    Files.writeString(directory.resolve("kubeconfig"), "");
    start(
        "etcd",
        "--data-dir=" + directory.resolve("etcd"),
        "--listen-client-urls=" + ETCD,
        "--advertise-client-urls=" + ETCD);
    startApiServer();
    kubectl("create", "namespace", NAMESPACE);
  }

  /** Starts the API server, also after {@link #killApiServer}, and waits until it is ready. */
  void startApiServer() throws IOException {
    Process server =
        start(
            "kube-apiserver",
            "--etcd-servers=" + ETCD,
            "--bind-address=" + address,
            "--advertise-address=" + address,
            "--secure-port=" + PORT,
            "--tls-cert-file=" + authority.certificate(address),
            "--tls-private-key-file=" + authority.key(address),
            "--token-auth-file=" + directory.resolve("tokens"),
            "--authorization-mode=RBAC",
            "--service-account-issuer=" + uri(),
            "--service-account-key-file=" + authority.certificate(address),
            "--service-account-signing-key-file=" + authority.key(address),
            "--service-cluster-ip-range=10.96.0.0/24");
    Await.until(
        "the API server is ready",
        BOUND,
        () -> {
          if (!server.isAlive()) {
            throw new IOException(Files.readString(directory.resolve("kube-apiserver.log")));
          }
          return Command.result(kubectlCommand("get", "--raw=/readyz"), BOUND).exitCode() == 0;
        });
  }

  void killApiServer() {
    processes.pop().destroyForcibly().onExit().join();
  }

  /** Starts a program that the kernel ends together with the calling thread. */
  private Process start(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    Process process = builder.redirectOutput(directory.resolve(program + ".log").toFile()).start();
    processes.push(process);
    return process;
  }

  String address() {
    return address;
  }

  URI uri() {
    return URI.create("https://" + address + ":" + PORT);
  }

  /** Writes the files that Kubernetes mounts in a pod, with a new token, and returns the folder. */
  Path serviceAccount(String name) throws IOException {
    Path account = Files.createTempDirectory(directory, "account");
    Files.copy(authority.certificate(), account.resolve("ca.crt"));
    Files.writeString(account.resolve("namespace"), NAMESPACE);
    Files.writeString(account.resolve("token"), kubectl("create", "token", name));
    return account;
  }

  /** Runs {@code kubectl} as the administrator, and returns its output, including warnings. */
  String kubectl(String... arguments) {
    return Command.run(kubectlCommand(arguments), BOUND).strip();
  }

  /** Creates the objects of a manifest in YAML. */
  void create(String manifest) throws IOException {
    kubectl("create", "--validate=false", "-f", fileWith(manifest));
  }

  /** Replaces objects by those of a manifest in YAML, without any of their present fields. */
  void replace(String manifest) throws IOException {
    kubectl("replace", "--validate=false", "-f", fileWith(manifest));
  }

  private String fileWith(String manifest) throws IOException {
    return Files.writeString(directory.resolve("manifest.yaml"), "---\n" + manifest).toString();
  }

  private ProcessBuilder kubectlCommand(String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                programs.resolve("kubectl").toString(),
                "--kubeconfig=" + directory.resolve("kubeconfig"),
                "--server=" + uri(),
                "--certificate-authority=" + authority.certificate(),
                "--token=" + adminToken,
                "--namespace=" + NAMESPACE));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    // The user's own clusters and proxies must stay out of this.
    builder.environment().clear();
    builder.environment().put("HOME", directory.toString());
    return builder;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
