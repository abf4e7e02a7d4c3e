package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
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
        for (Child node : nodes) {
          node.requireAlive();
        }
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

  private static boolean isAnswering(int port) {
    return !get(port, "nodes").isEmpty();
  }

  private static boolean isAgreed(List<Integer> ports) {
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

  /**
   * Returns the response, or an empty text if the node is not ready. Uses a plain socket, because
   * the JDK's HTTP client would take processor time away from the starting nodes.
   */
  private static String get(int port, String path) {
    String request =
        "GET /api/v1/" + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return response.startsWith("HTTP/1.1 200 ") ? response : "";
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
