package dev.starling.testkit.world;

import dev.starling.erldist.support.Delays;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryException;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/** Reads the fixed list of the strategy {@code epmd}, whose module the kit does not depend on. */
final class SeedHosts implements DiscoveryContext {
  private static final long PATIENCE_SECONDS = 30;

  private final String node;
  private final List<String> found = new CopyOnWriteArrayList<>();
  private final CompletableFuture<List<String>> all = new CompletableFuture<>();

  private SeedHosts(String node) {
    this.node = node;
  }

  static List<String> of(Map<String, String> options) {
    List<String> hosts =
        Arrays.stream(options.getOrDefault("hosts", "").split("[,\\s]+"))
            .filter(host -> !host.isEmpty())
            .toList();
    if (hosts.isEmpty()) {
      throw new IllegalArgumentException(
          "hosts: the strategy epmd needs a list of node names, such as base1,base2");
    }
    return hosts;
  }

  /** Runs the strategy until it has reported its list once, which needs no network. */
  static List<String> of(String node, DiscoveryStrategy strategy) {
    SeedHosts hosts = new SeedHosts(node);
    try {
      DiscoveryStrategy.Running running = strategy.start(hosts);
      try {
        return Delays.limit(hosts.all, Duration.ofSeconds(PATIENCE_SECONDS)).join();
      } finally {
        running.close();
      }
    } catch (DiscoveryException | CompletionException e) {
      throw new IllegalArgumentException("discovery epmd: it does not list its hosts", e);
    }
  }

  @Override
  public String localNode() {
    return node;
  }

  @Override
  public InetAddress listenAddress() {
    return InetAddress.getLoopbackAddress();
  }

  @Override
  public byte[] authenticate(byte[] data) {
    throw new UnsupportedOperationException("a simulated node has no cookie");
  }

  @Override
  public void found(String other, Duration validFor) {
    found.add(other);
  }

  @Override
  public void succeeded() {
    all.complete(List.copyOf(found));
  }

  @Override
  public void failed(String detail) {
    all.completeExceptionally(new DiscoveryException(detail));
  }
}
