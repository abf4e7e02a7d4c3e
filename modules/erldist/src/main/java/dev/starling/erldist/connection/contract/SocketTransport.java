package dev.starling.erldist.connection.contract;

import dev.starling.erldist.connection.loop.BusyPoll;
import dev.starling.erldist.connection.loop.NodeEventLoop;
import dev.starling.erldist.connection.socket.TcpControl;
import dev.starling.erldist.internal.SocketBuffers;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.Executor;

/** The socket implementation of Netty to use. An event loop supports only one of them. */
public enum SocketTransport {
  /** The JDK's sockets, available on every platform. */
  NIO(NioSocketChannel.class, NioServerSocketChannel.class) {
    @Override
    IoHandlerFactory handlerFactory(SelectStrategyFactory strategy) {
      return NioIoHandler.newFactory(SelectorProvider.provider(), strategy);
    }
  },

  /** Linux epoll, available if Netty's native library supports the processor. */
  EPOLL(EpollSocketChannel.class, EpollServerSocketChannel.class) {
    @Override
    IoHandlerFactory handlerFactory(SelectStrategyFactory strategy) {
      return EpollIoHandler.newFactory(UNLIMITED_EVENTS, strategy);
    }
  };

  private static final int UNLIMITED_EVENTS = 0;

  private final Class<? extends Channel> socket;
  private final Class<? extends ServerChannel> serverSocket;

  SocketTransport(Class<? extends Channel> socket, Class<? extends ServerChannel> serverSocket) {
    this.socket = socket;
    this.serverSocket = serverSocket;
  }

  /** Returns {@link #EPOLL} if it is available on this machine, otherwise {@link #NIO}. */
  public static SocketTransport best() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  /** Returns the transport that {@code loop} supports. */
  public static SocketTransport of(EventLoop loop) {
    return TcpControl.of(loop) == TcpControl.EPOLL ? EPOLL : NIO;
  }

  /** Returns the factory for event loops of this transport. */
  public IoHandlerFactory handlerFactory() {
    return handlerFactory(DefaultSelectStrategyFactory.INSTANCE);
  }

  abstract IoHandlerFactory handlerFactory(SelectStrategyFactory strategy);

  /**
   * Returns a group with the one event loop of a node. The caller has to shut it down.
   *
   * @param busyPolling whether it polls before it sleeps; ignored on a single processor, where the
   *     polling thread would keep other threads from producing the events it waits for
   */
  public MultiThreadIoEventLoopGroup newNodeLoop(boolean busyPolling) {
    BusyPoll polling =
        busyPolling && Runtime.getRuntime().availableProcessors() > 1 ? new BusyPoll() : null;
    IoHandlerFactory factory = polling == null ? handlerFactory() : handlerFactory(() -> polling);
    return new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("erl-node"), factory) {
      @Override
      protected IoEventLoop newChild(
          Executor executor, IoHandlerFactory handlers, Object... arguments) {
        return new NodeEventLoop(this, executor, handlers, polling);
      }
    };
  }

  /**
   * Prepares a server that runs on one event loop, and accepts many waiting connections in each
   * turn.
   */
  public static ServerBootstrap server(EventLoop loop) {
    ServerChannelRecvByteBufAllocator accepts = new ServerChannelRecvByteBufAllocator();
    accepts.maxMessagesPerRead(TcpControl.ACCEPTS_PER_TURN);
    // Otherwise Netty's epoll transport stops after the first connection, whatever the limit is.
    accepts.respectMaybeMoreData(false);
    return new ServerBootstrap()
        .group(loop)
        .channel(of(loop).serverSocket)
        .option(ChannelOption.RECVBUF_ALLOCATOR, accepts)
        .childOption(ChannelOption.ALLOCATOR, SocketBuffers.POOL);
  }

  /** Returns a bootstrap for an outbound connection on {@code loop}. */
  public static Bootstrap client(EventLoop loop) {
    return new Bootstrap()
        .group(loop)
        .channel(of(loop).socket)
        .option(ChannelOption.ALLOCATOR, SocketBuffers.POOL);
  }
}
