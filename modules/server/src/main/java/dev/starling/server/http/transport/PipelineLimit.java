package dev.starling.server.http.transport;

import dev.starling.erldist.internal.LogLimiter;
import dev.starling.server.http.transport.LimitCounters.Limit;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;
import java.lang.System.Logger.Level;

/**
 * Closes a connection whose client sends too many requests without waiting for responses. One read
 * can contain thousands of requests, and each takes far more memory once it is decoded.
 */
final class PipelineLimit extends ChannelDuplexHandler {
  static final int MAX_UNANSWERED = 32;

  private final HttpConnection connection;
  private final LogLimiter log;
  private final LimitCounters limits;
  private int unanswered;

  /** Messages can still arrive while the connection closes. */
  private boolean exceeded;

  PipelineLimit(HttpConnection connection, LogLimiter log, LimitCounters limits) {
    this.connection = connection;
    this.log = log;
    this.limits = limits;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest && ++unanswered > MAX_UNANSWERED && !exceeded) {
      exceeded = true;
      limits.increment(Limit.PIPELINING);
      log.log(
          Limit.PIPELINING,
          Level.WARNING,
          "closed an HTTP connection from "
              + connection.host().getHostAddress()
              + ": at most "
              + MAX_UNANSWERED
              + " requests can wait for a response");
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
