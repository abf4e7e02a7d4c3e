package dev.starling.erldist.connection;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.erldist.internal.PacedConnection;
import dev.starling.erldist.internal.SystemErrors;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An established connection over one socket. It is the last handler of the socket's pipeline. */
final class TcpConnection extends ChannelInboundHandlerAdapter
    implements Connection, PacedConnection {
  private enum LogKind {
    BROKEN_FRAME,
    LOST_MESSAGE,
    HANDLER_FAILED,
    OVERFLOW
  }

  /** The table of all connections. */
  interface Table {
    /** Called when a connection has ended, before the {@link DistHandler} is notified. */
    void ended(TcpConnection connection);

    /** Number of unsent bytes of all connections. */
    long pendingBytes();
  }

  /** The buffer of a message that is being assembled may exceed the received bytes by this much. */
  private static final int PIECE_ROUNDING_BYTES = 64 * 1024;

  private final Channel channel;
  private final PeerInfo peer;
  private final DistSettings settings;
  private final LogLimiter log;
  private final Table table;

  private final FrameReader reader;
  private final OutboundQueue outbound;
  private final TickCounter ticks = new TickCounter();

  /** Whether bytes arrived since the last tick. Initially true, because of the handshake. */
  private boolean receivedSinceTick = true;

  private long lastReceivedNanos = System.nanoTime();

  private boolean overflowed;
  private boolean ended;

  TcpConnection(
      Channel channel,
      PeerInfo peer,
      DistSettings settings,
      FrameParser parser,
      LargeTerms large,
      LogLimiter log,
      Table table) {
    this.channel = channel;
    this.peer = peer;
    this.settings = settings;
    this.log = log;
    this.table = table;
    boolean fragments = (peer.flags() & settings.self().flags() & DistFlags.FRAGMENTS) != 0;
    this.reader =
        new FrameReader(
            parser,
            fragments ? assembler(parser.unfinished()) : null,
            new Received(),
            // With Netty's pool, 300 nodes in one JVM filled a heap of 1 GB.
            UnpooledByteBufAllocator.DEFAULT,
            new LargePayloadDecoding(large));
    this.outbound = new OutboundQueue(channel, fragments, settings.maxFrameBytes());
  }

  /**
   * Limits one connection to half of the shared budget, or to one message of the maximum size if
   * that is more. The limit never exceeds two such messages.
   */
  private FragmentAssembler assembler(MemoryBudget ofAll) {
    int largest = settings.maxFrameBytes();
    long maxBytes = Math.max(largest + PIECE_ROUNDING_BYTES, ofAll.maxBytes() / 2);
    return new FragmentAssembler(largest, Math.min(maxBytes, 2L * largest), ofAll, channel.alloc());
  }

  Channel channel() {
    return channel;
  }

  @Override
  public PeerInfo peer() {
    return peer;
  }

  @Override
  public boolean send(TupleTerm control) {
    if (!acceptsMessages()) {
      return false;
    }
    outbound.send(control, null);
    return true;
  }

  @Override
  public boolean send(TupleTerm control, Term payload) {
    if (!acceptsMessages()) {
      return false;
    }
    outbound.send(control, payload);
    return true;
  }

  @Override
  public boolean send(TupleTerm control, EncodedTerm payload, Runnable onDequeued) {
    if (!acceptsMessages()) {
      return false;
    }
    outbound.send(control, payload, onDequeued);
    return true;
  }

  private boolean acceptsMessages() {
    if (ended || overflowed) {
      return false;
    }
    long pending = outbound.pendingBytes();
    if (pending > settings.maxPendingBytes()
        || (pending > settings.highWaterBytes()
            && table.pendingBytes() > settings.maxTotalPendingBytes())) {
      // Closes the connection later, because the caller may be in the middle of an operation.
      overflowed = true;
      channel.eventLoop().execute(this::overflow);
      return false;
    }
    return true;
  }

  @Override
  public boolean isWritable() {
    return !ended && !overflowed && channel.isWritable();
  }

  @Override
  public long silentNanos() {
    return System.nanoTime() - lastReceivedNanos;
  }

  /**
   * Returns whether a new connection would do better than this one. Silence alone does not show
   * that, because a peer that only answers is silent while a slow link carries our own backlog.
   */
  boolean isStalled(Duration quiet) {
    return switch (SocketTransport.of(settings.eventLoop()).delivery(channel, quiet.toNanos())) {
      case STUCK -> true;
      case DRAINING -> false;
      case UNKNOWN -> silentNanos() >= quiet.toNanos();
    };
  }

  @Override
  public long pendingBytes() {
    return ended ? 0 : outbound.pendingBytes();
  }

  @Override
  public long committedBytes() {
    return ended ? 0 : outbound.writer().pendingBytes();
  }

  @Override
  public boolean hasLargeMessageOf(Pid sender) {
    return !ended && outbound.hasLargeMessageOf(sender);
  }

  @Override
  public long streamBytes() {
    return outbound.writer().streamBytes();
  }

  @Override
  public void hold(Predicate<Pid> senders, Consumer<Pid> waiting) {
    if (!ended) {
      outbound.hold(senders, waiting);
    }
  }

  @Override
  public boolean release(Predicate<Pid> senders, int fragmentBytes) {
    return outbound.release(senders, fragmentBytes);
  }

  @Override
  public void close() {
    end(CloseReason.LOCAL);
  }

  /** Handles one tick of the endpoint's ticker. */
  void tick() {
    reader.tick();
    boolean wrote = outbound.writer().wroteSinceLastCall();
    boolean pending = outbound.pendingBytes() > 0;
    // A peer that keeps accepting a large message is alive, even if it is too busy to send ticks.
    boolean accepting = pending && wrote;
    TickCounter.Action action =
        ticks.tick(peer.visible(), receivedSinceTick || accepting, wrote, pending);
    receivedSinceTick = false;
    switch (action) {
      case NOTHING -> {}
      case SEND_TICK -> outbound.writer().tick();
      case DROP -> end(CloseReason.TICK_TIMEOUT);
    }
  }

  void end(CloseReason reason) {
    if (ended) {
      return;
    }
    ended = true;
    if (reason == CloseReason.LOCAL) {
      outbound.writer().flush();
    } else if (reason == CloseReason.REPLACED) {
      Sockets.discardUnsent(channel);
    }
    outbound.release();
    table.ended(this);
    try {
      settings.handler().closed(this, reason);
    } catch (Throwable e) {
      handlerFailed("closed", e);
    }
    Sockets.close(channel);
  }

  private void overflow() {
    if (!ended) {
      log.log(
          LogKind.OVERFLOW,
          Level.WARNING,
          peer.node()
              + ": connection closed, because "
              + outbound.pendingBytes()
              + " bytes wait for a peer that does not read; the limits are "
              + settings.maxPendingBytes()
              + ", and "
              + settings.maxTotalPendingBytes()
              + " for all peers");
    }
    end(CloseReason.OVERFLOW);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    receivedSinceTick = true;
    lastReceivedNanos = System.nanoTime();
    ByteBuf bytes = (ByteBuf) message;
    try {
      if (!ended) {
        reader.read(bytes);
      }
    } catch (FrameException e) {
      broken(e);
    } finally {
      bytes.release();
    }
  }

  private void broken(FrameException e) {
    if (!ended) {
      log.log(
          LogKind.BROKEN_FRAME,
          Level.WARNING,
          peer.node() + ": connection closed: " + Causes.describe(e));
      end(CloseReason.PROTOCOL_ERROR);
    }
  }

  private final class LargePayloadDecoding implements FrameReader.AsyncDecoding {
    private final LargeTerms terms;

    LargePayloadDecoding(LargeTerms terms) {
      this.terms = terms;
    }

    @Override
    public LargeTerms terms() {
      return terms;
    }

    @Override
    public void read(boolean on) {
      channel.config().setAutoRead(on);
    }

    @Override
    public void broken(FrameException e) {
      TcpConnection.this.broken(e);
    }
  }

  /** Passes the parsed messages to the {@link DistHandler}. */
  private final class Received implements FrameParser.Sink {
    @Override
    public void message(TupleTerm control, @Nullable Term payload) {
      if (ended) {
        return;
      }
      try {
        settings.handler().received(TcpConnection.this, control, payload);
      } catch (Throwable e) {
        handlerFailed("received", e);
      }
    }

    @Override
    public void lost(@Nullable TupleTerm control, String why) {
      if (ended) {
        return;
      }
      log.log(LogKind.LOST_MESSAGE, Level.WARNING, peer.node() + ": a message is lost: " + why);
      try {
        settings.handler().lost(TcpConnection.this, control);
      } catch (Throwable e) {
        handlerFailed("lost", e);
      }
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (ended || !channel.isWritable()) {
      return;
    }
    outbound.writer().flush();
    if (isWritable()) {
      try {
        settings.handler().writable(this);
      } catch (Throwable e) {
        handlerFailed("writable", e);
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end(CloseReason.REMOTE_CLOSED);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    reader.release();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof ClosedChannelException) {
      // A write failed because the socket was closed. The reason for closing is reported elsewhere.
      return;
    }
    if (SystemErrors.isReset(cause)) {
      end(CloseReason.RESET);
    } else if (cause instanceof IOException || TlsFailures.isTls(cause)) {
      end(CloseReason.UNREACHABLE);
    } else {
      handlerFailed("frame parsing", cause);
      end(CloseReason.PROTOCOL_ERROR);
    }
  }

  private void handlerFailed(String method, Throwable cause) {
    log.log(
        LogKind.HANDLER_FAILED,
        Level.ERROR,
        peer.node() + ": exception in " + method + ": " + cause);
  }
}
