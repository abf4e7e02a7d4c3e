package dev.starling.swarm.internal;

import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.swarm.Discovery;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryException;
import dev.starling.swarm.discovery.DiscoveryProvider;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.host.CookieSource;
import dev.starling.swarm.internal.host.MemberLists;
import dev.starling.swarm.internal.host.NetworkDiagnosis;
import dev.starling.swarm.internal.host.Providers;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Creates, starts and closes the discovery strategies of a node. */
final class DiscoveryRunner implements AutoCloseable {
  private static final Logger LOG = System.getLogger("dev.starling.discovery");

  private final List<DiscoveryStrategy.Running> running = new ArrayList<>();

  /** Receives the results of strategies. Called from any thread. */
  interface Reports {
    /**
     * A strategy found a node.
     *
     * @param sourceAddress the address of the node, or null if the strategy does not know it
     */
    void found(
        DiscoveryStrategy strategy,
        String node,
        Duration holds,
        @Nullable InetAddress sourceAddress);

    /** Also called when a strategy starts. */
    void succeeded(String strategy);

    void searching(String strategy);

    /** The service that the strategy asks for the members has answered. */
    void answered(String strategy);

    /** The strategy reports only nodes of this swarm. */
    void listsMembers(DiscoveryStrategy strategy);

    void failed(String strategy, String detail);
  }

  /** Returns the strategies of the settings, including those given by name. */
  static List<DiscoveryStrategy> strategies(SwarmSettings settings) {
    List<DiscoveryStrategy> strategies = new ArrayList<>(settings.discovery().strategies());
    for (SwarmSettings.NamedStrategy wanted : settings.discovery().namedStrategies()) {
      strategies.addAll(named(wanted.name(), wanted.options()));
    }
    return strategies;
  }

  /**
   * Creates a strategy by name. If there is no provider at all, logs a warning and returns an empty
   * list.
   *
   * @throws SwarmException if there are providers, but none with this name
   * @throws IllegalArgumentException if an option is unknown or has an invalid value
   */
  private static List<DiscoveryStrategy> named(String name, Map<String, String> options) {
    Set<String> known = new TreeSet<>();
    DiscoveryProvider wanted = null;
    for (DiscoveryProvider provider : Providers.all()) {
      known.addAll(provider.options());
      if (provider.name().equals(name)) {
        wanted = provider;
      }
    }
    if (wanted != null) {
      for (String option : options.keySet()) {
        if (!known.contains(option)) {
          throw new IllegalArgumentException(
              option + ": no strategy has this option; there are " + String.join(", ", known));
        }
      }
      return List.of(wanted.create(options));
    }
    if (Discovery.available()) {
      throw new SwarmException(
          "strategy: \""
              + name
              + "\" is not known; there are "
              + String.join(", ", Discovery.strategies()));
    }
    LOG.log(
        Level.WARNING,
        "discovery strategy {0} is ignored because there is no discovery module; add"
            + " dev.starling:starling-discovery, or use Swarm.connect",
        name);
    return List.of();
  }

  /**
   * Starts all strategies. If one fails, closes the others.
   *
   * @throws SwarmException if a strategy cannot start
   */
  void start(List<DiscoveryStrategy> strategies, LocalNode place, Reports reports) {
    Map<String, Integer> started = new HashMap<>();
    for (DiscoveryStrategy strategy : strategies) {
      int number = started.merge(strategy.name(), 1, Integer::sum);
      String label = number == 1 ? strategy.name() : strategy.name() + "#" + number;
      reports.succeeded(label);
      try {
        running.add(strategy.start(new Context(strategy, label, place, reports)));
      } catch (DiscoveryException e) {
        close();
        throw new SwarmException(strategy.name() + ": " + Causes.describe(e), e);
      }
    }
  }

  List<NetworkDiagnosis> diagnoses() {
    return running.stream()
        .filter(NetworkDiagnosis.class::isInstance)
        .map(NetworkDiagnosis.class::cast)
        .toList();
  }

  @Override
  public void close() {
    for (DiscoveryStrategy.Running strategy : running) {
      try {
        strategy.close();
      } catch (Throwable t) {
        LOG.log(Level.WARNING, "closing a discovery strategy failed", t);
      }
    }
    running.clear();
  }

  record LocalNode(ErlNode node, int epmdPort, boolean isLeaf) {}

  private record Context(DiscoveryStrategy strategy, String label, LocalNode place, Reports reports)
      implements DiscoveryContext, MemberLists, CookieSource {
    @Override
    public String localNode() {
      return place.node.name();
    }

    @Override
    public InetAddress listenAddress() {
      return place.node.listenAddress();
    }

    @Override
    public byte[] authenticate(byte[] data) {
      return place.node.authenticate(data);
    }

    @Override
    public boolean isAuthentic(byte[] data, byte[] code) {
      return place.node.isAuthentic(data, code);
    }

    @Override
    public List<byte[]> cookiesInUtf8() {
      return place.node.cookies().stream().map(Cookie::toUtf8).toList();
    }

    @Override
    public int epmdPort() {
      return place.epmdPort;
    }

    @Override
    public boolean isLeaf() {
      return place.isLeaf;
    }

    @Override
    public void found(String node, Duration holds) {
      reports.found(strategy, node, holds, null);
    }

    @Override
    public void found(String node, Duration holds, InetAddress sourceAddress) {
      reports.found(strategy, node, holds, sourceAddress);
    }

    @Override
    public void failed(String detail) {
      reports.failed(label, detail);
    }

    @Override
    public void succeeded() {
      reports.succeeded(label);
    }

    @Override
    public void searching() {
      reports.searching(label);
    }

    @Override
    public void listsMembers() {
      reports.listsMembers(strategy);
    }

    @Override
    public void answered() {
      reports.answered(label);
    }
  }
}
