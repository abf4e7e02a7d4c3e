package dev.starling.erldist.connection.peer;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.EncodedTerm;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.connection.frame.FragmentAssembler;
import dev.starling.erldist.connection.frame.FrameException;
import dev.starling.erldist.connection.frame.FrameParser;
import dev.starling.erldist.connection.frame.FrameReader;
import dev.starling.erldist.connection.frame.LargeTerms;
import dev.starling.erldist.connection.frame.Ledger;
import dev.starling.erldist.connection.frame.OutboundQueue;
import dev.starling.erldist.connection.frame.TickCounter;
import dev.starling.erldist.connection.handshake.HandshakePeer;
import dev.starling.erldist.connection.handshake.Resumption;
import dev.starling.erldist.connection.socket.Sockets;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An established connection. Without a {@link Ledger} it ends with its socket. With one, another
 * socket can take over, and the {@code DistHandler} notices only a delay.
 */
final class TcpConnection implements Connection, PacedConnection {
  private enum LogKind {
    BROKEN_FRAME,
    LOST_MESSAGE,
    HANDLER_FAILED,
    OVERFLOW
  }

  /** The table of all connections. */
  interface Table {
    /** Called when a connection has ended, before the {@code DistHandler} is notified. */
    void ended(TcpConnection connection, CloseReason reason);

    /** Dials the peer of a connection that has no socket, unless a dial is in progress. */
    CompletionStage<Connection> dialBeside(TcpConnection connection);

    /** Tries to resume a connection at another address. After a failure it goes on as before. */
    CompletionStage<Connection> move(TcpConnection connection, String address);

    AddressBook addresses();

    /** Returns whether a handshake with a node is in progress, whichever side has dialed. */
    boolean hasHandshakeWith(String node);

    /** Returns whether a new socket is open that leads to a node, or may turn out to. */
    boolean mayHaveSocketTo(String node);

    /** Number of unsent bytes of all connections. */
    long pendingBytes();

    /** Returns null if there are so few connections that a turn can serve them all. */
    @Nullable ReadTurns turns();
  }

  /** The buffer of a message that is being assembled may exceed the received bytes by this much. */
  private static final int PIECE_ROUNDING_BYTES = 64 * 1024;

  /** A new socket in the same network gets this part of the connect timeout: 0.2 s of 7 s. */
  private static final int NEIGHBOR_SHARE = 35;

  private final PeerInfo peer;
  private final DistSettings settings;
  private final LogLimiter log;
  private final Table table;

  private final FrameReader reader;
  private final OutboundQueue outbound;
  private final TickCounter ticks = new TickCounter();
  private final @Nullable Ledger ledger;

  /** Where the peer is dialed to resume, the most promising first; see {@link AddressBook}. */
  private final List<String> destinations = new ArrayList<>(1);

  /** The current socket, or during an interruption the last one. */
  private Carrier carrier;

  private @Nullable Interruption interruption;
  private @Nullable PreferredPaths preferred;

  /** Until when a further interruption waits with its first dial. */
  private long nextDialNanos = System.nanoTime();

  /** Whether bytes arrived since the last tick. Initially true, because of the handshake. */
  private boolean receivedSinceTick = true;

  private long lastReceivedNanos = System.nanoTime();

  private final AtomicBoolean atItsAddress = new AtomicBoolean(true);
  private volatile boolean cameFromItsHost;
  private long allowedSilenceNanos;
  private boolean mayDial = true;
  private Runnable interrupted = () -> {};
  private @Nullable Runnable notResumed;
  private boolean overflowed;
  private boolean ended;

  TcpConnection(
      Channel channel,
      PeerInfo peer,
      @Nullable Ledger ledger,
      DistSettings settings,
      FrameParser parser,
      LargeTerms large,
      LogLimiter log,
      Table table) {
    this.ledger = ledger;
    this.carrier = new Carrier(channel, this, false);
    this.peer = peer;
    destinations.add(peer.node());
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
    if (ledger != null) {
      outbound.writer().use(ledger);
    }
  }

  @Override
  public void limitUnfinished(int bytes) {
    reader.limit(bytes);
  }

  /**
   * Limits one connection to half of the shared budget, or to one message of the maximum size if
   * that is more. The limit never exceeds two such messages.
   */
  private FragmentAssembler assembler(MemoryBudget ofAll) {
    int largest = settings.maxFrameBytes();
    long maxBytes = Math.max(largest + PIECE_ROUNDING_BYTES, ofAll.maxBytes() / 2);
    return new FragmentAssembler(
        largest, Math.min(maxBytes, 2L * largest), ofAll, channel().alloc());
  }

  Channel channel() {
    return carrier.channel();
  }

  Carrier carrier() {
    return carrier;
  }

  List<String> destinations() {
    return destinations;
  }

