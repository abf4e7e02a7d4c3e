package dev.starling.app;

import dev.starling.app.cli.Cli;
import dev.starling.app.demo.NodeWithParent;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;

/**
 * Loads the classes that the commands use, and exits. The build runs it with {@code
 * -XX:DumpLoadedClassList} to create a class data archive, which halves the startup time. It uses
 * only free ports on the loopback interface, if {@code ERL_EPMD_PORT} names one, and creates a
 * cookie file in {@code HOME}.
 *
 * <p>A second node joins and is killed, because a node that replaces a dead leader should not have
 * to load classes first.
 */
public final class WarmUp {
  private static final int ATTEMPTS = 100;
  private static final int PAUSE_MILLIS = 100;

  private WarmUp() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String http = freeHttpAddress();
    String gossipPort = freeUdpPort();
    String[] node = node("first@127.0.0.1", gossipPort, http);
    Thread runner = new Thread(() -> Main.main(node), "node");
    runner.setDaemon(true);
    runner.start();
    if (!awaitOutput(http, "topology", "")) {
      System.exit(1);
    }
    Process second = start(node("second@127.0.0.1", gossipPort, "off"));
    // Without multicast the nodes do not meet. The archive is useful even so.
    boolean joined = awaitOutput(http, "nodes", "healthy");
    second.destroyForcibly().waitFor();
    System.exit(!joined || awaitOutput(http, "nodes", "down") ? 0 : 1);
  }

  private static String[] node(String name, String gossipPort, String http) {
    return new String[] {"node", "--name", name, "--gossip-port", gossipPort, "--http", http};
  }

  private static Process start(String... node) throws IOException {
    List<String> command = NodeWithParent.command(List.of());
    command.addAll(List.of(node));
    return new ProcessBuilder(command)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Repeats a command until its output contains a text. */
  private static boolean awaitOutput(String http, String command, String text)
      throws InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Thread.sleep(PAUSE_MILLIS);
      StringWriter out = new StringWriter();
      int exitCode =
          Cli.commandLine(Map.of())
              .setOut(new PrintWriter(out))
              .execute(command, "--url", "http://" + http);
      if (exitCode == 0 && out.toString().contains(text)) {
        return true;
      }
    }
    return false;
  }

  private static String freeHttpAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  private static String freeUdpPort() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (DatagramSocket socket = new DatagramSocket(any)) {
      return Integer.toString(socket.getLocalPort());
    }
  }
}
