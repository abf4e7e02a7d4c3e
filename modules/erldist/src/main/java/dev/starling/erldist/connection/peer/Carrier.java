package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.handshake.TlsFailures;
import dev.starling.erldist.connection.socket.Sockets;
import dev.starling.erldist.connection.socket.TcpControl;
import dev.starling.erldist.internal.SystemErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One socket of a {@link TcpConnection}, as the last handler of its pipeline. It passes on the
 * events of the socket until it is abandoned, and judges whether the socket still works.
 */
final class Carrier extends ChannelInboundHandlerAdapter {
  private enum Phase {
    /** It resumes a connection, and the peer may have given up the handshake. */
    UNPROVEN,
    CARRYING,
    ABANDONED
  }

  private static final long NEAR_NANOS = 20_000_000;
  private static final int HANDSHAKE_ROUND_TRIPS = 3;

  private final Channel channel;
  private final TcpControl tcp;
  private final TcpConnection connection;
  private final long openedNanos = System.nanoTime();

  private Phase phase;

  /** The first and the last time of the current series of calls of {@link #awaitRecovery}. */
  private long stalledSinceNanos = openedNanos;

  private long stalledUntilNanos = openedNanos;
  private boolean retriesOften;
  private boolean silentSinceStall;

  /** Where input of this socket waits; null if none does. */
  private @Nullable ReadTurns turns;

  Carrier(Channel channel, TcpConnection connection, boolean resumes) {
    this.channel = channel;
    this.tcp = TcpControl.of(channel.eventLoop());
    this.connection = connection;
    this.phase = resumes ? Phase.UNPROVEN : Phase.CARRYING;
    if (connection.isResumable()) {
      // Otherwise a write that meets a reset looks the same as a close by the peer.
      channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }
  }

  Channel channel() {
    return channel;
  }

  long ageNanos() {
    return System.nanoTime() - openedNanos;
  }

  int segmentBytes() {
    return tcp.segmentBytes(channel);
  }

  /** Returns whether the other end of the socket seems to be in the same network. */
  boolean isNear() {
    long measuredNanos = tcp.roundTripNanos(channel);
    return measuredNanos > 0
        ? measuredNanos < NEAR_NANOS
        : connection.peer().handshake().toNanos() < HANDSHAKE_ROUND_TRIPS * NEAR_NANOS;
  }

  boolean isAbandoned() {
    return phase == Phase.ABANDONED;
  }

  /** Resets the socket. The connection hears nothing of it any more. */
  void abandon() {
    phase = Phase.ABANDONED;
    Sockets.reset(channel);
  }

  /**
   * Returns whether a new socket would do better than this one. Silence alone does not show that,
   * because a peer that only answers is silent while a slow link carries our own backlog.
   */
  boolean isStalled(Duration quiet) {
    return isAbandoned()
        || switch (tcp.delivery(channel, quiet.toNanos())) {
          case STUCK -> true;
          case DRAINING -> false;
          case UNKNOWN -> Math.min(connection.silentNanos(), ageNanos()) >= quiet.toNanos();
        };
  }

  void handleStalled() {
    silentSinceStall = true;
  }

  /** Returns whether the socket is gone, or has brought nothing since it was found stalled. */
  boolean hasFailed() {
    return isAbandoned() || silentSinceStall;
  }

  /** Returns whether the socket has brought data, and has not been found stalled since. */
  boolean isSound() {
    return phase == Phase.CARRYING && !silentSinceStall;
  }

  /**
   * Gives a stalled socket time to recover by itself. Called again and again while it is stalled.
   *
   * @return false if there is no hope any more
   */
  boolean awaitRecovery(Duration quiet, Duration patience) {
    long nowNanos = System.nanoTime();
    if (nowNanos - stalledUntilNanos > quiet.toNanos()) {
      stalledSinceNanos = nowNanos;
    }
    stalledUntilNanos = nowNanos;
    retriesOften = true;
    tcp.retryOften(channel, true);
    return Math.max(nowNanos - stalledSinceNanos, connection.silentNanos()) < patience.toNanos()
        && Sockets.hasLocalAddress(channel);
  }

  /** Returns whether {@link #awaitRecovery} was called so recently. */
  boolean awaitedRecoveryWithin(Duration time) {
    return retriesOften && System.nanoTime() - stalledUntilNanos < time.toNanos();
  }

  void tick() {
    if (retriesOften && tcp.delivery(channel, 0) != TcpControl.Delivery.STUCK) {
      retriesOften = false;
      tcp.retryOften(channel, false);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      if (!isAbandoned()) {
        phase = Phase.CARRYING;
        silentSinceStall = false;
        ReadTurns shared = isWaiting() ? turns : connection.turns();
        if (shared != null && shared.defer(this, bytes)) {
          if (isWaiting()) {
            // Not at once, because to pause a socket and to resume it takes two system calls.
            channel.config().setAutoRead(false);
          }
          turns = shared;
        } else {
          connection.handleRead(bytes);
        }
      }
    } finally {
      bytes.release();
    }
  }

  /** Returns whether the peer has sent bytes for which this node has had no time yet. */
  boolean isWaiting() {
    return turns != null;
  }

  void readDeferred(ByteBuf bytes) {
    turns = null;
    try {
      if (!isAbandoned()) {
        // The bytes first, because a socket that fails to resume ends the connection.
        connection.handleRead(bytes);
        if (!isAbandoned() && !connection.hasEnded()) {
          channel.config().setAutoRead(!connection.isDecoding());
        }
      }
    } catch (Throwable e) {
      // As Netty does. If an error ended the turn, no other leaf would ever get one again.
      failParsing(e);
    } finally {
      bytes.release();
    }
  }

  /** The last bytes of a socket must not be overtaken by its end. */
  private void catchUp() {
    if (turns != null) {
      turns.serve(this);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (!isAbandoned() && channel.isWritable()) {
      connection.handleWritable();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      catchUp();
      switch (phase) {
        case UNPROVEN -> connection.handleSocketFailed(CloseReason.REMOTE_CLOSED);
        case CARRYING -> connection.handleClosedByPeer();
        case ABANDONED -> {}
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    catchUp();
    if (!isAbandoned()) {
      connection.handleSocketFailed(CloseReason.REMOTE_CLOSED);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (!isAbandoned()) {
      connection.releaseInput();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    catchUp();
    if (isAbandoned() || cause instanceof ClosedChannelException) {
      // A write failed because the socket was closed. The reason for closing is reported elsewhere.
      return;
    }
    if (SystemErrors.isReset(cause)) {
      connection.handleSocketFailed(CloseReason.RESET);
    } else if (TlsFailures.isTls(cause)) {
      connection.end(CloseReason.UNREACHABLE);
    } else if (cause instanceof IOException || cause instanceof UncheckedIOException) {
      connection.handleSocketFailed(CloseReason.UNREACHABLE);
    } else {
      failParsing(cause);
    }
  }

  private void failParsing(Throwable cause) {
    connection.handlerFailed("frame parsing", cause);
    connection.end(CloseReason.PROTOCOL_ERROR);
  }
}
