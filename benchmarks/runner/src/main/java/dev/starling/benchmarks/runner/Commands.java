package dev.starling.benchmarks.runner;

import dev.starling.benchmarks.workload.ClusterSettings;
import dev.starling.benchmarks.workload.Role;
import dev.starling.benchmarks.workload.Samples;
import dev.starling.benchmarks.workload.Settings;
import dev.starling.benchmarks.workload.StateSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command lines of the contenders.
 *
 * @param benchmarks the folder that holds one folder for each contender
 */
record Commands(Path benchmarks, Path java) {
  /** The only option of all JVMs; everything else has its default. */
  private static final String HEAP = "-Xmx1g";

  private static final int HEAP_ELEMENTS = 100_000;

  /** Debian's package, which Maven does not manage. */
  static final Path JINTERFACE = Path.of("/usr/share/java/OtpErlang.jar");

  /**
   * Returns a command that ends {@code epmd} at the end of its standard input, like all other
   * processes.
   */
  static List<String> epmd(int port) {
    String script = "epmd -port " + port + " -address 127.0.0.1 & read -r end; kill $!";
    return List.of("sh", "-c", script);
  }

  /** Makes certificates for {@link #messenger}. */
  List<String> certificates(Path folder) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(java.toString(), "-cp", classPath(Contender.STARLING)));
    command.addAll(List.of(Contender.STARLING.className("Certificates"), folder.toString()));
    return command;
  }

  /**
   * @param certificates the folder with the certificates for TLS, null to do without
   */
  List<String> messenger(
      Contender contender, Row row, Settings settings, @Nullable Path certificates) {
    List<String> command = new ArrayList<>();
    if (contender == Contender.BEAM) {
      String name = settings.role() == Role.RECEIVER ? "receiver" : "sender";
      command.addAll(List.of("erl", "-noshell", "-name", name + "@127.0.0.1"));
      command.addAll(List.of("-setcookie", "benchmark", "-start_epmd", "false"));
      command.addAll(List.of("-kernel", "inet_dist_use_interface", "{127,0,0,1}"));
      if (certificates != null) {
        command.addAll(List.of("-proto_dist", "inet_tls", "-ssl_dist_optfile"));
        command.add(certificates.resolve("127.0.0.1.conf").toString());
      }
      command.addAll(beamMain("messages_beam"));
    } else {
      command.addAll(List.of(java.toString(), HEAP));
      command.addAll(contender.jvmOptions());
      if (certificates != null) {
        command.add("-Dstarling.certificates=" + certificates);
      }
      if (row == Row.PING_PONG_POLLING) {
        command.add("-Dstarling.polling=true");
      }
      command.addAll(List.of("-cp", classPath(contender)));
      boolean comms = row.isCritical() && contender == Contender.STARLING;
      command.add(contender.className(comms ? "Comms" : "Messenger"));
    }
    command.addAll(settings.toArguments());
    return command;
  }

  /**
   * Returns the command of one of three processes that share something.
   *
   * @param work the part of the class name that says what they share
   */
  List<String> shared(Contender contender, String work, StateSettings settings) {
    List<String> command = new ArrayList<>(List.of(java.toString(), HEAP));
    command.addAll(contender.jvmOptions());
    command.addAll(List.of("-cp", classPath(contender), contender.className(work)));
    command.addAll(settings.toArguments());
    return command;
  }

  /**
   * Returns the command of one member of a cluster.
   *
   * @param classes an option of the JVM that reads or writes a class archive
   */
  List<String> cluster(Contender contender, ClusterSettings settings, String classes) {
    List<String> command = new ArrayList<>(List.of(java.toString(), HEAP, classes));
    command.addAll(contender.jvmOptions());
    command.addAll(List.of("-cp", classPath(contender), contender.className("Cluster")));
    command.addAll(settings.toArguments());
    return command;
  }

  /** Returns the command of a process with many nodes of one swarm. */
  List<String> manyNodes(Contender contender, ClusterSettings settings, int nodes) {
    List<String> command =
        new ArrayList<>(List.of(java.toString(), HEAP, "-Dstarling.nodes=" + nodes));
    command.addAll(contender.jvmOptions());
    command.addAll(List.of("-cp", classPath(contender), contender.className("Many")));
    command.addAll(settings.toArguments());
    return command;
  }

  /** Returns the command that simulates a swarm. Its heap holds all nodes. */
  List<String> simulation(int nodes) {
    List<String> command =
        new ArrayList<>(List.of(java.toString(), "-Xms8g", "-Xmx8g", "-XX:+UseParallelGC"));
    command.add("-XX:+UseTransparentHugePages");
    // What survives one collection is the state of the nodes, which need not be copied again.
    // A larger young generation is slower, because the first use of each page is expensive.
    command.addAll(List.of("-Xmn1g", "-XX:+AlwaysTenure"));
    command.addAll(List.of("-cp", classPath(Contender.STARLING)));
    command.addAll(List.of(Contender.STARLING.className("Simulation"), Integer.toString(nodes)));
    return command;
  }

  /** Returns the command that writes a class archive from a list of classes. */
  List<String> classArchive(Contender contender, Path list, Path archive) {
    List<String> command = new ArrayList<>(List.of(java.toString(), HEAP, "-Xshare:dump"));
    command.add("-XX:SharedClassListFile=" + list);
    command.add("-XX:SharedArchiveFile=" + archive);
    command.addAll(List.of("-cp", classPath(contender)));
    return command;
  }

  /** Returns the command that starts a node with an HTTP interface. */
  List<String> node(int number, int gossipPort, int httpPort) {
    String name = "node-" + number + "@127.0.0.1";
    String starling = benchmarks.resolveSibling("starling").toString();
    Path javaHome = java.resolveSibling("..").normalize();
    List<String> command = new ArrayList<>(List.of("env", "JAVA_HOME=" + javaHome));
    command.addAll(List.of(starling, "node", "--name", name));
    command.addAll(List.of("--cookie", "benchmark", "--http", "127.0.0.1:" + httpPort));
    command.addAll(List.of("--gossip-port", Integer.toString(gossipPort)));
    return command;
  }

  List<String> beamCodec(Row row, Effort effort) {
    String millis = Long.toString(effort.iteration().toMillis());
    String warmUp = Long.toString(effort.iteration().multipliedBy(effort.iterations()).toMillis());
    return beam(row.action(), row.subject(), warmUp, millis, Integer.toString(effort.iterations()));
  }

  /** Returns the command that runs {@code codec_beam} with these arguments. */
  List<String> beam(String... words) {
    List<String> command = new ArrayList<>(List.of("erl", "-noshell"));
    command.addAll(beamMain("codec_beam"));
    command.addAll(List.of(words));
    return command;
  }

  List<String> jvmCodec(Contender contender, Row row, Effort effort, Path samples, Path results) {
    String jvmOption = " -D" + Samples.FOLDER + "=" + samples;
    String work = contender.className("Codec");
    return jmh(contender, work, row.action(), "work=" + row.subject(), effort, jvmOption, results);
  }

  /** Returns the command that measures a replicated set or map. */
  List<String> state(Contender contender, Row row, Metric metric, Effort effort, Path results) {
    String work = contender.className(row.subject().equals("set") ? "Set" : "Map");
    return jmh(contender, work, row.action(), "size=" + metric.size(), effort, "", results);
  }

  /** Returns the command for JMH, which measures in a second process. */
  private List<String> jmh(
      Contender contender,
      String work,
      String method,
      String parameter,
      Effort effort,
      String jvmOption,
      Path results) {
    String time = effort.iteration().toMillis() + "ms";
    String iterations = Integer.toString(effort.iterations());
    List<String> command = new ArrayList<>();
    // JMH's lock file is shared by the whole machine, and another user may own it.
    command.addAll(List.of(java.toString(), "-Djmh.ignoreLock=true"));
    command.addAll(List.of("-cp", classPath(contender), "org.openjdk.jmh.Main"));
    command.addAll(List.of("-f", "1", "-foe", "true", "-wi", iterations, "-w", time));
    command.addAll(List.of("-i", iterations, "-r", time, "-p", parameter));
    command.addAll(List.of("-jvmArgs", HEAP + jvmOption));
    command.addAll(List.of("-rf", "csv", "-rff", results.toString()));
    command.add(work.replace(".", "\\.") + "\\." + method + "$");
    return command;
  }

  /**
   * Returns the command that measures the heap. This collector always compacts, so the used memory
   * is that of live objects.
   */
  List<String> heap(Contender contender, String work) {
    List<String> command = new ArrayList<>(List.of(java.toString(), HEAP));
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:MarkSweepAlwaysCompactCount=1"));
    command.addAll(List.of("-cp", classPath(contender), contender.className(work)));
    command.add(Integer.toString(HEAP_ELEMENTS));
    return command;
  }

  /** Returns the command that measures writes with data directories in {@code folder}. */
  List<String> writes(Contender contender, Path folder) {
    List<String> command = new ArrayList<>(List.of(java.toString(), HEAP));
    command.addAll(List.of("-cp", classPath(contender), contender.className("Writes")));
    command.add(folder.toString());
    return command;
  }

  /** Returns the command of one step with a large store. */
  List<String> store(String step, int entries, int heapMegabytes, Path folder) {
    Path target = benchmarks.resolve("store/target");
    return List.of(
        java.toString(),
        "-Xmx" + heapMegabytes + "m",
        "-XX:+ExitOnOutOfMemoryError",
        "-cp",
        target.resolve("benchmark.jar") + ":" + target.resolve("lib") + "/*",
        "dev.starling.benchmarks.store.StoreSteps",
        step,
        Integer.toString(entries),
        folder.toString());
  }

  private List<String> beamMain(String module) {
    String compiled = benchmarks.resolve("beam/target").toString();
    return List.of("-pa", compiled, "-s", module, "main", "-extra");
  }

  private String classPath(Contender contender) {
    Path target = benchmarks.resolve(contender.folder()).resolve("target");
    String path = target.resolve("benchmark.jar") + ":" + target.resolve("lib") + "/*";
    return contender == Contender.JINTERFACE ? path + ":" + JINTERFACE : path;
  }

  /** Returns whether the files that the contender needs exist. */
  boolean canRun(Contender contender) {
    return switch (contender) {
      case BEAM -> benchmarks.resolve("beam/target/codec_beam.beam").toFile().isFile();
      case JINTERFACE -> JINTERFACE.toFile().isFile();
      default -> true;
    };
  }
}
