package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures nodes that are started with the command line, by their HTTP interface. */
final class NodeRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final int POLL_MILLIS = 20;
  private static final int NODES = 3;
  private static final Pattern COMMANDER = Pattern.compile("\"commander\"\\s*:\\s*\"([^\"]+)");
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** Starts a process. */
  interface Starter {
    Child start(List<String> command) throws IOException;
  }

  private NodeRun() {}

  /**
   * Returns the milliseconds until a node answers, its resident memory in megabytes, and the
   * milliseconds until three nodes that start at once agree on a commander.
   */
  static List<Double> measure(Commands commands, Duration settle, Starter starter)
      throws IOException, MeasurementException, InterruptedException {
    // The first start builds the program and its class archive.
    run(commands, 1, starter, settle);
    List<Double> figures = new ArrayList<>(run(commands, 1, starter, settle));
    figures.add(run(commands, NODES, starter, Duration.ZERO).get(0));
    return figures;
  }

  private static List<Double> run(Commands commands, int count, Starter starter, Duration settle)
      throws IOException, MeasurementException, InterruptedException {
    int gossipPort = freePort();
    List<Integer> ports = new ArrayList<>();
    List<Child> nodes = new ArrayList<>();
    try {
      long start = System.nanoTime();
      for (int i = 1; i <= count; i++) {
        ports.add(freePort());
        nodes.add(starter.start(commands.node(i, gossipPort, ports.get(i - 1))));
      }
      while (!(count == 1 ? isAnswering(ports.get(0)) : isAgreed(ports))) {
        if (System.nanoTime() - start > TIMEOUT.toNanos()) {
          throw nodes.get(0).failure("did not start");
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
      double millis = (System.nanoTime() - start) / 1e6;
      TimeUnit.MILLISECONDS.sleep(settle.toMillis());
      return List.of(millis, ClusterRun.residentMegabytes(nodes.get(0)));
    } finally {
      for (Child node : nodes) {
        node.kill();
      }
    }
  }

  private static boolean isAnswering(int port) throws InterruptedException {
    return !get(port, "nodes").isEmpty();
  }

  private static boolean isAgreed(List<Integer> ports) throws InterruptedException {
    String first = "";
    for (int port : ports) {
      Matcher commander = COMMANDER.matcher(get(port, "topology"));
      if (!commander.find() || !(first.isEmpty() || first.equals(commander.group(1)))) {
        return false;
      }
      first = commander.group(1);
    }
    return true;
  }

  /** Returns an empty text if the node does not answer yet. */
  private static String get(int port, String path) throws InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/" + path);
    try {
      // A refused request would take far more of the processor, which the node needs to start.
      new Socket(InetAddress.getLoopbackAddress(), port).close();
      HttpResponse<String> answer =
          HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() == 200 ? answer.body() : "";
    } catch (IOException e) {
      return "";
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