  /** The connection was made at {@code host:port}, so the name of the peer may lead nowhere. */
  void handleFoundAt(String address) {
    destinations.set(0, address);
    setAtItsAddress(false);
  }

  void addDestination(String destination) {
    if (!destinations.contains(destination)) {
      destinations.add(destination);
      reviewPaths();
    }
  }

  void preferDestination(String destination) {
    destinations.remove(destination);
    destinations.add(0, destination);
    reviewPaths();
  }

  @Override
  public void preferInOrder(List<String> addresses, Duration step) {
    if (preferred == null && isResumable()) {
      preferred = new PreferredPaths(this, table, settings.eventLoop(), addresses, step);
      reviewPaths();
    }
  }

  private void reviewPaths() {
    if (preferred != null) {
      preferred.review();
    }
  }

  boolean hasEnded() {
    return ended;
  }

  long allowedSilenceNanos() {
    return allowedSilenceNanos;
  }

  boolean isResumable() {
    return ledger != null;
  }

  boolean isInterrupted() {
    return interruption != null;
  }

  /** Returns the ledger if that process may resume this connection now, otherwise null. */
  @Nullable Ledger ledgerFor(HandshakePeer other, boolean encrypted) {
    return isWith(other, encrypted) && untilTooLateNanos() > 0 ? ledger : null;
  }

  /** Returns whether a handshake under the peer's name has the same process and encryption. */
  boolean isWith(HandshakePeer other, boolean encrypted) {
    return other.creation() == peer.creation()
        && other.flags() == peer.flags()
        && encrypted == peer.encrypted();
  }

  /** Handshakes do not count as input, or a path that carries nothing else would never fail. */
  private long untilTooLateNanos() {
    return overflowed || (ledger != null && ledger.hasPeerEnded())
        ? 0
        : Math.max(settings.resumeWithin().toNanos(), allowedSilenceNanos) - silentNanos();
  }

  /** Goes on with another socket. Returns false if the agreement does not fit this connection. */
  boolean resume(Channel next, Resumption.Agreement agreed) {
    if (agreed.ledger() != ledger || !agreed.ledger().canResumeAt(agreed.positions())) {
      return false;
    }
    finishInterruption();
    next.config().setAutoRead(!reader.isDecoding());
    carrier.abandon();
    carrier = new Carrier(next, this, true);
    outbound.resume(next, agreed.ledger().resumeAt(agreed.positions()));
    settings.eventLoop().execute(this::handleWritable);
    return true;
  }

  /** Unless the peer has announced the end, a proxy may have closed the socket. */
  void handleClosedByPeer() {
    boolean isNeighbor =
        carrier.isNear()
            && (mayDial ? atItsAddress.get() : (cameFromItsHost || AddressCheck.isProven(peer)));
    handleSocketFailed(CloseReason.REMOTE_CLOSED);
    if (interruption != null && isNeighbor) {
      interruption.expectSocketWithin(
          settings
              .connectTimeout()
              .dividedBy(NEIGHBOR_SHARE)
              .plus(peer.handshake().multipliedBy(2)));
    }
  }

  void handleSocketFailed(CloseReason reason) {
    long leftNanos = untilTooLateNanos();
    if (ended || ledger == null || leftNanos <= 0 || settings.eventLoop().isShuttingDown()) {
      end(reason);
      return;
    }
    boolean isSudden = carrier.isSound() && !table.hasHandshakeWith(peer.node());
    carrier.abandon();
    long nowNanos = System.nanoTime();
    long waitNanos = Math.min(Math.max(0, nextDialNanos - nowNanos), Interruption.PAUSE_NANOS);
    nextDialNanos = nowNanos + waitNanos + Interruption.PAUSE_NANOS;
    interruption =
        new Interruption(this, table, settings.eventLoop(), reason, Duration.ofNanos(leftNanos));
    interruption.dialAfter(waitNanos);
    settings.eventLoop().execute(interrupted);
    if (isSudden) {
      interruption.expectHandshakeWithin(promptDial());
    }
  }

  /**
   * Returns how long a dial may take on a path that works. If that does not mend a sudden reset,
   * the peer has probably crashed, and its links and monitors must not wait any longer.
   */
  Duration promptDial() {
    return settings.connectTimeout().dividedBy(3).plus(peer.handshake().multipliedBy(4));
  }

