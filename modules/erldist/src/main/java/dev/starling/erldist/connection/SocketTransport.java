package dev.starling.erldist.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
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
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The socket implementation of Netty to use. An event loop supports only one of them. */
public enum SocketTransport {
  /** The JDK's sockets, available on every platform. */
  NIO(NioSocketChannel.class, NioServerSocketChannel.class) {
    @Override
    IoHandlerFactory handlerFactory(SelectStrategyFactory strategy) {
      return NioIoHandler.newFactory(SelectorProvider.provider(), strategy);
    }

    @Override
    void keepKernelQueueShort(Channel channel) {
      channel.config().setOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES);
    }

    @Override
    void limitUnsent(Channel channel, long bytes) {
      // The send buffer also holds bytes that are sent but not acknowledged, so its size stays
      // fixed.
    }

    @Override
    void limitSegments(Bootstrap client, int bytes) {
      // The JDK has no such option.
    }

    @Override
    Delivery delivery(Channel channel, long withinNanos) {
      return Delivery.UNKNOWN;
    }
  },

  /** Linux epoll, available if Netty's native library supports the processor. */
  EPOLL(EpollSocketChannel.class, EpollServerSocketChannel.class) {
    @Override
    IoHandlerFactory handlerFactory(SelectStrategyFactory strategy) {
      return EpollIoHandler.newFactory(UNLIMITED_EVENTS, strategy);
    }

    @Override
    void keepKernelQueueShort(Channel channel) {
      limitUnsent(channel, UnsentLimit.INITIAL_BYTES);
    }

    /**
     * Limits only unsent bytes, unlike the size of the send buffer, which includes unacknowledged
     * ones.
     */
    @Override
    void limitUnsent(Channel channel, long bytes) {
      channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
    }

    @Override
    void limitSegments(Bootstrap client, int bytes) {
      client.option(TCP_MAXSEG, bytes);
    }

    @Override
    Delivery delivery(Channel channel, long withinNanos) {
      EpollTcpInfo info = tcpInfo(channel);
      if (info == null) {
        return Delivery.STUCK;
      }
      boolean isAcknowledged = TimeUnit.MILLISECONDS.toNanos(info.lastAckRecv()) < withinNanos;
      if (info.retransmits() >= (isAcknowledged ? TIMEOUTS_OF_STUCK_IF_HEARD : TIMEOUTS_OF_STUCK)) {
        return Delivery.STUCK;
      }
      return info.unacked() > 1 && isAcknowledged ? Delivery.DRAINING : Delivery.UNKNOWN;
    }
  };

  /** What the kernel knows about the bytes that a socket has sent. */
  enum Delivery {
    /** Several packets are under way, and the other host keeps acknowledging them. */
    DRAINING,
    /** The oldest packet was sent several times without an acknowledgement. */
    STUCK,
    UNKNOWN
  }

  private static final int TIMEOUTS_OF_STUCK = 2;

  /** While the other host is heard, the first timeouts usually mean that a queue has grown. */
  private static final int TIMEOUTS_OF_STUCK_IF_HEARD = 4;

  /** The level and the number of the option are the same on all processors that run Linux. */
  private static final ChannelOption<Integer> TCP_MAXSEG =
      new IntegerUnixChannelOption("dev.starling.TCP_MAXSEG", 6, 2);

  /** The longest pause between repetitions of a packet. Linux has the option since 6.15. */
  private static final ChannelOption<Integer> TCP_RTO_MAX_MS =
      new IntegerUnixChannelOption("dev.starling.TCP_RTO_MAX_MS", 6, 44);

  /** With less, the kernel's 15 repetitions would end before Erlang's tick time. */
  private static final int SHORT_RTO_MILLIS = 5_000;

  private static final int USUAL_RTO_MILLIS = 120_000;

  private static final int UNLIMITED_EVENTS = 0;
  static final int ACCEPTS_PER_TURN = 128;

  private static final int SEND_BUFFER_BYTES = 128 * 1024;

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
    return loop instanceof IoEventLoop io && io.isIoType(EpollIoHandler.class) ? EPOLL : NIO;
  }

  /** Returns the factory for event loops of this transport. */
  public IoHandlerFactory handlerFactory() {
    return handlerFactory(DefaultSelectStrategyFactory.INSTANCE);
  }

  abstract IoHandlerFactory handlerFactory(SelectStrategyFactory strategy);

  /** Returns a group with the one event loop of a node. The caller has to shut it down. */
  public MultiThreadIoEventLoopGroup newNodeLoop() {
    return newNodeLoop(false);
  }

  /**
   * Same as {@link #newNodeLoop()}, with a loop that may poll before it sleeps.
   *
   * @param busyPolling ignored on a single processor, where the polling thread would keep other
   *     threads from producing the events it waits for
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

  public Class<? extends Channel> socket() {
    return socket;
  }

  /**
   * Prepares a server that runs on one event loop, and accepts many waiting connections in each
   * turn.
   */
  public static ServerBootstrap server(EventLoop loop) {
    ServerChannelRecvByteBufAllocator accepts = new ServerChannelRecvByteBufAllocator();
    accepts.maxMessagesPerRead(ACCEPTS_PER_TURN);
    // Otherwise Netty's epoll transport stops after the first connection, whatever the limit is.
    accepts.respectMaybeMoreData(false);
    return new ServerBootstrap()
        .group(loop)
        .channel(of(loop).serverSocket)
        .option(ChannelOption.RECVBUF_ALLOCATOR, accepts);
  }

  /** Sets how many connections a {@link #server} accepts in each turn. */
  static void limitAccepts(Channel server, int most) {
    server
        .config()
        .<ServerChannelRecvByteBufAllocator>getRecvByteBufAllocator()
        .maxMessagesPerRead(most);
  }

  /** Returns a bootstrap for an outbound connection on {@code loop}. */
  public static Bootstrap client(EventLoop loop) {
    return new Bootstrap().group(loop).channel(of(loop).socket);
  }

  public Class<? extends ServerChannel> serverSocket() {
    return serverSocket;
  }

  /** Keeps the kernel's send queue short, because no message can overtake the bytes in it. */
  abstract void keepKernelQueueShort(Channel channel);

  /** Announces a small segment size, which holds for both directions of a connection. */
  abstract void limitSegments(Bootstrap client, int bytes);

  abstract Delivery delivery(Channel channel, long withinNanos);

  /** Returns the size of the segments that a socket sends; the largest int if it is not known. */
  int segmentBytes(Channel channel) {
    EpollTcpInfo info = tcpInfo(channel);
    return info == null ? Integer.MAX_VALUE : (int) info.sndMss();
  }

  /** Returns the round-trip time that the kernel has measured; 0 if it is not known. */
  long roundTripNanos(Channel channel) {
    EpollTcpInfo info = tcpInfo(channel);
    return info == null ? 0 : TimeUnit.MICROSECONDS.toNanos(info.rtt());
  }

  /** Returns the time since the last acknowledgement; the largest long if it is not known. */
  long sinceAckNanos(Channel channel) {
    EpollTcpInfo info = tcpInfo(channel);
    return info == null ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(info.lastAckRecv());
  }

  /** Sets whether the kernel stops doubling its pauses between repetitions early, if it can. */
  void retryOften(Channel channel, boolean often) {
    try {
      if (channel instanceof EpollSocketChannel) {
        channel.config().setOption(TCP_RTO_MAX_MS, often ? SHORT_RTO_MILLIS : USUAL_RTO_MILLIS);
      }
    } catch (ChannelException unknownOption) {
      // The socket recovers at the kernel's own pace.
    }
  }

  private static @Nullable EpollTcpInfo tcpInfo(Channel channel) {
    try {
      return channel instanceof EpollSocketChannel socket ? socket.tcpInfo() : null;
    } catch (ChannelException closed) {
      return null;
    }
  }

  /** Applies the limit that {@link UnsentLimit} computed. */
  abstract void limitUnsent(Channel channel, long bytes);
}
