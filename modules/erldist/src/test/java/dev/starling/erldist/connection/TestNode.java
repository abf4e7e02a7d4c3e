package dev.starling.erldist.connection;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.endpoint.DistEndpoint;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An endpoint with its own event loop, which finds other nodes through a map of ports. */
public final class TestNode implements AutoCloseable {
  public static final Cookie COOKIE = Cookie.of("biscuit");

  public final String name;
  public final RecordingHandler handler;
  public final EventLoop eventLoop;
  public final DistEndpoint endpoint;

  /** Ports by node name, as known to this node. */
  public final Map<String, Integer> ports = new ConcurrentHashMap<>();

  private final MultiThreadIoEventLoopGroup group;

  private TestNode(
      SocketTransport transport,
      String name,
      Cookie cookie,
      @Nullable NodeResolver resolver,
      RecordingHandler handler,
      UnaryOperator<DistEndpointBuilder> options) {
    this.group = new MultiThreadIoEventLoopGroup(1, transport.handlerFactory());
    this.name = name;
    this.handler = handler;
    this.eventLoop = group.next();
    DistEndpointBuilder builder =
        DistEndpoint.builder(
            NodeName.parse(name),
            cookie,
            resolver == null ? this::resolve : resolver,
            eventLoop,
            handler);
    this.endpoint = options.apply(builder).build();
    Await.result(endpoint.start());
  }

  public static TestNode start(String name) {
    return start(name, builder -> builder);
  }

  public static TestNode start(String name, UnaryOperator<DistEndpointBuilder> options) {
    return new TestNode(
        SocketTransport.best(), name, COOKIE, null, new RecordingHandler(), options);
  }

  public static TestNode startOn(SocketTransport transport, String name) {
    return startOn(transport, name, options -> options);
  }

  public static TestNode startOn(
      SocketTransport transport, String name, UnaryOperator<DistEndpointBuilder> options) {
    return new TestNode(transport, name, COOKIE, null, new RecordingHandler(), options);
  }

  static TestNode startWithCookie(String name, String cookie) {
    return new TestNode(
        SocketTransport.best(), name, Cookie.of(cookie), null, new RecordingHandler(), o -> o);
  }

  public static TestNode startWithHandler(
      String name, RecordingHandler handler, UnaryOperator<DistEndpointBuilder> options) {
    return new TestNode(SocketTransport.best(), name, COOKIE, null, handler, options);
  }

  public static TestNode startWithResolver(
      String name, NodeResolver resolver, UnaryOperator<DistEndpointBuilder> options) {
    return new TestNode(
        SocketTransport.best(), name, COOKIE, resolver, new RecordingHandler(), options);
  }

  public static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Tells this node the port of another one. */
  public TestNode knows(TestNode other) {
    ports.put(other.name, other.endpoint.port());
    return this;
  }

  public Connection connect(TestNode other) {
    return Await.result(knows(other).endpoint.connect(other.name));
  }

  /** Runs {@code work} on the event loop and waits for its end. */
  public void onLoop(Runnable work) {
    Await.result(CompletableFuture.runAsync(work, eventLoop));
  }

  private CompletionStage<InetSocketAddress> resolve(String node) {
    Integer port = ports.get(node);
    return port == null
        ? CompletableFuture.failedFuture(
            new ConnectException(node, ConnectFailure.NOT_IN_EPMD, "unknown: " + node))
        : CompletableFuture.completedFuture(loopback(port));
  }

  @Override
  public void close() {
    endpoint.close();
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
