package dev.starling.erldist.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;

/** Operations for inbound and outbound sockets. */
final class Sockets {
  private Sockets() {}

  static void configure(Channel channel, DistSettings settings) {
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    channel
        .config()
        .setWriteBufferWaterMark(
            new WriteBufferWaterMark(settings.lowWaterBytes(), settings.highWaterBytes()));
    SocketTransport.of(settings.eventLoop()).keepKernelQueueShort(channel);
  }

  /** Keeps the kernel from sending after the close what nobody will read. */
  static void discardUnsent(Channel channel) {
    if (channel.isOpen()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
    }
  }

  /** Closes a channel without waiting. The pipeline is notified when it is closed. */
  static void close(Channel channel) {
    var unused = channel.close();
  }
}
