package dev.starling.erldist.endpoint;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.DistHandler;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.connection.frame.TickCounter;
import dev.starling.erldist.connection.peer.DistSettings;
import dev.starling.erldist.connection.peer.PeerTable;
import dev.starling.erldist.connection.socket.Sockets;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.internal.Listening;
import dev.starling.erldist.internal.LogLimiter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The distribution port of a node and all its connections. Listens, dials, performs handshakes, and
 * keeps at most one connection to each other node. All work and all calls of the {@link
 * DistHandler} happen on one event loop. The methods of this class are thread-safe.
 */
public final class DistEndpoint implements AutoCloseable {
  /** The name under which operators know and configure these lines. */
  public static final String LOGGER_NAME = "dev.starling.erldist.connection.DistEndpoint";

  private final DistSettings settings;
  private final PeerTable table;

  private volatile @Nullable Channel listener;
  private final AtomicBoolean startCalled = new AtomicBoolean();
  private @Nullable Future<?> ticker;
  private boolean closed;

  DistEndpoint(DistSettings settings) {
    this.settings = settings;
    LogLimiter log = new LogLimiter(BackgroundLogger.of(LOGGER_NAME), System::nanoTime);
    this.table = new PeerTable(settings, log);
  }

  /** Returns a builder with the required settings; all others have defaults. */
  public static DistEndpointBuilder builder(
      NodeName name,
      Cookie cookie,
      NodeResolver resolver,
      EventLoop eventLoop,
      DistHandler handler) {
    return new DistEndpointBuilder(name, cookie, resolver, eventLoop, handler);
  }

  /**
   * Starts to listen. The result completes when peers can connect, or exceptionally with an {@link
   * IOException} if the address cannot be bound.
   *
   * @throws IllegalStateException if called a second time
   */
  public CompletionStage<DistEndpoint> start() {
    if (!startCalled.compareAndSet(false, true)) {
      throw new IllegalStateException("the endpoint was already started");
    }
    if (!listens()) {
      return onLoop(() -> {
        table.setListenAddress(settings.listenAddress());
        startTicker();
        return CompletableFuture.completedStage(this);
      });
    }
    CompletableFuture<DistEndpoint> started = new CompletableFuture<>();
    SocketTransport.server(settings.eventLoop())
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                table.accept(channel);
              }
            })
        .bind(settings.listenAddress())
        .addListener((ChannelFuture bound) -> {
          if (!bound.isSuccess()) {
            started.completeExceptionally(cannotListen(bound.cause()));
          } else if (closed) {
            Sockets.close(bound.channel());
            started.completeExceptionally(new IOException("the endpoint was closed"));
          } else {
            listener = bound.channel();
            table.setListenAddress((InetSocketAddress) bound.channel().localAddress());
            startTicker();
            started.complete(this);
          }
        });
    return started;
  }

  /**
   * Returns the port that peers connect to.
   *
   * @throws IllegalStateException if the endpoint does not listen yet
   */
  public int port() {
    if (!listens()) {
      return 0;
    }
    Channel bound = listener;
    if (bound == null) {
      throw new IllegalStateException("the endpoint does not listen yet");
    }
    return ((InetSocketAddress) bound.localAddress()).getPort();
  }

  /**
   * Returns the connection to {@code node}. Uses the existing connection or a dial in progress, and
   * dials otherwise. The result completes on the event loop, exceptionally with a {@link
   * ConnectException}.
   */
  public CompletionStage<Connection> connect(String node) {
    return onLoop(() -> table.connect(node));
  }

  /**
   * Like {@link #connect}, but takes whichever node answers at {@code host:port}, as behind a load
   * balancer. If that node is connected already, its connection stays. The connection resumes
   * through this address. With TLS, the peer's certificate must cover both its name and this host.
   *
   * @throws IllegalArgumentException if the address is malformed
   */
  public CompletionStage<Connection> connectAt(String address) {
    HostPort parsed = HostPort.parse(address);
    return onLoop(() -> table.connectAt(parsed));
  }

  /**
   * Dials {@code node} beside its connection if that has stalled, and replaces it once the new one
   * works. The old one stays if it recovers before the peer is asked to give it up. See also {@link
   * DistEndpointBuilder#resumeWithin}.
   *
   * @param quiet a connection has stalled if it has received nothing for so long. On Linux, it also
   *     has if its own packets are lost again and again, and has not while a backlog is delivered
   * @return the new connection; completes exceptionally with a {@link ConnectException}, whose
   *     failure is {@link ConnectFailure#LOCAL} if there is no stalled connection
   */
  public CompletionStage<Connection> reconnect(String node, Duration quiet) {
    return onLoop(() -> table.reconnect(node, quiet));
  }

  /**
   * Finds out whether {@code node} accepts connections, without making one. Always completes
   * exceptionally: with {@link ConnectFailure#LISTENING} if it does, otherwise like {@link
   * #connect}.
   */
  public CompletionStage<Connection> probe(String node) {
    return onLoop(() -> table.probe(node));
  }

  /**
   * Closes the connection to {@code node}, or cancels the dial. The result is false if there was
   * neither.
   */
  public CompletionStage<Boolean> disconnect(String node) {
    return onLoop(() -> CompletableFuture.completedStage(table.disconnect(node)));
  }

  /** Returns the established connection to {@code node}, or null. */
  public @Nullable Connection connection(String node) {
    return table.connection(node);
  }

  /**
   * Closes the port, all connections and all dials. By the time this method returns, the handler
   * has been notified of each closed connection.
   */
  @Override
  public void close() {
    if (settings.eventLoop().inEventLoop()) {
      closeOnLoop();
    } else {
      CompletableFuture.runAsync(this::closeOnLoop, settings.eventLoop()).join();
    }
  }

  private boolean listens() {
    return !(settings.handler() instanceof Listening owner) || owner.listens();
  }

  private void closeOnLoop() {
    closed = true;
    if (ticker != null) {
      ticker.cancel(false);
    }
    Channel bound = listener;
    if (bound != null) {
      Sockets.close(bound);
    }
    table.close();
  }

  private IOException cannotListen(Throwable cause) {
    return new IOException(
        "cannot listen for other nodes at "
            + Addresses.text(settings.listenAddress())
            + ": "
            + Causes.describe(cause),
        cause);
  }

  /**
   * Uses a fixed delay, so that a process that was suspended does not run all missed ticks at once.
   */
  private void startTicker() {
    long interval = settings.tickTime().toNanos() / TickCounter.INTENSITY;
    ticker =
        settings
            .eventLoop()
            .scheduleWithFixedDelay(table::tick, interval, interval, TimeUnit.NANOSECONDS);
  }

  private <T> CompletionStage<T> onLoop(Supplier<CompletionStage<T>> work) {
    if (settings.eventLoop().inEventLoop()) {
      return work.get();
    }
    return CompletableFuture.supplyAsync(work, settings.eventLoop()).thenCompose(stage -> stage);
  }
}
