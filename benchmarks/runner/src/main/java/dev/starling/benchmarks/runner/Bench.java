package dev.starling.benchmarks.runner;

import dev.starling.benchmarks.workload.ClusterSettings;
import dev.starling.benchmarks.workload.MapProcess;
import dev.starling.benchmarks.workload.Role;
import dev.starling.benchmarks.workload.Settings;
import dev.starling.benchmarks.workload.StateSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Measures one row for one contender, in new processes. */
final class Bench implements AutoCloseable {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration WORK_TIMEOUT = Duration.ofMinutes(4);
  private static final Duration SHORT_TIMEOUT = Duration.ofMinutes(2);

  private final Commands commands;
  private final Effort effort;
  private final Path folder;
  private final int epmdPort;
  private final Child epmd;
  private boolean sharedLoopback;

  /**
   * Starts a separate EPMD.
   *
   * @param folder for the files of this run. Its content is deleted first, because certificates
   *     expire, and a JVM silently ignores a class archive that belongs to other jars or another
   *     JDK
   */
  Bench(Commands commands, Effort effort, Path folder)
      throws IOException, MeasurementException, InterruptedException {
    this.commands = commands;
    this.effort = effort;
    this.folder = Folders.recreate(folder);
    this.epmdPort = freePort();
    this.epmd = start(Commands.epmd(epmdPort), "epmd");
    run(commands.beam("samples", samples().toString()), "samples").close();
  }

  private Path samples() throws IOException {
    return Files.createDirectories(folder.resolve("samples"));
  }

  /** Measures all metrics of {@code row}. */
  void measure(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    switch (row.kind()) {
      case CODEC -> codec(row, contender, measurements);
      case MESSAGES -> messages(row, contender, measurements);
      case STATE -> state(row, contender, measurements);
      case HEAP -> heap(row, contender, "Heap", measurements);
      case MAP_HEAP -> heap(row, contender, "MapHeap", measurements);
      case REPLICATION -> replication(row, contender, measurements);
      case MAP, MAJORITY -> map(row, contender, measurements);
      case TOPIC -> topic(row, contender, measurements);
      case STORE -> add(row, contender, measurements, store(row));
      case WRITES -> writes(row, contender, measurements);
      case CLUSTER -> cluster(row, contender, measurements);
      case NODE -> add(row, contender, measurements, nodes());
      case LARGE -> add(row, contender, measurements, large(row, contender));
    }
  }

  private void messages(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    int receiverPort = freePort();
    int senderPort = freePort();
    Settings receiving = settings(row, Role.RECEIVER, receiverPort, senderPort);
    Settings sending = settings(row, Role.SENDER, senderPort, receiverPort);
    String label = row + "-" + contender;
    Path certificates = row.isOverTls() ? certificates() : null;
    List<String> receive = commands.messenger(contender, row, receiving, certificates);
    List<String> send = commands.messenger(contender, row, sending, certificates);
    try (Child receiver = start(receive, label + "-receiver")) {
      receiver.awaitReady(READY_TIMEOUT);
      try (Child sender = start(send, label + "-sender")) {
        sender.awaitSuccess(WORK_TIMEOUT);
        for (Metric metric : row.metrics()) {
          double result = Numbers.median(sender.results(metric.resultName()));
          measurements.add(metric, contender, metric.inUnit(result));
        }
      }
    }
  }

  private Path certificates() throws IOException, MeasurementException, InterruptedException {
    Path certificates = folder.resolve("certificates");
    if (!Files.isDirectory(certificates)) {
      run(commands.certificates(certificates), "certificates").close();
    }
    return certificates;
  }

  private Settings settings(Row row, Role role, int port, int peerPort) {
    return new Settings(
        role,
        Objects.requireNonNull(row.messages()),
        port,
        peerPort,
        epmdPort,
        effort.warmUp(),
        effort.rounds(),
        effort.messages(),
        row.isCritical() ? effort.criticalPings() : effort.pings());
  }

  private void codec(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    double nanos;
    if (contender == Contender.BEAM) {
      try (Child erl = run(commands.beamCodec(row, effort), row + "-beam")) {
        nanos = erl.results("ns_per_op").stream().mapToDouble(d -> d).average().orElseThrow();
      }
    } else {
      Path results = folder.resolve(row + "-" + contender + ".csv");
      List<String> command = commands.jvmCodec(contender, row, effort, samples(), results);
      nanos = jmh(command, row + "-" + contender, results);
      run(commands.beam("check", samples().toString()), "check").close();
    }
    Metric metric = row.metrics().get(0);
    measurements.add(metric, contender, metric.inUnit(nanos));
  }

