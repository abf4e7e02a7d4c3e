package dev.starling.erldist.connection.socket;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What each transport can ask of the kernel about a socket, and which options it can set. */
public enum TcpControl {
  NIO {
    @Override
    void keepKernelQueueShort(Channel channel) {
      channel.config().setOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES);
    }

    @Override
    public void limitUnsent(Channel channel, long bytes) {
      // The send buffer also holds bytes that are sent but not acknowledged, so its size stays
      // fixed.
    }

    @Override
    public void limitSegments(Bootstrap client, int bytes) {
      // The JDK has no such option.
    }

    @Override
    public Delivery delivery(Channel channel, long withinNanos) {
      return Delivery.UNKNOWN;
    }
  },

  EPOLL {
    @Override
    void keepKernelQueueShort(Channel channel) {
      limitUnsent(channel, UnsentLimit.INITIAL_BYTES);
    }

    /**
     * Limits only unsent bytes, unlike the size of the send buffer, which includes unacknowledged
     * ones.
     */
    @Override
    public void limitUnsent(Channel channel, long bytes) {
      channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
    }

    @Override
    public void limitSegments(Bootstrap client, int bytes) {
      client.option(TCP_MAXSEG, bytes);
    }

    @Override
    public Delivery delivery(Channel channel, long withinNanos) {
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
  public enum Delivery {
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

  public static final int ACCEPTS_PER_TURN = 128;

  private static final int SEND_BUFFER_BYTES = 128 * 1024;

  public static TcpControl of(EventLoop loop) {
    return loop instanceof IoEventLoop io && io.isIoType(EpollIoHandler.class) ? EPOLL : NIO;
  }

  /** Sets how many connections a server accepts in each turn. */
  public static void limitAccepts(Channel server, int most) {
    server
        .config()
        .<ServerChannelRecvByteBufAllocator>getRecvByteBufAllocator()
        .maxMessagesPerRead(most);
  }

  /** Keeps the kernel's send queue short, because no message can overtake the bytes in it. */
  abstract void keepKernelQueueShort(Channel channel);

  /** Announces a small segment size, which holds for both directions of a connection. */
  public abstract void limitSegments(Bootstrap client, int bytes);

  public abstract Delivery delivery(Channel channel, long withinNanos);

  /** Returns the size of the segments that a socket sends; the largest int if it is not known. */
  public int segmentBytes(Channel channel) {
    EpollTcpInfo info = tcpInfo(channel);
    return info == null ? Integer.MAX_VALUE : (int) info.sndMss();
  }

  /** Returns the round-trip time that the kernel has measured; 0 if it is not known. */
  public long roundTripNanos(Channel channel) {
    EpollTcpInfo info = tcpInfo(channel);
    return info == null ? 0 : TimeUnit.MICROSECONDS.toNanos(info.rtt());
  }

  /** Returns the time since the last acknowledgement; the largest long if it is not known. */
  public long sinceAckNanos(Channel channel) {
    EpollTcpInfo info = tcpInfo(channel);
    return info == null ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(info.lastAckRecv());
  }

  /** Sets whether the kernel stops doubling its pauses between repetitions early, if it can. */
  public void retryOften(Channel channel, boolean often) {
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
  public abstract void limitUnsent(Channel channel, long bytes);
}