  private void finishInterruption() {
    if (interruption != null) {
      interruption.finish();
      interruption = null;
    }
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
        || outbound.writer().hasLostBytes()
        || (pending > settings.highWaterBytes()
            && table.pendingBytes() > settings.maxTotalPendingBytes())) {
      // Closes the connection later, because the caller may be in the middle of an operation.
      overflowed = true;
      settings.eventLoop().execute(this::overflow);
      return false;
    }
    return true;
  }

  @Override
  public boolean isWritable() {
    return !ended
        && !overflowed
        && (isInterrupted()
            ? committedBytes() < settings.highWaterBytes()
            : channel().isWritable());
  }

  @Override
  public long silentNanos() {
    return carrier.isWaiting() && !carrier.isAbandoned()
        ? 0
        : System.nanoTime() - lastReceivedNanos;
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

  @Override
  public void announceExit() {
    // It would overtake the rest of a large message, which the exit may well lose.
    if (!ended && pendingBytes() <= committedBytes()) {
      outbound.writer().announceExit();
      outbound.writer().flush();
    }
  }

  @Override
  public BooleanSupplier peerExits() {
    return ledger == null ? () -> false : ledger::peerExits;
  }

  boolean expectsClose() {
    return ledger != null && ledger.expectsClose();
  }

  @Override
  public void leaveDialsToPeer() {
    mayDial = false;
  }

  @Override
  public void leaveRetriesToOwner(Runnable interrupted, Runnable notResumed) {
    this.interrupted = interrupted;
    this.notResumed = notResumed;
  }

  /** Returns whether an owner decides when to dial, as a swarm does. */
  boolean hasOwner() {
    return notResumed != null;
  }

  /** Asks the owner for another attempt to resume. Returns false if it does not space them. */
  boolean askForRetry() {
    if (notResumed != null) {
      notResumed.run();
    }
    return notResumed != null;
  }

  /** The owner allows an attempt to resume. */
  void retry() {
    if (interruption != null) {
      interruption.retry();
    }
  }

  boolean mayDial() {
    return mayDial;
  }

  @Override
  public void shortenBinaries(Pid sender) {
    outbound.writer().shortenBinaries(sender);
  }

  @Override
  public void allowSilence(Duration silence) {
    allowedSilenceNanos = silence.toNanos();
  }

  @Override
  public BooleanSupplier isAtItsAddress() {
    return atItsAddress::get;
  }

  /** Takes the result of a lookup of the peer, on any thread. */
  void handleNameLeadsTo(InetSocketAddress found) {
    cameFromItsHost = peer.address().getAddress().equals(found.getAddress());
  }

  void setAtItsAddress(boolean there) {
    atItsAddress.set(there);
  }

  /** Handles one tick of the endpoint's ticker. */
  void tick() {
    if (ended) {
      return;
    }
    carrier.tick();
    reader.tick();
    boolean wrote = outbound.writer().wroteSinceLastCall();
    boolean pending = outbound.pendingBytes() > 0;
    // A peer that keeps accepting a large message is alive, even if it is too busy to send ticks.
    boolean accepting = pending && wrote;
    TickCounter.Action action =
        silentNanos() < allowedSilenceNanos
            ? ticks.skip()
            : ticks.tick(
                peer.visible(),
                receivedSinceTick || accepting || carrier.isWaiting(),
                wrote,
                pending);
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
    if (reason == CloseReason.LOCAL || (reason == CloseReason.PROTOCOL_ERROR && isResumable())) {
      outbound.writer().announceEnd();
      outbound.writer().flush();
    } else if (reason == CloseReason.REPLACED) {
      Sockets.discardUnsent(channel());
    }
    outbound.release();
    if (ledger != null) {
      ledger.release();
    }
    if (isInterrupted()) {
      finishInterruption();
      settings.eventLoop().execute(this::releaseInput); // The caller may be the reader.
    }
    table.ended(this, reason);
    try {
      settings.handler().closed(this, reason);
    } catch (Throwable e) {
      handlerFailed("closed", e);
    }
    Sockets.close(channel());
  }

  void releaseInput() {
    reader.release();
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

  /** Only peers that must not be dialed wait for a turn. In a swarm, those are the leaves. */
  @Nullable ReadTurns turns() {
    return mayDial ? null : table.turns();
  }

  boolean isDecoding() {
    return reader.isDecoding();
  }

  void handleRead(ByteBuf bytes) {
    if (ended) {
      return;
    }
    receivedSinceTick = true;
    lastReceivedNanos = System.nanoTime();
    if (ledger != null) {
      ledger.handleRead(bytes);
      outbound.writer().receiptIfUrgent();
    }
    try {
      reader.read(bytes);
    } catch (FrameException e) {
      broken(e);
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
      if (!isInterrupted()) {
        channel().config().setAutoRead(on);
      }
    }

    @Override
    public void broken(FrameException e) {
      TcpConnection.this.broken(e);
    }
  }

  /** Passes the parsed messages to the {@code DistHandler}. */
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
    public void receipt(long position) throws FrameException {
      if (ledger == null) {
        FrameParser.Sink.super.receipt(position);
      } else {
        ledger.handleReceipt(position);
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

  void handleWritable() {
    if (ended) {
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

  void handlerFailed(String method, Throwable cause) {
    log.log(
        LogKind.HANDLER_FAILED,
        Level.ERROR,
        peer.node() + ": exception in " + method + ": " + cause);
  }
}