  private void state(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    for (Metric metric : row.metrics()) {
      String label = row + "-" + metric.size() + "-" + contender;
      Path results = folder.resolve(label + ".csv");
      List<String> command = commands.state(contender, row, metric, effort, results);
      measurements.add(metric, contender, metric.inUnit(jmh(command, label, results)));
    }
  }

  private void heap(Row row, Contender contender, String work, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    try (Child process = run(commands.heap(contender, work), row + "-" + contender)) {
      for (Metric metric : row.metrics()) {
        double bytes = Numbers.median(process.results(metric.resultName()));
        measurements.add(metric, contender, metric.inUnit(bytes));
      }
    }
  }

  private void writes(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    Path data = Folders.recreate(folder.resolve("data"));
    try (Child process = run(commands.writes(contender, data), row + "-" + contender)) {
      for (Metric metric : row.metrics()) {
        double result = Numbers.median(process.results(metric.resultName()));
        measurements.add(metric, contender, metric.inUnit(result));
      }
    }
  }

  private void replication(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    boolean many = row == Row.REPLICATION_MANY;
    int entities = many ? effort.manyEntities() : effort.entities();
    int ids = Math.max(entities, effort.movingEntities());
    List<Integer> ports = List.of(freePort(), freePort(), freePort());
    List<Child> nodes = new ArrayList<>();
    try (PrivateNetwork network = PrivateNetwork.open(folder.resolve("network.log"))) {
      sharedLoopback |= !network.isPrivate();
      try {
        for (StateSettings settings :
            Replication.settings(ports, epmdPort, ids, contender == Contender.PEKKO_MAP)) {
          List<String> command = network.inside(commands.shared(contender, "State", settings));
          nodes.add(start(command, row + "-" + contender + "-" + settings.node()));
        }
        Replication work = new Replication(effort, network, nodes);
        if (contender == Contender.STARLING_WARM) {
          work.warmUp();
        }
        List<Double> figures = new ArrayList<>();
        if (many) {
          work.fillUntimed(entities);
          figures.add(work.idle());
        } else {
          figures.addAll(work.latency());
          figures.add(work.fill(entities));
          figures.add(work.idle());
          figures.addAll(work.updates(entities));
        }
        add(row, contender, measurements, figures);
      } finally {
        for (Child node : nodes) {
          node.close();
        }
      }
    }
  }

  private void map(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    boolean majority = row.kind() == Kind.MAJORITY;
    int writes = effort.messages() / (majority ? 10 : 4);
    String order = writes + " " + effort.rounds() + " " + (majority ? 0 : 40 * writes);
    amongThree(row, contender, majority ? "Majority" : "Text", order, measurements);
  }

  private void topic(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    boolean critical = row == Row.TOPIC_CRITICAL && contender == Contender.STARLING;
    String order = effort.messages() + " " + effort.rounds();
    amongThree(row, contender, critical ? "CriticalTopic" : "Topic", order, measurements);
  }

  /** Starts three processes of a class, and gives the first one an order. */
  private void amongThree(
      Row row, Contender contender, String work, String order, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    List<Integer> ports = List.of(freePort(), freePort(), freePort());
    List<Child> nodes = new ArrayList<>();
    try {
      for (StateSettings settings : Replication.settings(ports, epmdPort, 0, false)) {
        List<String> command = commands.shared(contender, work, settings);
        nodes.add(start(command, row + "-" + contender + "-" + settings.node()));
      }
      for (Child node : nodes) {
        node.awaitReady(Replication.START_TIMEOUT);
      }
      Child first = nodes.get(0);
      first.writeLine(order);
      first.awaitResult(MapProcess.DONE, WORK_TIMEOUT);
      for (Metric metric : row.metrics()) {
        double result = Numbers.median(first.results(metric.resultName()));
        measurements.add(metric, contender, metric.inUnit(result));
      }
    } finally {
      for (Child node : nodes) {
        node.close();
      }
    }
  }

  private List<Double> store(Row row)
      throws IOException, MeasurementException, InterruptedException {
    Path data = Folders.recreate(folder.resolve("store"));
    return new StoreRun(
            (step, entries, heap) ->
                start(commands.store(step, entries, heap, data), row + "-" + step),
            data,
            effort)
        .measure(row);
  }

