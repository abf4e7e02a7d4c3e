package dev.starling.erldist.epmd;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.internal.ThisHost;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the port of a node and finds other nodes, according to an {@link EpmdPolicy}.
 * Thread-safe. All work happens on the event loop, and results complete there.
 */
public final class EpmdService implements NodeResolver {
  /** The port of EPMD, unless the environment variable {@value #PORT_VARIABLE} sets another one. */
  public static final int DEFAULT_PORT = 4369;

  static final String PORT_VARIABLE = "ERL_EPMD_PORT";

  private final EventLoop loop;
  private final EpmdPolicy mode;
  private final EpmdClient client;
  private final InetSocketAddress epmd;
  private final HostResolver hosts;
  private final NodeResolver resolver;
  private final @Nullable EmbeddedEpmd local;
  private @Nullable Registrar registrar;

  /**
   * Returns the port of EPMD on this machine: {@value #PORT_VARIABLE}, or {@value #DEFAULT_PORT}.
   *
   * @throws IllegalArgumentException if the environment variable is not a valid port
   */
  public static int environmentPort() {
    return Builder.portFrom(System.getenv());
  }

  private EpmdService(Builder builder) {
    this.loop = builder.loop;
    this.mode = builder.mode;
    this.client = new EpmdClient(loop, builder.timeout);
    this.epmd = new InetSocketAddress(Addresses.LOOPBACK_IPV4, builder.port);
    this.hosts = new HostResolver(loop, builder.timeout, builder.lookup);
    this.resolver =
        mode == EpmdPolicy.NONE
            ? new FixedPortResolver(builder.fixedPorts, hosts)
            : new EpmdResolver(client, hosts, builder.port);
    this.local =
        mode == EpmdPolicy.AUTO
            ? new EmbeddedEpmd(
                loop,
                client,
                builder.port,
                builder.ownAddresses(),
                new HostLoopbacks(builder.hostName, builder.lookup),
                EpmdLimits.DEFAULT)
            : null;
  }

  public static Builder builder(EventLoop loop) {
    return new Builder(loop);
  }

  /**
   * Registers the node and keeps it registered until {@link #close}. If the EPMD goes away, the
   * node registers with the next one, which may be this process with {@link EpmdPolicy#AUTO}. Does
   * nothing with {@link EpmdPolicy#NONE}. Can be called only once.
   *
   * @param alive the part of the node name before the {@code @}
   * @param port the port on which the node accepts connections
   * @return completes exceptionally with an {@link EpmdException} if the name is taken on this
   *     host, or if there is no EPMD and this process cannot serve one
   */
  public CompletionStage<Void> register(String alive, int port, boolean hidden) {
    NodeEntry entry = NodeEntry.of(alive, port, hidden);
    CompletableFuture<Void> result = new CompletableFuture<>();
    onLoop(() -> {
      if (mode == EpmdPolicy.NONE) {
        result.complete(null);
        return;
      }
      if (registrar != null) {
        result.completeExceptionally(new IllegalStateException("already registered"));
        return;
      }
      registrar = new Registrar(loop, client, epmd, local, entry);
      registrar.start().whenComplete((first, failure) -> complete(result, null, failure));
    });
    return result;
  }

  /**
   * Finds the address of a node. If EPMD is used, the last known address of each node is kept and
   * returned while the node's EPMD cannot be reached. To keep the address of a node that has only
   * dialed us, call this method once for it.
   */
  @Override
  public CompletionStage<InetSocketAddress> resolve(String node) {
    CompletableFuture<InetSocketAddress> result = new CompletableFuture<>();
    onLoop(() ->
        resolver
            .resolve(node)
            .whenComplete((address, failure) -> complete(result, address, failure)));
    return result;
  }

  /** Must be called on the event loop. */
  @Override
  public CompletionStage<List<InetSocketAddress>> resolveAll(String node) {
    return resolver.resolveAll(node);
  }

  /** Must be called on the event loop. */
  @Override
  public CompletionStage<List<InetSocketAddress>> resolveHost(String host, int port) {
    return hosts.resolve(host, port);
  }

  /** Must be called on the event loop. */
  @Override
  public @Nullable InetSocketAddress guess(String node) {
    return resolver.guess(node);
  }

  /** Must be called on the event loop, too. */
  @Override
  public @Nullable InetSocketAddress lastKnown(String node) {
    return resolver.lastKnown(node);
  }

  @Override
  public void handleConnected(String node) {
    resolver.handleConnected(node);
  }

