package dev.starling.benchmarks.links;

import static dev.starling.benchmarks.links.Measurements.SECOND;

import dev.starling.benchmarks.links.Network.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Six nodes with TLS and default settings on one channel. The row fails if they do not meet, if one
 * is reported down, or if an order is not confirmed.
 */
final class ChannelRow {
  private static final List<Host> HOSTS = List.of(Host.values());

  /** Above the ids of the other rows. */
  private static final int FIRST_ID = 1_000_000;

  private static final long ORDER_INTERVAL_NANOS = 2_430_000_000L;

  private final Session session;
  private final int divisor;
  private final List<Remote> nodes = new ArrayList<>();

  ChannelRow(Session session, int divisor) {
    this.session = session;
    this.divisor = divisor;
  }

  Map<Figure, Double> measure() throws IOException, InterruptedException {
    start();
    TimeUnit.NANOSECONDS.sleep(60 * SECOND / divisor);
    session.forgetDelays();
    long before = session.network.bytes();
    TimeUnit.NANOSECONDS.sleep(60 * SECOND / divisor);
    double idle = (session.network.bytes() - before) * divisor / 60.0;
    double orders = orderMillis();
    for (Remote node : nodes) {
      if (node.ask("downs") > 0) {
        throw new IOException("a running node was reported down");
      }
    }
    for (Remote node : nodes) {
      node.ask("close");
    }
    return Map.of(Figure.CHANNEL_IDLE, idle, Figure.CHANNEL_ORDER, orders);
  }

  /** All nodes are switched on together, so their handshakes compete for the channel. */
  private void start() throws IOException, InterruptedException {
    session.stopSwarm();
    Path certificates = createCertificates(session);
    nodes.addAll(List.of(session.base(), session.truck()));
    for (Host host : HOSTS.subList(nodes.size(), HOSTS.size())) {
      nodes.add(session.start(host));
    }
    session.network.shareOneChannel();
    for (Remote node : nodes) {
      node.ask("tls " + certificates);
      node.ask("start " + Host.BASE.node());
    }
    for (Remote node : nodes) {
      if (!Measurements.until(() -> node.ask("healthy") == nodes.size() - 1)) {
        throw new IOException("the nodes do not meet");
      }
    }
  }

  static Path createCertificates(Session session) throws IOException, InterruptedException {
    Path folder = Files.createDirectories(Path.of(session.name + "-tls"));
    String script =
        """
        new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"; }
        new -subj /CN=fleet -keyout ca.key -out ca.pem
        for node; do
          new -subj "/CN=$node" -keyout "$node.key" -out "$node.pem" -CA ca.pem -CAkey ca.key \\
            -addext basicConstraints=CA:FALSE -addext "subjectAltName=IP:${node#*@}"
        done
        """;
    List<String> command = new ArrayList<>(List.of("sh", "-ec", script, "certificates"));
    HOSTS.forEach(host -> command.add(host.node()));
    ProcessBuilder openssl =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectError(folder.resolve("openssl.log").toFile());
    if (openssl.start().waitFor() != 0) {
      throw new IOException("openssl cannot create the certificates");
    }
    return folder;
  }

  /** The base sends to the others in turn. */
  private double orderMillis() throws IOException, InterruptedException {
    List<Long> sentNanos = new ArrayList<>();
    Measurements.repeat(
        90 * SECOND / divisor,
        ORDER_INTERVAL_NANOS,
        step -> {
          session.base().ask("peer " + HOSTS.get(1 + step % (HOSTS.size() - 1)).node());
          sentNanos.add(System.nanoTime());
          session.base().tell("critical " + (FIRST_ID + step));
        });
    double[] millis = new double[sentNanos.size()];
    for (int i = 0; i < millis.length; i++) {
      millis[i] =
          (session.base().await("confirmed-" + (FIRST_ID + i), 1).atNanos() - sentNanos.get(i))
              / 1e6;
    }
    return Measurements.percentile(millis, 0.9);
  }
}
