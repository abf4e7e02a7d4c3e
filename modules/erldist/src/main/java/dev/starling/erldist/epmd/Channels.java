package dev.starling.erldist.epmd;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundInvoker;

/**
 * Netty operations whose futures are ignored: a write or close that fails ends the channel, and the
 * channel's handler is notified of that.
 */
final class Channels {
  private Channels() {}

  static void close(ChannelOutboundInvoker channel) {
    var unused = channel.close();
  }

  static void send(ChannelHandlerContext ctx, ByteBuf out) {
    var unused = ctx.writeAndFlush(out);
  }

  static void sendAndClose(ChannelHandlerContext ctx, ByteBuf out) {
    var unused = ctx.writeAndFlush(out).addListener(ChannelFutureListener.CLOSE);
  }
}
