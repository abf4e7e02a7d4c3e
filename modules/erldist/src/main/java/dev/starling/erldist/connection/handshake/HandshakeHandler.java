package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.socket.Sockets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Handshake} over a socket, with a timeout. */
public final class HandshakeHandler extends ByteToMessageDecoder {
  /** Receives the result of a handshake: exactly one of these methods is called, once. */
  public interface Listener {
    /**
     * The handshake has succeeded. The callee must replace this handler in the pipeline; the new
     * handler receives the bytes that follow.
     *
     * @param took how long the handshake took
     */
    void established(
        ChannelHandlerContext context, HandshakePeer peer, Resumption resumption, Duration took);

    /** The handshake has failed. The socket is closed afterwards. */
    void failed(ChannelHandlerContext context, ConnectFailure failure, String message);
  }

  private final Handshake handshake;
  private final Listener party;
  private final Duration firstTimeout;
  private final Duration timeout;
  private final long startedNanos = System.nanoTime();

  private @Nullable HandshakeTimer timer;

  /**
   * @param firstTimeout how long the peer may take for its first answer
   * @param timeout how long it may take for each further one
   */
  public HandshakeHandler(
      Handshake handshake, Listener party, Duration firstTimeout, Duration timeout) {
    this.firstTimeout = firstTimeout;
    this.handshake = handshake;
    this.party = party;
    this.timeout = timeout;
  }

  /** Starts the handshake. The socket of the pipeline must be connected. */
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    timer = HandshakeTimer.start(context.channel(), firstTimeout, timeout, () -> timedOut(context));
    run(context, handshake.start());
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    if (timer != null) {
      timer.stop();
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (handshake.isOver()) {
      in.skipBytes(in.readableBytes());
      return;
    }
    int unread = in.readableBytes();
    List<HandshakeEffect> effects = handshake.receive(in);
    if (timer != null && in.readableBytes() < unread) {
      timer.handleProgress();
    }
    run(context, effects);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    run(context, handshake.peerClosed());
    super.channelInactive(context);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof SslHandshakeCompletionEvent completed && !completed.isSuccess()) {
      run(context, handshake.tlsFailed(TlsFailures.describe(completed.cause(), false)));
    }
    super.userEventTriggered(context, event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (TlsFailures.isTls(cause)) {
      // With TLS 1.3, the peer may refuse our certificate after TLS was established on this side.
      SslHandler tls = context.pipeline().get(SslHandler.class);
      boolean isEstablished = tls != null && tls.handshakeFuture().isSuccess();
      run(context, handshake.tlsFailed(TlsFailures.describe(cause, isEstablished)));
      return;
    }
    if (!(cause instanceof IOException)) {
      // Not a socket error but a bug on this side. Netty logs it at the end of the pipeline.
      context.fireExceptionCaught(cause);
    }
    run(context, handshake.peerClosed());
    Sockets.close(context.channel());
  }

  private void timedOut(ChannelHandlerContext context) {
    run(
        context,
        isTlsPending(context) ? handshake.tlsFailed(TlsFailures.NO_ANSWER) : handshake.timedOut());
  }

  private static boolean isTlsPending(ChannelHandlerContext context) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    return tls != null && !tls.handshakeFuture().isDone();
  }

  private static void closeWhenSent(ChannelHandlerContext context) {
    if (isTlsPending(context)) {
      Sockets.close(context.channel()); // Until TLS is established, nothing is sent.
    } else {
      context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  /** Sends all messages of one step in one packet. */
  private void send(ChannelHandlerContext context, List<HandshakeEffect> effects) {
    ByteBuf packet = null;
    for (HandshakeEffect effect : effects) {
      if (effect instanceof HandshakeEffect.Send send) {
        packet = packet == null ? context.alloc().ioBuffer() : packet;
        packet.writeBytes(handshake.lengthPadding()).writeBytes(send.message());
        send.message().release();
      }
    }
    if (packet != null) {
      var unused = context.writeAndFlush(packet);
    }
  }

  private void run(ChannelHandlerContext context, List<HandshakeEffect> effects) {
    send(context, effects);
    for (HandshakeEffect effect : effects) {
      if (effect instanceof HandshakeEffect.Established established) {
        party.established(
            context,
            established.peer(),
            handshake.resumption(),
            Duration.ofNanos(System.nanoTime() - startedNanos));
      } else if (effect instanceof HandshakeEffect.Failed failed) {
        closeWhenSent(context);
        party.failed(context, failed.failure(), failed.message());
      }
    }
  }
}
