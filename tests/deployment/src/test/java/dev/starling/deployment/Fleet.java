package dev.starling.deployment;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.Lan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The running instances, and what an orchestrator can do with them and wait for. */
final class Fleet implements AutoCloseable {
  /** Limits every wait. Long enough that only a swarm that is stuck reaches it. */
  static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("starling.patience", 90));

  /**
   * With the last option, a full collection leaves no dead space that {@link Usage} would count.
   */
  private static final List<String> JVM =
      List.of("-Xmx128m", "-XX:-UsePerfData", "-XX:MarkSweepDeadRatio=0");

  /** How long an instance goes on after it has left the load balancer, as with a preStop hook. */
  private static final Duration PRE_STOP = Duration.ofSeconds(1);

  private final Options options;
  private final Path directory;
  private final History history;
  private final Network network;
  private final Identities identities;
  private final @Nullable CpuQuotas quotas;
  private final List<Instance> running = new CopyOnWriteArrayList<>();
  private final Set<Instance> serving = new CopyOnWriteArraySet<>();
  private final List<Instance> listed = new ArrayList<>();
  private final Map<Instance, String> services = new ConcurrentHashMap<>();
  private String service = SpringExample.INVOICES;
  private @Nullable Instance spared;
  private int started;

  Fleet(Options options, Path directory, History history) throws IOException {
    this.options = options;
    this.directory = directory;
    this.history = history;
    network = new Network(options.hasHostNames(), directory);
    identities = new Identities(options, directory);
    quotas = options.cpuPercent > 0 ? new CpuQuotas(options.cpuPercent) : null;
  }

  Identities identities() {
    return identities;
  }

  List<Instance> all() {
    return List.copyOf(running);
  }

  List<Instance> of(String name) {
    return running.stream().filter(instance -> name.equals(services.get(instance))).toList();
  }

  /** Lets new instances and the next steps be those of a service. */
  void turnTo(String name) {
    service = name;
    history.add("service", name);
  }

  /** Returns the instances that steps concern: those of the service, unless one is spared. */
  List<Instance> concerned() {
    return of(service).stream().filter(instance -> !instance.equals(spared)).toList();
  }

  /** Lets an instance outlast the next steps. While it leads, it can still be suspended. */
  void spare(Instance instance) {
    spared = instance;
    history.add("spare", instance);
  }

  /** Returns those in the load balancer: from when they are ready until they are to end. */
  List<Instance> serving() {
    return List.copyOf(serving);
  }

  List<Instance> allBut(List<Instance> excluded) {
    return running.stream().filter(instance -> !excluded.contains(instance)).toList();
  }

  /** Starts the first instances, with the earlier build if there is one. */
  void found() throws IOException {
    List<Identity> first = new ArrayList<>();
    for (int i = 0; i < Service.VOTERS; i++) {
      first.add(identities.unused());
    }
    start(first, options.from);
    awaitReady(all());
  }

  /** Adds instances to DNS and starts them. */
  List<Instance> start(List<Identity> added) throws IOException {
    return start(added, null);
  }

  private List<Instance> start(List<Identity> added, @Nullable Path earlier) throws IOException {
    publish(added);
    List<Instance> instances = new ArrayList<>();
    for (Identity identity : added) {
      instances.add(launch(identity, earlier));
    }
    listed.addAll(instances);
    return instances;
  }

  private void publish(List<Identity> added) throws IOException {
    network.publish(
        Stream.concat(listed.stream().map(Instance::identity), added.stream()).toList());
  }

  /** Starts an instance that finds the others, but is not in DNS itself. */
  Instance startUnlisted(Identity identity) throws IOException {
    return launch(identity, null);
  }

  private Instance launch(Identity identity, @Nullable Path earlier) throws IOException {
    String id = "i" + ++started;
    String node = network.nodeName(identity);
    Lan.Host host = network.addHost(identity);
    Map<String, Object> settings = new TreeMap<>(network.settings());
    settings.putAll(Map.of("instance", id, "name", node, "address", host.address()));
    settings.putAll(Map.of("origin", history.originNanos(), "lease", options.lease()));
    settings.put("quorum-size", options.quorumSize);
    settings.put("backup", directory.resolve("backup"));
    if (options.spring) {
      settings.put("spring", directory.resolve(id));
      settings.put("service", service);
      settings.put("database", Database.url(network.ownAddress()));
    }
    if (options.devices) {
      settings.put("devices", true);
    }
    if (options.counter) {
      settings.put("counter", true);
    }
    Path disk = identity.disk();
    if (disk != null) {
      settings.put("disk", disk);
    }
    List<String> command = new ArrayList<>(quotas == null ? List.of() : quotas.prefix(id));
    command.addAll(host.prefix());
    command.addAll(java(earlier));
    settings.forEach((key, value) -> command.add(key + "=" + value));
    history.add("start", id, node, host.address(), disk == null ? "no-disk" : disk.getFileName());
    Process process =
        new ProcessBuilder(command).redirectError(directory.resolve(id + ".log").toFile()).start();
    Instance instance = new Instance(id, node, identity, host, process, history);
    identities.take(identity);
    services.put(instance, service);
    running.add(instance);
    return instance;
  }

  private List<String> java(@Nullable Path earlier) {
    List<String> jvm = new ArrayList<>(JVM);
    jvm.addAll(network.jvmOptions());
    List<String> command = JavaCommand.with(jvm.toArray(String[]::new));
    Path jar = options.spring ? SpringExample.jar(service) : earlier;
    if (jar != null) {
      command.removeIf(option -> option.startsWith("-XX:SharedArchiveFile"));
      String classes = Service.class.getProtectionDomain().getCodeSource().getLocation().getPath();
      command.set(command.size() - 1, jar + ":" + classes);
    }
    if (quotas != null) {
      // A service starts without these savings, and its start is when the quota hurts.
      command.removeIf(option -> option.matches("-XX:(SharedArchiveFile|TieredStopAtLevel).*"));
    }
    if (options.devices) {
      command.set(command.size() - 1, command.get(command.size() - 1) + ":" + directory);
    }
    command.add(Service.class.getName());
    return command;
  }

  /** Sends SIGTERM to all at once, and waits for their end. */
  void stop(List<Instance> instances) throws IOException, InterruptedException {
    end(instances, "TERM");
  }

  /** Sends SIGKILL to all at once, and waits for their end. */
  void kill(List<Instance> instances) throws IOException, InterruptedException {
    end(instances, "KILL");
  }

  private void end(List<Instance> instances, String signal)
      throws IOException, InterruptedException {
    awaitWorstMoment();
    if (options.bookings && signal.equals("TERM")) {
      instances.forEach(serving::remove);
      Thread.sleep(PRE_STOP.toMillis());
    }
    instances.forEach(instance -> instance.signal(signal));
    instances.forEach(serving::remove);
    unlist(instances);
    for (Instance instance : instances) {
      instance.awaitEnd();
      running.remove(instance);
      identities.release(instance.identity());
      instance.host().remove();
    }
  }

  private void awaitWorstMoment() {
    if (options.spring) {
      Ledgers.awaitCronTime();
    }
  }

  /** Removes instances from DNS. */
  void unlist(List<Instance> instances) throws IOException {
    listed.removeAll(instances);
    publish(List.of());
  }

  void isolate(List<Instance> group, Network.Firewall firewall) {
    awaitWorstMoment();
    network.isolate(group, firewall);
    history.add("isolate", firewall, ids(group));
  }

  void heal() {
    history.add("heal");
    network.heal();
  }

  void awaitReady(List<Instance> instances) {
    for (Instance instance : instances) {
      Await.until(instance + " is ready", PATIENCE, () -> isReady(instance));
      serving.add(instance);
    }
  }

  private static boolean isReady(Instance instance) {
    if (!instance.isAlive()) {
      throw new AssertionError(instance + " has ended by itself");
    }
    return instance.probe("readiness").equals(Service.READY);
  }

  /** Waits until one of the instances leads, which the history then demands. Returns that one. */
  Instance awaitLeader(List<Instance> group) {
    long since = history.add("expect-leader", ids(group));
    Await.until(
        "one of " + group + " leads",
        PATIENCE,
        () -> group.stream().anyMatch(instance -> instance.ledAtMicros() >= since));
    return group.stream().max(Comparator.comparingLong(Instance::ledAtMicros)).orElseThrow();
  }

  /** Waits until all instances are voters and know it. Only then may a minority of them fail. */
  void awaitVoters() {
    if (options.services) {
      String present = Service.VOTERS + " ([^, ]+=PRESENT,?){" + Service.VOTERS + "} .*";
      Await.until(
          "all voters are present",
          PATIENCE,
          () -> running.stream().allMatch(instance -> instance.probe("voters").matches(present)));
      return;
    }
    String seats =
        running.stream()
            .map(instance -> instance.node() + "=PRESENT")
            .sorted()
            .collect(Collectors.joining(",", running.size() + " ", " "));
    Await.until(
        "the voters are " + seats,
        PATIENCE,
        () -> running.stream().allMatch(instance -> instance.probe("voters").startsWith(seats)));
  }

  /** Lets an instance carry out a request of an operator. */
  void operate(Instance instance, String request) {
    history.add("operate", instance, request);
    String answer = instance.ask(request).join();
    if (answer.startsWith(Service.FAILED)) {
      throw new AssertionError(request + " on " + instance + " " + answer);
    }
  }

  /** Tells all instances that an ended one will not return. Each refuses until it sees that. */
  void forget(Instance ended) {
    String request = "forget " + ended.node();
    for (Instance instance : all()) {
      history.add("operate", instance, request);
      Await.until(
          instance + " forgets " + ended,
          PATIENCE,
          () -> !instance.ask(request).join().startsWith(Service.FAILED));
    }
  }

  /** Shards find an owner later than the command does. The next fault must not add to that time. */
  void awaitShardOwners() {
    Await.until(
        "each shard has an owner",
        PATIENCE,
        () ->
            all().stream().flatMap(instance -> instance.shards().stream()).distinct().count()
                == DevicesExample.SHARDS);
  }

  /** Gives the shards time to move after the last fault. The history then demands a balance. */
  void expectBalance() throws InterruptedException {
    Thread.sleep(3 * options.leaseMillis);
    history.add("expect-balance", DevicesExample.SHARDS, ids(running));
  }

  private static String ids(List<Instance> instances) {
    return instances.stream().map(Instance::toString).collect(Collectors.joining(" "));
  }

  @Override
  public void close() throws IOException {
    running.forEach(instance -> instance.signal("KILL"));
    try {
      for (Instance instance : running) {
        instance.awaitEnd();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      network.close();
      if (quotas != null) {
        quotas.close();
      }
    }
  }
}
