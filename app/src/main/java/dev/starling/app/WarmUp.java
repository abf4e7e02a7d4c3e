package dev.starling.app;

import dev.starling.app.cli.Cli;
import dev.starling.app.crypto.NativeCrypto;
import dev.starling.app.demo.NodeWithParent;
import dev.starling.erldist.support.Daemons;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Loads the classes that the commands use, and exits. The build runs it with {@code
 * -XX:DumpLoadedClassList} to create a class data archive, which halves the startup time. It uses
 * only free ports on the loopback interface, if {@code ERL_EPMD_PORT} names one, and creates a
 * cookie file and a folder in {@code HOME}.
 *
 * <p>A second node joins and is killed, because a node that replaces a dead leader should not have
 * to load classes first. Then a vehicle restarts with TLS and a data directory, and reports to its
 * base.
 */
public final class WarmUp {
  private static final int ATTEMPTS = 100;
  private static final int PAUSE_MILLIS = 100;

  private static final String BASE = "base@127.0.0.1";
  private static final String VEHICLE = "vehicle@127.0.0.1";

  private WarmUp() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    // The provider has a class loader of its own, whose classes do not belong in the archive.
    System.setProperty(NativeCrypto.PROPERTY, "false");
    String http = freeHttpAddress();
    String gossipPort = freeUdpPort();
    startHere(() -> Main.main(node("first@127.0.0.1", gossipPort, http)));
    if (!awaitOutput(http, "topology", "")) {
      System.exit(1);
    }
    Process second = start(node("second@127.0.0.1", gossipPort, "off"));
    // Without multicast the nodes do not meet. The archive is useful even so.
    boolean joined = awaitOutput(http, "nodes", "healthy");
    second.destroyForcibly().waitFor();
    if (joined && !awaitOutput(http, "nodes", "down")) {
      System.exit(1);
    }
    try {
      runFleet(
          Files.createTempDirectory(Path.of(System.getenv().getOrDefault("HOME", ".")), "fleet"));
    } catch (IOException | RuntimeException e) {
      System.err.println("the archive will lack the classes of a vehicle: " + e);
    }
    System.exit(0);
  }

  private static void runFleet(Path folder) throws IOException, InterruptedException {
    if (Cli.commandLine(Map.of()).execute("certs", "127.0.0.1", "--dir", folder.toString()) != 0) {
      throw new IOException("there is no certificate");
    }
    Files.writeString(folder.resolve("rights"), BASE + " all\n" + VEHICLE + " send-own\n");
    try (Swarm earlier =
        Swarm.builder()
            .name(VEHICLE)
            .leaf(true)
            .swarmName("fleet")
            .dataDirectory(folder.resolve(VEHICLE))
            .start()) {
      earlier
          .map("state", String.class, String.class)
          .put("fuel", "40")
          .toCompletableFuture()
          .join();
      earlier.outbox().send(BASE, "parked", Duration.ofDays(1)).toCompletableFuture().join();
    }
    String baseHttp = freeHttpAddress();
    int port = freeTcpPort();
    startInFleet(folder, BASE, "--http=" + baseHttp, "--dist-port=" + port, "--inbox=false");
    awaitOutput(baseHttp, "topology", "");
    String http = freeHttpAddress();
    startInFleet(folder, VEHICLE, "--http=" + http, "--leaf", "--bases=127.0.0.1:" + port);
    if (awaitOutput(http, "outbox list --outcome delivered", BASE)) {
      awaitOutput(http, "outbox send " + BASE + " {\"fuel\":40} --key first", "");
    }
  }

  private static void startInFleet(Path folder, String name, String... options) {
    List<String> node =
        new ArrayList<>(
            List.of(
                "node",
                "--name=" + name,
                "--swarm=fleet",
                "--strategy=none",
                "--data-dir=" + folder.resolve(name),
                "--rights-file=" + folder.resolve("rights"),
                "--tls-cert=" + folder.resolve("127.0.0.1.pem"),
                "--tls-key=" + folder.resolve("127.0.0.1-key.pem"),
                "--tls-ca=" + folder.resolve("ca.pem")));
    node.addAll(List.of(options));
    startHere(() -> Cli.commandLine(Map.of()).execute(node.toArray(String[]::new)));
  }

  private static void startHere(Runnable node) {
    Daemons.start("node", node);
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
              .execute((command + " --url http://" + http).split(" "));
      if (exitCode == 0 && out.toString().contains(text)) {
        return true;
      }
    }
    return false;
  }

  private static String freeHttpAddress() throws IOException {
    return "127.0.0.1:" + freeTcpPort();
  }

  private static int freeTcpPort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static String freeUdpPort() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (DatagramSocket socket = new DatagramSocket(any)) {
      return Integer.toString(socket.getLocalPort());
    }
  }
}
