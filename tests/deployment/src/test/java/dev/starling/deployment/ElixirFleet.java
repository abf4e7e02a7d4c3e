package dev.starling.deployment;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.Lan;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** JVM nodes of the command line and Elixir applications, each on a host of its own. */
final class ElixirFleet implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String COOKIE = "elixir-fleet";
  private static final Path SERVICE = Path.of("src/test/resources/elixir_service.exs");
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final List<Instance> jvms = new ArrayList<>();
  final List<Instance> apps = new ArrayList<>();
  final Network network;

  private final Path directory;
  private final History history;
  private final Map<Instance, Process> epmds = new HashMap<>();
  private int started;
  private int startedApps;

  /**
   * Creates the network.
   *
   * @param directory has the compiled package, and gets the logs
   */
  ElixirFleet(Path directory, History history) throws IOException {
    this.directory = directory;
    this.history = history;
    network = new Network(false, directory);
  }

  /** Returns a name and an address that no instance has had. */
  Identity unused() {
    started++;
    return new Identity(started + 1, started + 1, null);
  }

  /**
   * Starts a JVM node without a disk.
   *
   * @param earlier the jar of another release; null for this one
   */
  Instance startJvm(Identity identity, @Nullable Path earlier) throws IOException {
    network.publish(
        Stream.concat(jvms.stream().map(Instance::identity), Stream.of(identity)).toList());
    Lan.Host host = network.addHost(identity);
    List<String> command = new ArrayList<>(host.prefix());
    command.addAll(JavaCommand.with("-Xmx128m"));
    if (earlier != null) {
      command.removeIf(option -> option.startsWith("-XX:SharedArchiveFile"));
      command.set(command.size() - 1, earlier.toString());
    }
    String options =
        "dev.starling.app.Main node --name %s --cookie %s --http %s:4040 --http-token %s --voters 3"
            + " --strategy dns --query a:app.test --node-basename app --resolver %s:53";
    String node = network.nodeName(identity);
    String resolver = network.settings().get("resolver");
    String token = "token-of-the-tests";
    command.addAll(
        List.of(options.formatted(node, COOKIE, host.address(), token, resolver).split(" ", -1)));
    String id = "jvm" + ++started;
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log(id)).start();
    return add(jvms, new Instance(id, node, identity, host, process, history));
  }

  /** Starts an application. Every other one passes a list of nodes in place of a client. */
  Instance startApp() throws IOException {
    Identity identity = unused();
    Lan.Host host = network.addHost(identity);
    String id = "app" + started;
    String node = "shop@" + host.address();
    List<String> epmd = new ArrayList<>(host.prefix());
    epmd.add("epmd");
    Process names = new ProcessBuilder(epmd).start();
    List<String> command = new ArrayList<>(host.prefix());
    command.addAll(List.of("elixir", "--name", node, "--cookie", COOKIE, "-pa", "" + directory));
    command.addAll(List.of("--erl", "-start_epmd false +S 1 +sbwt none", SERVICE.toString(), id));
    command.addAll(List.of("" + history.originNanos(), startedApps++ % 2 == 0 ? "client" : "list"));
    jvms.forEach(jvm -> command.add(jvm.node()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(log(id));
    builder.environment().put("ERL_CRASH_DUMP_SECONDS", "0");
    Instance app = new Instance(id, node, identity, host, builder.start(), history);
    epmds.put(app, names);
    return add(apps, app);
  }

  private ProcessBuilder.Redirect log(String id) {
    return ProcessBuilder.Redirect.to(directory.resolve(id + ".log").toFile());
  }

  private Instance add(List<Instance> kind, Instance instance) {
    history.add("start", instance, instance.node());
    kind.add(instance);
    return instance;
  }

  /** Ends an instance with a signal, and removes its host. */
  void stop(Instance instance, String signal) throws IOException, InterruptedException {
    if (apps.contains(instance)) {
      instance.ask("reads").join();
    }
    instance.signal(signal);
    instance.awaitEnd();
    jvms.remove(instance);
    apps.remove(instance);
    Process epmd = epmds.remove(instance);
    if (epmd != null) {
      epmd.destroyForcibly().onExit().join();
    }
    instance.host().remove();
    network.publish(jvms.stream().map(Instance::identity).toList());
  }

  void awaitReady() {
    for (Instance jvm : jvms) {
      URI uri = URI.create("http://" + jvm.host().address() + ":4040/health/ready");
      HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(5)).build();
      Await.until(jvm + " is ready", PATIENCE, () -> isOk(request));
    }
  }

  private static boolean isOk(HttpRequest request) throws InterruptedException {
    try {
      return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Waits until each application reaches the singleton and all shards, gets the lock, hears all
   * others, and has a complete copy of a map.
   */
  void awaitCalm() {
    awaitReady();
    String request =
        apps.stream().map(Instance::node).collect(Collectors.joining(" ", "check ", ""));
    for (Instance app : apps) {
      Await.until(app + " works", PATIENCE, () -> app.probe(request).equals("ok"));
    }
  }

  /** Returns the application that runs the singleton. */
  Instance holder() {
    return apps.stream()
        .filter(app -> app.ask("runs").join().equals("true"))
        .findFirst()
        .orElse(apps.get(0));
  }

  Instance jvmOf(Instance app) {
    String node = app.ask("uses").join();
    return jvms.stream().filter(jvm -> jvm.node().equals(node)).findFirst().orElse(jvms.get(0));
  }

  @Override
  public void close() throws IOException {
    Stream.concat(apps.stream(), jvms.stream()).forEach(instance -> instance.signal("KILL"));
    epmds.values().forEach(Process::destroyForcibly);
    network.close();
  }
}
