package dev.starling.server.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;

/**
 * Closes a connection whose client sends too many requests without waiting for responses. One read
 * can contain thousands of requests, and each takes far more memory once it is decoded.
 */
final class PipelineLimit extends ChannelDuplexHandler {
  static final int MAX_UNANSWERED = 32;

  private int unanswered;

  /** Messages can still arrive while the connection closes. */
  private boolean exceeded;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest && ++unanswered > MAX_UNANSWERED && !exceeded) {
      exceeded = true;
      var unused = context.close();
    }
    if (exceeded) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise written) {
    if (message instanceof HttpResponse) {
      unanswered--;
    }
    var unused = context.write(message, written);
  }
}
