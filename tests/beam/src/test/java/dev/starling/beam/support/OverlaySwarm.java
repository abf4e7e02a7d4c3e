package dev.starling.beam.support;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Several connected {@link OverlayProcess}es. */
public final class OverlaySwarm implements AutoCloseable {
  /**
   * Maximum time until connections are restored after a partition. TCP doubles its retransmission
   * timeout while there is no answer, and nodes that are down are dialed rarely.
   */
  public static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(150);

  private final List<OverlayProcess> nodes = new ArrayList<>();

  public OverlayProcess add(OverlayProcess node) {
    nodes.add(node);
    return node;
  }

  public OverlayProcess node(int index) {
    return nodes.get(index);
  }

  public void remove(OverlayProcess node) {
    node.kill();
    nodes.remove(node);
  }

  public List<OverlayProcess> others(OverlayProcess node) {
    return nodes.stream().filter(each -> each != node).toList();
  }

  /** Connects each node to all others. */
  public void connectAll() {
    for (int i = 0; i < nodes.size(); i++) {
      for (int j = 0; j < i; j++) {
        nodes.get(i).act("connect " + nodes.get(j).name());
      }
    }
    awaitHealthy();
  }

  /** Waits until each node sees all others. */
  public void awaitHealthy() {
    Await.until(
        "all nodes see each other",
        RECONNECT_TIMEOUT,
        () -> nodes.stream().allMatch(each -> each.number("healthy") == nodes.size() - 1));
  }

  /** Waits until all nodes show the same content, compared by a hash. */
  public String awaitEqual() {
    awaitEqual(nodes);
    return nodes.get(0).ask("digest");
  }

  public static void awaitEqual(List<OverlayProcess> nodes) {
    try {
      Await.until(
          "all nodes have the same content",
          RECONNECT_TIMEOUT,
          () -> agree(nodes, "size") && agree(nodes, "digest"));
    } catch (AssertionError e) {
      throw new AssertionError(
          nodes.stream()
              .map(each ->
                  each.name() + " shows " + each.ask("digest") + "; output:\n" + each.output())
              .collect(Collectors.joining("\n")),
          e);
    }
  }

  private static boolean agree(List<OverlayProcess> nodes, String command) {
    return nodes.stream().map(each -> each.ask(command)).distinct().count() == 1;
  }

  /** Waits until all nodes have exactly this content, a map from {@code entity/x} to its text. */
  public void awaitAll(TreeMap<String, String> content) {
    for (OverlayProcess node : nodes) {
      try {
        Await.until(
            node.name() + " has the expected content",
            RECONNECT_TIMEOUT,
            () -> node.ask("all").equals(content.toString()));
      } catch (AssertionError e) {
        throw new AssertionError(node.name() + " shows " + node.ask("all") + ", not " + content, e);
      }
    }
  }

  @Override
  public void close() {
    nodes.forEach(OverlayProcess::close);
  }

  /** Starts a node on each host. */
  public static OverlaySwarm onHosts(List<Lan.Host> hosts, OverlayProcess.Times times)
      throws IOException {
    OverlaySwarm swarm = new OverlaySwarm();
    try {
      for (Lan.Host host : hosts) {
        swarm.add(OverlayProcess.start(host, times));
      }
    } catch (IOException | AssertionError e) {
      swarm.close();
      throw e;
    }
    return swarm;
  }
}