  private void cluster(Row row, Contender contender, Measurements measurements)
      throws IOException, MeasurementException, InterruptedException {
    List<Double> figures = new ArrayList<>();
    try (PrivateNetwork network = PrivateNetwork.open(folder.resolve("network.log"))) {
      String classes = "-XX:SharedArchiveFile=" + classArchive(network, contender);
      if (row == Row.CLUSTER) {
        try (ClusterRun run = clusterRun(network, contender, 3, classes)) {
          run.start(2);
          settle();
          figures.add(run.start(1));
          settle();
          figures.add(run.residentMegabytes());
        }
      }
      int size = row == Row.CLUSTER ? 3 : 9;
      try (ClusterRun run = clusterRun(network, contender, size, classes)) {
        double formation = run.start(size);
        settle();
        figures.addAll(row == Row.CLUSTER ? List.of(formation) : List.of());
        figures.add(run.killLeader());
      }
    }
    add(row, contender, measurements, figures);
  }

  /**
   * Returns an archive of the classes that members load. All contenders start with one, as our
   * guide recommends for fast starts.
   */
  private Path classArchive(PrivateNetwork network, Contender contender)
      throws IOException, MeasurementException, InterruptedException {
    Path archive = folder.resolve(contender + ".jsa");
    if (Files.exists(archive)) {
      return archive;
    }
    Path list = folder.resolve(contender + ".classes");
    try (ClusterRun run =
        clusterRun(network, contender, 3, "-XX:DumpLoadedClassList=" + list + "-%d")) {
      run.start(3);
      run.killLeader();
    }
    // The leader was killed while it wrote its list.
    long most = 0;
    for (int node = 1; node <= 3; node++) {
      Path ofNode = Path.of(list + "-" + node);
      if (Files.size(ofNode) > most) {
        most = Files.size(ofNode);
        Files.copy(ofNode, list, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    run(commands.classArchive(contender, list, archive), "archive-" + contender).close();
    return archive;
  }

  /**
   * @param classes an option of the JVMs; {@code %d} stands for the number of the member
   */
  private ClusterRun clusterRun(
      PrivateNetwork network, Contender contender, int size, String classes) {
    return new ClusterRun(node -> {
      ClusterSettings settings = ClusterRun.settings(node, size);
      String option = classes.replace("%d", Integer.toString(node));
      List<String> command = network.inside(commands.cluster(contender, settings, option));
      return start(command, "cluster-" + contender + "-" + node);
    });
  }

  private void settle() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(effort.steady().toMillis());
  }

  private List<Double> nodes() throws IOException, MeasurementException, InterruptedException {
    return NodeRun.measure(commands, effort.steady(), command -> start(command, "node"));
  }

  private List<Double> large(Row row, Contender contender)
      throws IOException, MeasurementException, InterruptedException {
    try (PrivateNetwork network = PrivateNetwork.open(folder.resolve("network.log"))) {
      sharedLoopback |= !network.isPrivate();
      LargeSwarms swarms =
          new LargeSwarms(
              commands, contender, effort, network, command -> start(command, row.toString()));
      return switch (row) {
        case SWARM_OF_100 -> swarms.hundred();
        case SWARM_OF_300 -> swarms.threeHundred();
        default -> swarms.simulated();
      };
    }
  }

  private static void add(
      Row row, Contender contender, Measurements measurements, List<Double> figures) {
    for (int i = 0; i < figures.size(); i++) {
      Metric metric = row.metrics().get(i);
      measurements.add(metric, contender, metric.inUnit(figures.get(i)));
    }
  }

  /** Returns whether traffic was counted on an interface that other processes use, too. */
  boolean sharedLoopback() {
    return sharedLoopback;
  }

  /** Runs JMH and returns its score in nanoseconds. */
  private double jmh(List<String> command, String label, Path results)
      throws IOException, MeasurementException, InterruptedException {
    Files.deleteIfExists(results);
    try (Child jmh = run(command, label)) {
      List<String> lines = Files.readAllLines(results);
      if (lines.size() != 2) {
        throw jmh.failure("wrote " + lines.size() + " lines of results in " + results);
      }
      int column = Arrays.asList(lines.get(0).split(",", -1)).indexOf("\"Score\"");
      return Double.parseDouble(lines.get(1).split(",", -1)[column]);
    }
  }

  private Child run(List<String> command, String label)
      throws IOException, MeasurementException, InterruptedException {
    Child child = start(command, label);
    try {
      child.awaitSuccess(SHORT_TIMEOUT);
      return child;
    } catch (MeasurementException e) {
      child.close();
      throw e;
    }
  }

  private Child start(List<String> command, String label) throws IOException {
    // JMH formats numbers for the current locale.
    Map<String, String> environment =
        Map.of("ERL_EPMD_PORT", Integer.toString(epmdPort), "LC_ALL", "C.UTF-8");
    return Child.start(command, environment, folder.resolve(label + ".log"));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Override
  public void close() throws InterruptedException {
    epmd.close();
  }
}
