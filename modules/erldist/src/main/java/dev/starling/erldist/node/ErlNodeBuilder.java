package dev.starling.erldist.node;

import dev.starling.erldist.callback.Advice;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import dev.starling.erldist.epmd.EpmdPolicy;
import dev.starling.erldist.epmd.EpmdService;
import dev.starling.erldist.epmd.FixedPorts;
import dev.starling.erldist.internal.ThisHost;
import dev.starling.erldist.support.Daemons;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Options of an {@link ErlNode}. Each method throws an {@link IllegalArgumentException} that names
 * the accepted range if its value is invalid.
 */
public final class ErlNodeBuilder {
  private static final System.Logger LOGGER = System.getLogger(ErlNode.class.getName());
  private static final long MAX_CREATION = 0xffff_ffffL;
  private static final int MAX_PORT = 0xffff;

  /** Smaller creations were used by old nodes, whose creations had two bits. */
  private static final long MIN_DEFAULT_CREATION = 4;

  final NodeName name;
  Supplier<List<Cookie>> cookies;
  boolean hidden;
  long creation = defaultCreation(Instant.now());
  @Nullable InetAddress listenAddress;
  int distPort;
  EpmdPolicy epmdMode = EpmdPolicy.AUTO;
  @Nullable Integer epmdPort;
  @Nullable FixedPorts fixedPorts;
  NodeLimits limits = NodeLimits.DEFAULTS;
  boolean busyPolling;

  /** Uses as many threads as there are running callbacks, so that a slow one delays no other. */
  Executor callbackExecutor = Executors.newCachedThreadPool(Daemons.named("erl-callback"));

  Consumer<DistEndpointBuilder> connections = endpoint -> {};

  ErlNodeBuilder(String name, Cookie cookie) {
    this.name = name.indexOf('@') < 0 ? onThisHost(name) : NodeName.parse(name);
    this.cookies = () -> List.of(cookie);
  }

  /** The full name of the node. */
  public NodeName name() {
    return name;
  }

  /**
   * The cookies that are valid at the moment, at least one, instead of the one that never changes.
   * This node proves the first one to peers that it dials, and the others to those that refuse it.
   * Called for each handshake; must not block.
   */
  public ErlNodeBuilder cookies(Supplier<List<Cookie>> value) {
    cookies = value;
    return this;
  }

  /**
   * Whether the node is hidden, that is, absent from {@code nodes()} of its peers. Default: false.
   */
  public ErlNodeBuilder hidden(boolean value) {
    hidden = value;
    return this;
  }

  /**
   * Distinguishes this incarnation of the node from others with the same name: 1 to 2^32-1, and
   * different at each start. Default: derived from the wall clock, in microseconds.
   */
  public ErlNodeBuilder creation(long value) {
    creation = check("creation", value, 1, MAX_CREATION);
    return this;
  }

  /**
   * The address to listen on. Default: the address in the node name. If the name contains a host
   * name, or an address that this host does not have, the default is all addresses.
   */
  public ErlNodeBuilder listenAddress(InetAddress value) {
    listenAddress = value;
    return this;
  }

  /** The port to listen on. Default: 0, which selects a free port. */
  public ErlNodeBuilder distPort(int value) {
    distPort = (int) check("distPort", value, 0, MAX_PORT);
    return this;
  }

  /** How the node publishes its port and finds other nodes. Default: {@link EpmdPolicy#AUTO}. */
  public ErlNodeBuilder epmd(EpmdPolicy value) {
    epmdMode = value;
    return this;
  }

  /** The port of the EPMDs on all hosts. Default: {@code ERL_EPMD_PORT}, otherwise 4369. */
  public ErlNodeBuilder epmdPort(int value) {
    epmdPort = (int) check("epmdPort", value, 1, MAX_PORT);
    return this;
  }

  /**
   * The ports of the nodes for {@link EpmdPolicy#NONE}. Default: the same as this node's {@link
   * #distPort(int)} for all nodes, or none if that is 0.
   */
  public ErlNodeBuilder fixedPorts(FixedPorts value) {
    fixedPorts = value;
    return this;
  }

  /** Limits of the node's tables and queues. Default: {@link NodeLimits#DEFAULTS}. */
  public ErlNodeBuilder limits(NodeLimits value) {
    limits = value;
    return this;
  }

  /**
   * Whether the event loop polls its sockets for up to 200 µs before it sleeps. This shortens round
   * trips on one host or a fast network, and keeps a core busy while messages follow each other
   * closely. Has no effect on one processor. Default: false.
   */
  public ErlNodeBuilder busyPolling(boolean value) {
    busyPolling = value;
    return this;
  }

  /**
   * Runs the functions that are attached to the stages returned by {@link ErlNode}. Default: a pool
   * of daemon threads that grows as needed. With {@code Runnable::run}, the functions run on the
   * event loop and must not block.
   */
  public ErlNodeBuilder callbackExecutor(Executor value) {
    callbackExecutor = value;
    return this;
  }

  /**
   * Settings of the connections, such as the tick time and the limits for frames, buffers and the
   * number of connections. Settings that this builder has, too, are overwritten by it. Can be
   * called several times.
   */
  public ErlNodeBuilder connections(Consumer<DistEndpointBuilder> value) {
    connections = connections.andThen(value);
    return this;
  }

  /**
   * Returns a node that is not started yet, so that processes and functions can be registered
   * first.
   */
  public ErlNode build() {
    return new ErlNode(this);
  }

  EpmdService epmdService(EventLoop loop, InetAddress address) {
    EpmdService.Builder builder =
        EpmdService.builder(loop)
            .mode(epmdMode)
            .addresses(List.of(address))
            .fixedPorts(fixedPorts != null ? fixedPorts : sameDistPort());
    if (epmdPort != null) {
      builder.port(epmdPort);
    }
    return builder.build();
  }

  private FixedPorts sameDistPort() {
    return distPort == 0 ? FixedPorts.none() : FixedPorts.common(distPort);
  }

  static long defaultCreation(Instant now) {
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, now) & MAX_CREATION;
    return Math.max(micros, MIN_DEFAULT_CREATION);
  }

  /** Adds the host name of this machine, like {@code erl -sname}. */
  private static NodeName onThisHost(String alive) {
    String host = hostName();
    NodeName name = new NodeName(alive, ThisHost.shorten(host));
    if (name.isLoopback()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          Advice.of(
              "this host is called {0}, so nodes on other hosts cannot reach {1}; start it with"
                  + " --name {2}@ADDRESS"),
          host,
          name,
          alive);
    }
    return name;
  }

  /** Returns the name of this host, which may not be resolvable. */
  private static String hostName() {
    try {
      return ThisHost.name();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the name of this host cannot be found; give the node name as name@host", e);
    }
  }

  private static long check(String what, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(what + " is " + least + " to " + most + ", got " + value);
    }
    return value;
  }
}
