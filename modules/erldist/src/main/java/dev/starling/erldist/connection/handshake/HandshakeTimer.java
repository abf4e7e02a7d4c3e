package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.socket.TcpControl;
import dev.starling.erldist.internal.PatientTimeout;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Ends a handshake that makes no progress. Certificates take many seconds on a slow link, so the
 * timeout starts again with each message and each larger part of one. As the first handler of the
 * pipeline, it also sees the bytes of TLS.
 */
final class HandshakeTimer extends ChannelInboundHandlerAdapter {
  /** No handshake takes longer than so many timeouts. */
  static final int MAX_TIMEOUTS = 8;

  /** A peer cannot hold its place with single bytes. */
  private static final int PROGRESS_BYTES = 256;

  private final Channel channel;
  private final Duration timeout;
  private final Runnable timedOut;
  private final Future<?> bound;

  private @Nullable Future<?> idle;
  private long bytesSinceProgress;

  private HandshakeTimer(Channel channel, Duration timeout, Runnable timedOut) {
    this.channel = channel;
    this.timeout = timeout;
    this.timedOut = timedOut;
    this.bound =
        PatientTimeout.start(channel.eventLoop(), timeout.multipliedBy(MAX_TIMEOUTS), timedOut);
  }

  /**
   * @param first the timeout until the first progress
   */
  static HandshakeTimer start(
      Channel channel, Duration first, Duration timeout, Runnable timedOut) {
    HandshakeTimer timer = new HandshakeTimer(channel, timeout, timedOut);
    channel.pipeline().addFirst(timer);
    timer.waitFor(first);
    return timer;
  }

  void handleProgress() {
    bytesSinceProgress = 0;
    waitFor(timeout);
  }

  void stop() {
    bound.cancel(false);
    cancelIdle();
    if (channel.isOpen()) {
      channel.pipeline().remove(this);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    bytesSinceProgress += ((ByteBuf) message).readableBytes();
    if (bytesSinceProgress >= PROGRESS_BYTES) {
      handleProgress();
    }
    context.fireChannelRead(message);
  }

  private void waitFor(Duration time) {
    cancelIdle();
    idle = PatientTimeout.start(channel.eventLoop(), time, () -> expired(time));
  }

  private void cancelIdle() {
    if (idle != null) {
      idle.cancel(false);
    }
  }

  /** The peer has nothing to say while the certificates of this node are still on their way. */
  private void expired(Duration time) {
    if (channel.pipeline().get(SslHandler.class) != null
        && TcpControl.of(channel.eventLoop()).sinceAckNanos(channel) < time.toNanos() / 2) {
      waitFor(time);
    } else {
      timedOut.run();
    }
  }
}
