package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A process that obeys lines on its standard input, and prints lines of a word and a number. All
 * contenders know the commands below, and {@code probe}, which they repeat at once. After the word
 * {@code download}, a command goes to a bare connection beside the contender's.
 */
interface Node {
  int CRITICAL_BYTES = 100;
  int DATA_BYTES = 4_000;

  /** {@code open NODE}: connects to a node, or waits for it. Then {@code open} is said. */
  void open(List<String> arguments) throws Exception;

  /** {@code critical ID}: sends a message, and says {@code confirmed-ID} when that is confirmed. */
  void critical(int id) throws Exception;

  /** {@code data}: sends a block, for which the other node says {@code received}. May block. */
  void data() throws Exception;

  /** Obeys any other command, and returns the number with which its name is repeated. */
  default long other(String command, List<String> arguments) throws Exception {
    throw new IllegalArgumentException(command);
  }

  static void say(String word, long number) {
    System.out.println(word + " " + number);
  }

  /** Returns bytes that cannot be compressed. */
  static byte[] random(int size) {
    byte[] bytes = new byte[size];
    ThreadLocalRandom.current().nextBytes(bytes);
    return bytes;
  }

  static long residentBytes(ProcessHandle process) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> 1_024 * Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  static long processorMillis(ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow().toMillis();
  }

  static void haltOnFailure() {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
  }

  /** The arguments are the contender and the host. */
  static void main(String[] arguments) throws IOException {
    haltOnFailure();
    Host host = Host.valueOf(arguments[1]);
    Node node =
        switch (Contender.valueOf(arguments[0])) {
          case STARLING -> new StarlingNode(host);
          case TCP -> new TcpNode(host, TcpNode.PORT);
          case NATS -> new NatsNode(host);
          case MOSQUITTO -> new MosquittoNode(host);
          case ERLANG -> throw new IllegalArgumentException("links_beam.erl is that node");
        };
    Node download = new TcpNode(host, TcpNode.DOWNLOAD_PORT);
    // Data that wait for the link must not hold up other commands.
    BlockingQueue<Runnable> waitingData = new LinkedBlockingQueue<>();
    Executor data = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, waitingData);
    Executor others = Executors.newSingleThreadExecutor();
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      List<String> words = List.of(line.split(" ", -1));
      if (line.equals("close")) {
        waitingData.clear(); // They would load the connection of the next row.
      }
      if (line.equals("probe")) {
        say(line, 0);
      } else if (words.get(0).equals("download")) {
        others.execute(() -> {
          obey(download, words.subList(1, words.size()));
          say("download", 0);
        });
      } else {
        (line.equals("data") ? data : others).execute(() -> obey(node, words));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private static void obey(Node node, List<String> words) {
    List<String> arguments = words.subList(1, words.size());
    try {
      switch (words.get(0)) {
        case "open" -> {
          node.open(arguments);
          say("open", 0);
        }
        case "critical" -> node.critical(Integer.parseInt(arguments.get(0)));
        case "data" -> node.data();
        default -> say(words.get(0), node.other(words.get(0), arguments));
      }
    } catch (Exception e) {
      throw new IllegalStateException("cannot obey " + words, e);
    }
  }
}