  /**
   * Suggests an address for the host of a node. It is tried after the addresses to which the host
   * name resolves.
   *
   * @param node the full node name
   * @param address the address from which the node was seen
   */
  public void suggestAddress(String node, InetAddress address) {
    onLoop(() -> hosts.suggest(NodeName.parse(node).host(), address));
  }

  /**
   * Ends the registration, stops the EPMD server, and closes all sockets. Does not shut down the
   * event loop.
   */
  public CompletionStage<Void> close() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    onLoop(() -> {
      hosts.close();
      if (registrar != null) {
        registrar.close();
      }
      if (local == null) {
        result.complete(null);
      } else {
        local.close().whenComplete((closed, failure) -> complete(result, null, failure));
      }
    });
    return result;
  }

  private void onLoop(Runnable action) {
    if (loop.inEventLoop()) {
      action.run();
    } else {
      loop.execute(action);
    }
  }

  private static <T> void complete(
      CompletableFuture<T> result, @Nullable T value, @Nullable Throwable failure) {
    if (failure == null) {
      result.complete(value);
    } else {
      result.completeExceptionally(failure);
    }
  }

  /** Options of an {@link EpmdService}. */
  public static final class Builder {
    private final EventLoop loop;
    private EpmdPolicy mode = EpmdPolicy.AUTO;
    private int port = portFrom(System.getenv());
    private Collection<InetAddress> addresses = List.of();
    private Duration timeout = Duration.ofSeconds(3);
    private FixedPorts fixedPorts = FixedPorts.none();
    private HostResolver.Lookup lookup = InetAddress::getAllByName;
    private HostLoopbacks.HostName hostName = ThisHost::name;

    private Builder(EventLoop loop) {
      this.loop = loop;
    }

    /** Default: {@link EpmdPolicy#AUTO}. */
    public Builder mode(EpmdPolicy mode) {
      this.mode = mode;
      return this;
    }

    /**
     * The port of the EPMDs on all hosts. Default: {@code ERL_EPMD_PORT}, otherwise {@value
     * #DEFAULT_PORT}.
     */
    public Builder port(int port) {
      this.port = checkPort("port", Integer.toString(port), port);
      return this;
    }

    /**
     * The addresses on which the node accepts connections. If this process serves an EPMD, it
     * listens on them as well as on loopback, including each loopback address of the host's name.
     * The wildcard address stands for all current and future addresses of the host.
     */
    public Builder addresses(Collection<InetAddress> addresses) {
      this.addresses = List.copyOf(addresses);
      return this;
    }

    /** Timeout for one request to an EPMD, and for resolving a host name. Default: 3 s. */
    public Builder timeout(Duration timeout) {
      if (timeout.isNegative() || timeout.isZero()) {
        throw new IllegalArgumentException("a timeout is above zero, got " + timeout);
      }
      this.timeout = timeout;
      return this;
    }

    /** The ports of the nodes for {@link EpmdPolicy#NONE}. Default: none. */
    public Builder fixedPorts(FixedPorts fixedPorts) {
      this.fixedPorts = fixedPorts;
      return this;
    }

    Builder lookup(HostResolver.Lookup lookup) {
      this.lookup = lookup;
      return this;
    }

    Builder hostName(HostLoopbacks.HostName hostName) {
      this.hostName = hostName;
      return this;
    }

    public EpmdService build() {
      return new EpmdService(this);
    }

    static int portFrom(Map<String, String> environment) {
      String value = environment.get(PORT_VARIABLE);
      if (value == null || value.isEmpty()) {
        return DEFAULT_PORT;
      }
      boolean number = value.matches("[0-9]{1,5}");
      return checkPort(PORT_VARIABLE, value, number ? Integer.parseInt(value) : 0);
    }

    private static int checkPort(String option, String value, int port) {
      if (port < 1 || port > 0xffff) {
        throw new IllegalArgumentException(
            option + " is \"" + value + "\"; a port from 1 to 65535 is accepted");
      }
      return port;
    }

    private Supplier<Collection<InetAddress>> ownAddresses() {
      return addresses.stream().noneMatch(InetAddress::isAnyLocalAddress)
          ? () -> addresses
          : Builder::addressesOfHost;
    }

    static Collection<InetAddress> addressesOfHost() {
      try {
        return NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .toList();
      } catch (SocketException e) {
        throw new IllegalStateException("cannot list the addresses of this host", e);
      }
    }
  }
}
