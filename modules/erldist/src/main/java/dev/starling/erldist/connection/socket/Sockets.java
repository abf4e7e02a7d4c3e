package dev.starling.erldist.connection.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;

/** Operations for inbound and outbound sockets. */
public final class Sockets {
  private Sockets() {}

  public static void configure(Channel channel, int lowWaterBytes, int highWaterBytes) {
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    channel
        .config()
        .setWriteBufferWaterMark(new WriteBufferWaterMark(lowWaterBytes, highWaterBytes));
    TcpControl.of(channel.eventLoop()).keepKernelQueueShort(channel);
  }

  /** Keeps the kernel from sending after the close what nobody will read. */
  public static void discardUnsent(Channel channel) {
    if (channel.isOpen()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
    }
  }

  /** Closes a socket so that the peer sees a failure, and not the end of the stream or of TLS. */
  public static void reset(Channel channel) {
    discardUnsent(channel);
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var unused = first == null ? channel.close() : first.close();
  }

  /** Returns false if this host no longer has the address from which a socket sends. */
  public static boolean hasLocalAddress(Channel channel) {
    try (DatagramChannel trial = DatagramChannel.open()) {
      trial.bind(
          new InetSocketAddress(((InetSocketAddress) channel.localAddress()).getAddress(), 0));
      return true;
    } catch (IOException e) {
      return !(e instanceof BindException);
    }
  }

  /** Closes a channel without waiting. The pipeline is notified when it is closed. */
  public static void close(Channel channel) {
    var unused = channel.close();
  }
}
