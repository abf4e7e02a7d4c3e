package dev.starling.erldist.epmd;

import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.internal.Eviction;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Serves the EPMD protocol on any number of addresses, backed by one {@link EpmdDirectory}. Must be
 * used on the event loop.
 */
final class EpmdServer {

  private final EventLoop loop;
  private final EpmdDirectory directory;
  private final EpmdLimits limits;
  private final Predicate<SocketChannel> locality;
  private final ChannelGroup listeners;
  private final ChannelGroup connections;

  /** Connections without a registration, oldest first, from this host and from others. */
  private final Set<SocketChannel> localAsking = new LinkedHashSet<>();

  private final Set<SocketChannel> remoteAsking = new LinkedHashSet<>();

  EpmdServer(EventLoop loop, EpmdDirectory directory, EpmdLimits limits) {
    this(loop, directory, limits, EpmdServer::isLocal);
  }

  EpmdServer(
      EventLoop loop,
      EpmdDirectory directory,
      EpmdLimits limits,
      Predicate<SocketChannel> locality) {
    this.loop = loop;
    this.locality = locality;
    this.directory = directory;
    this.limits = limits;
    // Channels that are still being opened when the server closes are closed as well.
    boolean stayClosed = true;
    this.listeners = new DefaultChannelGroup(loop, stayClosed);
    this.connections = new DefaultChannelGroup(loop, stayClosed);
  }

  /** Listens on an additional address. Completes exceptionally if it cannot be bound. */
  CompletionStage<Void> listen(InetSocketAddress address) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    SocketTransport.server(loop)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                accept(channel);
              }
            })
        .bind(address)
        .addListener((ChannelFuture bound) -> {
          if (bound.isSuccess()) {
            if (directory instanceof EpmdRegistry table) {
              OwnTables.add(bound.channel(), table);
            }
            listeners.add(bound.channel());
            result.complete(null);
          } else {
            result.completeExceptionally(bound.cause());
          }
        });
    return result;
  }

  private void accept(SocketChannel channel) {
    boolean local = locality.test(channel);
    Set<SocketChannel> asking = local ? localAsking : remoteAsking;
    if (isFull(local) && !makeRoom(asking)) {
      Channels.close(channel);
      return;
    }
    connections.add(channel);
    asking.add(channel);
    channel.closeFuture().addListener(closed -> asking.remove(channel));
    channel
        .pipeline()
        .addLast(
            new EpmdServerHandler(
                directory, local, limits.requestTime(), () -> asking.remove(channel)));
  }

  private boolean isFull(boolean local) {
    return connections.size() >= limits.connections()
        || (!local && remoteAsking.size() >= limits.remoteConnections());
  }

  private static boolean makeRoom(Set<SocketChannel> asking) {
    SocketChannel oldest =
        Eviction.oldestFromBusiestHost(asking, channel -> channel.remoteAddress().getAddress());
    if (oldest == null) {
      return false;
    }
    asking.remove(oldest);
    Channels.close(oldest);
    return true;
  }

  /**
   * Applies the rule of Erlang's epmd: the client uses a loopback address, or the same address as
   * the server.
   */
  private static boolean isLocal(SocketChannel channel) {
    InetSocketAddress from = channel.remoteAddress();
    return from.getAddress().isLoopbackAddress()
        || from.getAddress().equals(channel.localAddress().getAddress());
  }

  /**
   * Stops listening and closes all connections, so that the nodes register elsewhere.
   *
   * @return completes when the ports are free
   */
  CompletionStage<Void> close() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    listeners
        .close()
        .addListener(closed -> connections.close().addListener(dropped -> afterSelect(result)));
    return result;
  }

  /**
   * Completes {@code result} after the next select, when the JDK has released the closed sockets to
   * the operating system.
   */
  private void afterSelect(CompletableFuture<Void> result) {
    var unused = loop.schedule(() -> result.complete(null), 0, TimeUnit.MILLISECONDS);
  }
}
