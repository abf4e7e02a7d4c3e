package dev.starling.erldist.connection.peer;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.connection.frame.FrameParser;
import dev.starling.erldist.connection.frame.LargeTerms;
import dev.starling.erldist.connection.handshake.Acceptor;
import dev.starling.erldist.connection.handshake.HandshakeException;
import dev.starling.erldist.connection.handshake.HandshakeHandler;
import dev.starling.erldist.connection.handshake.HandshakeMessages;
import dev.starling.erldist.connection.handshake.HandshakePeer;
import dev.starling.erldist.connection.handshake.HandshakeStatus;
import dev.starling.erldist.connection.handshake.Resumption;
import dev.starling.erldist.connection.handshake.TlsHandlers;
import dev.starling.erldist.connection.socket.Sockets;
import dev.starling.erldist.connection.socket.TcpControl;
import dev.starling.erldist.internal.BusyListener;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.internal.LogLimiter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All connections of an endpoint, established or in progress. Keeps at most one connection to each
 * node. Must be used on the event loop only, except for {@link #connection}.
 *
 * <p>When two nodes dial each other and each has received the other's name, the dial of the node
 * with the greater name wins. A dial waits while an inbound handshake of the same peer is in
 * progress; otherwise each side might close the connection that the other one keeps. But a
 * handshake proves nothing until it is complete, and anyone can start one under any name. A dial
 * therefore waits for at most one second and then continues in parallel.
 *
 * <p>A dial can also run beside a connection that has stalled. The same rules then decide between
 * two dials, and the new socket either resumes the connection or replaces it.
 */
public final class PeerTable implements TcpConnection.Table {
  private enum LogKind {
    TOO_MANY_HANDSHAKES,
    BUSY,
    PLAIN_CONNECTION,
    HANDLER_FAILED,
    REVOKED
  }

  private static final String NO_ROOM = "this node has reached its connection limit";
  private static final int TICK_SLICE = 256;
  private static final long FAR_NANOS = 150_000_000;
  private static final int FAR_LOOKUP_ROUND_TRIPS = 40;

  private final DistSettings settings;
  private final LogLimiter log;

  /** Memory for the messages of all connections that are incomplete or not decoded yet. */
  private final MemoryBudget unfinished;

  private final FrameParser parser;
  private final LargeTerms largeTerms;
  private final SecureRandom random = new SecureRandom();
  private final @Nullable TlsHandlers tls;

  /** Modified on the event loop only; {@link #connection} reads it on any thread. */
  private final Map<String, TcpConnection> connections = new ConcurrentHashMap<>();

  private final Map<String, Dial> dials = new HashMap<>();

  private final Stalls stalls = new Stalls(System::nanoTime);
  private final Recovery recovery;
  private final Admission admission;
  private final AddressBook addresses;
  private final ReadTurns turns;

  private @Nullable InetSocketAddress listenAddress;
  private boolean closed;

  public PeerTable(DistSettings settings, LogLimiter log) {
    this.settings = settings;
    this.log = log;
    this.admission = new Admission(settings, this::tlsWaits, this::dialed, this::handleBusy);
    this.turns = new ReadTurns(settings.eventLoop(), this::handleRoundEnded);
    this.addresses = new AddressBook(settings.resolver());
    this.recovery = new Recovery(settings, stalls, log);
    this.unfinished = new MemoryBudget(settings.maxUnfinishedBytes());
    this.tls =
        settings.tls() == null
            ? null
            : new TlsHandlers(settings.tls(), settings.plainAllowed(), admission::handleThreadFree);
    this.parser = new FrameParser(settings.maxFrameBytes(), unfinished);
    this.largeTerms =
        new LargeTerms(
            parser.limits(),
            unfinished,
            task -> settings.eventLoop().execute(() -> nextTurn(task)));
  }

  public void setListenAddress(InetSocketAddress address) {
    listenAddress = address;
  }

  /** Returns whether a socket that this endpoint opened is connected to the endpoint itself. */
  boolean isConnectedToSelf(Channel opened) {
    InetSocketAddress own = listenAddress;
    if (own == null
        || !(opened.remoteAddress() instanceof InetSocketAddress remote)
        || !(opened.localAddress() instanceof InetSocketAddress local)
        || remote.getPort() != own.getPort()) {
      return false;
    }
    // A host that connects to one of its own addresses uses the same address as the source.
    return own.getAddress().isAnyLocalAddress()
        ? remote.getAddress().equals(local.getAddress())
        : remote.getAddress().equals(own.getAddress());
  }

  /** Thread-safe. */
  public @Nullable Connection connection(String node) {
    return connections.get(node);
  }

  public CompletionStage<Connection> connect(String node) {
    if (closed || NodeName.isValid(node)) {
      return connectTo(node);
    }
    return CompletableFuture.<Connection>failedFuture(
            new ConnectException(node, ConnectFailure.UNREACHABLE, "is no node name"))
        .minimalCompletionStage();
  }

  public CompletionStage<Connection> connectAt(HostPort address) {
    return connectTo(address.toString());
  }

  private CompletionStage<Connection> connectTo(String node) {
    Connection connection = connections.get(node);
    if (connection != null) {
      return CompletableFuture.completedStage(connection);
    }
    Dial inProgress = dials.get(node);
    if (inProgress != null) {
      return inProgress.result();
    }
    return start(new Dial(node, this, settings, false, () -> true));
  }

  public CompletionStage<Connection> reconnect(String node, Duration quiet) {
    TcpConnection old = connections.get(node);
    if (old != null) {
      old.retry();
    }
    Dial inProgress = dials.get(node);
    if (inProgress != null) {
      return inProgress.result();
    }
    if (old == null || !recovery.needsNewSocket(old, quiet) || !old.mayDial()) {
      return CompletableFuture.failedStage(
          new ConnectException(node, ConnectFailure.LOCAL, "has no stalled connection"));
    }
    BooleanSupplier isNeeded = () -> connections.get(node) != old || old.carrier().isStalled(quiet);
    Dial beside = new Dial(node, this, settings, false, isNeeded);
    beside.endOnceNeedless();
    return start(beside);
  }

  @Override
  public CompletionStage<Connection> move(TcpConnection connection, String address) {
    String node = connection.peer().node();
    if (connection.isInterrupted() || dials.containsKey(node)) {
      return CompletableFuture.failedStage(
          new ConnectException(node, ConnectFailure.LOCAL, "is being dialed already"));
    }
    Dial move = new Dial(node, this, settings, false, () -> !connection.hasEnded());
    move.onlyResumeAt(address);
    return start(move);
  }

  @Override
  public CompletionStage<Connection> dialBeside(TcpConnection connection) {
    String node = connection.peer().node();
    Dial earlier = dials.get(node);
    if (earlier != null) {
      earlier.giveUpMove();
    }
    Dial inProgress = dials.get(node);
    return inProgress != null
        ? inProgress.result()
        : start(new Dial(node, this, settings, false, () -> true));
  }

  @Override
  public boolean hasHandshakeWith(String node) {
    Dial dial = dials.get(node);
    return (dial != null && dial.isKnownToPeer()) || peerDials(node);
  }

  @Override
  public boolean mayHaveSocketTo(String node) {
    Dial dial = dials.get(node);
    return (dial != null && dial.hasSocket())
        || peerDials(node)
        || admission.incoming().stream().anyMatch(handshake -> handshake.node() == null);
  }

  @Override
  public AddressBook addresses() {
    return addresses;
  }

  /** A connection resumes where it was made, which need not be where its peer's name leads. */
  DialTargets targetsOf(String node) {
    TcpConnection old = connections.get(node);
    return old == null
        ? new DialTargets(addresses, List.of(node), addresses.isJustLost(node), null)
        : new DialTargets(addresses, old.destinations(), old.isInterrupted(), old.promptDial());
  }

  /** Only other nodes answer where a stalled connection was made, so it cannot resume. */
  void handleDisplaced(String node) {
    TcpConnection stalled = connections.get(node);
    if (stalled != null) {
      stalled.end(CloseReason.UNREACHABLE);
    }
  }

  boolean isInterrupted(String node) {
    TcpConnection connection = connections.get(node);
    return connection != null && connection.isInterrupted();
  }

  /** Returns the extension for the handshake on a socket. */
  Resumption resumptionOn(Channel channel) {
    if (settings.resumeWithin().isZero()) {
      return Resumption.off();
    }
    return Resumption.of(peer -> {
      TcpConnection old = connections.get(peer.node());
      return old == null ? null : old.ledgerFor(peer, isEncrypted(channel));
    });
  }

  static boolean isEncrypted(Channel channel) {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  private CompletionStage<Connection> start(Dial dial) {
    String node = dial.node();
    if (closed) {
      dial.fail(ConnectFailure.LOCAL, "this node is closed");

    } else if (node.equals(settings.name().toString())) {
      dial.fail(ConnectFailure.LOCAL, "is this node itself");
    } else if (!hasRoomFor(node) || dials.size() >= settings.maxHandshakes()) {
      dial.fail(ConnectFailure.LOCAL, NO_ROOM);
    } else {
      dials.put(node, dial);
      if (peerDials(node)) {
        dial.waitForPeer();
      } else {
        dial.attempt();
      }
    }
    return dial.result();
  }

  public CompletionStage<Connection> probe(String node) {
    Dial probe = new Dial(node, this, settings, true, () -> true);
    probe.attempt();
    return probe.result();
  }

  /** Closes the connection or cancels the dial. Returns whether there was one. */
  public boolean disconnect(String node) {
    TcpConnection connection = connections.get(node);
    if (connection != null) {
      connection.close();
    }
    Dial dial = dials.remove(node);
    if (dial != null) {
      dial.fail(ConnectFailure.LOCAL, "disconnected by this side");
    }
    return connection != null || dial != null;
  }

  /** Starts the handshake on a socket that a peer opened. */
  public void accept(Channel channel) {
    if (closed) {
      Sockets.close(channel);
      return;
    }
    InboundHandshake started = new InboundHandshake(channel, this, newChallenge());
    InboundHandshake oldest = admission.add(started, channel.parent(), connections.size());
    if (oldest != null) {
      log.log(
          LogKind.TOO_MANY_HANDSHAKES,
          Level.WARNING,
          admission.incoming().size()
              + " handshakes in progress: the one from "
              + oldest.address()
              + " makes room for "
              + channel.remoteAddress());
    }
    Sockets.configure(channel, settings.lowWaterBytes(), settings.highWaterBytes());
    Acceptor acceptor =
        new Acceptor(
            settings.self(), settings.cookies().get(), started.challenge(), started::answer);
    if (tls != null) {
      tls.accept(channel, acceptor, begin -> admission.awaitTurn(started, begin));
    }
    acceptor.use(resumptionOn(channel));
    Duration timeout = settings.handshakeTimeout();
    channel.pipeline().addLast(new HandshakeHandler(acceptor, started, timeout, timeout));
  }

  private LongStream tlsWaits() {
    return tls == null ? LongStream.empty() : tls.waitsNanos();
  }

  private Stream<String> dialed() {
    return dials.values().stream().filter(Dial::hasSocket).map(Dial::node);
  }

  private void handleBusy(InboundHandshake caller) {
    log.log(
        LogKind.BUSY,
        Level.WARNING,
        "this node is busy with other TLS handshakes, so "
            + caller.address()
            + " has to dial again");
    if (settings.handler() instanceof BusyListener owner) {
      owner.callerTurnedAway();
    }
  }

  @Override
  public @Nullable ReadTurns turns() {
    return connections.size() > ReadTurns.SOCKETS ? turns : null;
  }

  private void handleRoundEnded(long nanos) {
    if (settings.handler() instanceof BusyListener owner) {
      owner.inputWaited(nanos);
    }
  }

  /** Returns the status to send to a peer that dials. */
  HandshakeStatus answer(HandshakePeer peer) throws HandshakeException {
    String node = peer.node();
    String self = settings.name().toString();
    if (node.equals(self)) {
      throw new HandshakeException(ConnectFailure.NOT_ALLOWED, "that is our own name");
    }
    if (!hasRoomFor(node)) {
      throw new HandshakeException(ConnectFailure.NOT_ALLOWED, NO_ROOM);
    }
    HandshakeStatus status = answerBesideOwnDial(node, self);
    return status != HandshakeStatus.NOK && connections.containsKey(node)
        ? HandshakeStatus.ALIVE
        : status;
  }

  private HandshakeStatus answerBesideOwnDial(String node, String self) {
    Dial dial = dials.get(node);
    if (dial == null) {
      return HandshakeStatus.OK;
    }
    if (!dial.isKnownToPeer()) {
      if (dial.yieldsToPeer()) {
        dial.yieldToPeer();
      }
      return HandshakeStatus.OK;
    }
    // After ok_simultaneous, the real peer answers our own dial with nok. If someone else uses its
    // name, our dial continues.
    return self.compareTo(node) > 0 ? HandshakeStatus.NOK : HandshakeStatus.OK_SIMULTANEOUS;
  }

  void inboundEstablished(
      InboundHandshake from,
      ChannelHandlerContext context,
      HandshakePeer peer,
      Resumption resumption,
      Duration took) {
    admission.remove(from);
    established(context, peer, resumption, null, took);
    // The resolver remembers the last address of each node. A node that has only dialed us is
    // looked up now: if its EPMD dies together with it, the refused port is the only proof that it
    // is down. A lookup that was put off has ended with the previous socket.
    NodeResolver resolver = settings.resolver();
    boolean isNew = resumption.agreement() == null;
    InetSocketAddress known = isNew ? resolver.guess(peer.node()) : resolver.lastKnown(peer.node());
    if (known == null) {
      lookUp(peer.node(), context.channel());
    } else if (connection(peer.node()) instanceof TcpConnection connection) {
      connection.handleNameLeadsTo(known);
    }
  }

  /** On a narrow link, a dozen packets for EPMD would jam the first messages of a connection. */
  private void lookUp(String node, Channel channel) {
    TcpConnection connection = connections.get(node);
    if (connection == null) {
      return;
    }
    long roundTripNanos = TcpControl.of(settings.eventLoop()).roundTripNanos(channel);
    Runnable lookup = new AddressCheck(connection, settings.resolver(), roundTripNanos < FAR_NANOS);
    if (roundTripNanos < FAR_NANOS) {
      lookup.run();
    } else {
      Future<?> later =
          settings
              .eventLoop()
              .schedule(lookup, FAR_LOOKUP_ROUND_TRIPS * roundTripNanos, TimeUnit.NANOSECONDS);
      channel.closeFuture().addListener(ended -> later.cancel(false));
    }
  }

  void inboundFailed(InboundHandshake from, ConnectFailure failure, String message) {
    if (failure.isTimeout() && admission.isWaiting(from)) {
      admission.turnAway(from); // The delay is not the caller's fault.
    }
    boolean counted = admission.remove(from);
    if (counted) {
      boolean expected =
          failure == ConnectFailure.CLOSED
              || failure == ConnectFailure.ALREADY_CONNECTED
              || failure == ConnectFailure.TLS_CLOSED;
      String node = from.node() == null ? "a peer" : from.node();
      log.log(
          failure,
          expected ? Level.DEBUG : Level.WARNING,
          "handshake with " + node + " from " + from.address() + " failed: " + message);
      if (from.node() != null && !expected) {
        turnedAway(from.node(), failure, "it dials from " + from.address() + ": " + message);
      }
    }
    Dial dial = from.node() == null ? null : dials.get(from.node());
    if (dial != null && !peerDials(dial.node())) {
      dial.attempt(); // Has an effect only if the dial was waiting.
    }
  }

  /**
   * Runs a task after the event loop has handled its sockets and timers. The application may supply
   * a plain Netty loop, which runs up to 64 tasks between socket reads. That takes seconds if each
   * task handles a large message.
   */
  private void nextTurn(Runnable task) {
    var unused = settings.eventLoop().schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  private void turnedAway(String node, ConnectFailure failure, String detail) {
    try {
      settings.handler().turnedAway(node, failure, detail);
    } catch (Throwable e) {
      log.log(LogKind.HANDLER_FAILED, Level.ERROR, "exception out of turnedAway: " + e);
    }
  }

  /**
   * Replaces a completed handshake by a connection.
   *
   * @param destination the node name or {@code host:port} that was dialed; null if the peer dialed
   */
  void established(
      ChannelHandlerContext context,
      HandshakePeer peer,
      Resumption resumption,
      @Nullable String destination,
      Duration took) {
    Resumption.Agreement agreed = resumption.agreement();
    TcpConnection old = connections.get(peer.node());
    if (agreed != null) {
      if (old != null && destination != null) {
        old.preferDestination(destination);
      }
      resume(context, peer.node(), agreed);
      return;
    }
    Channel channel = context.channel();
    if (old != null) {
      old.end(CloseReason.REPLACED);
    }
    Dial dial = dials.remove(peer.node());
    if (closed || !hasRoomFor(peer.node())) {
      Sockets.close(channel);
      if (dial != null) {
        dial.fail(ConnectFailure.LOCAL, NO_ROOM);
      }
      return;
    }
    settings.resolver().handleConnected(peer.node());
    stalls.handleConnected(peer.node());
    admission.handleConnected(peer.node(), channel.remoteAddress());
    boolean visible = (peer.flags() & settings.self().flags() & DistFlags.PUBLISHED) != 0;
    PeerInfo info =
        new PeerInfo(
            peer.node(),
            peer.flags(),
            peer.creation(),
            visible,
            destination != null,
            isEncrypted(channel),
            (InetSocketAddress) channel.remoteAddress(),
            took);
    TcpConnection connection =
        new TcpConnection(
            channel, info, recovery.newLedger(resumption), settings, parser, largeTerms, log, this);
    if (destination != null && HostPort.isAddress(destination)) {
      connection.handleFoundAt(destination);
    }
    connections.put(peer.node(), connection);
    try {
      settings.handler().connected(connection);
    } catch (Throwable e) {
      log.log(LogKind.HANDLER_FAILED, Level.ERROR, "exception in connected: " + e);
    }
    if (dial != null) {
      dial.succeed(connection);
    }
    context.pipeline().replace(context.handler(), null, connection.carrier());
  }

  private void resume(ChannelHandlerContext context, String node, Resumption.Agreement agreed) {
    TcpConnection connection = connections.get(node);
    Dial dial = dials.remove(node);
    if (connection != null && connection.resume(context.channel(), agreed)) {
      recovery.handleResumed(connection);
      if (dial != null) {
        dial.succeed(connection);
      }
      context.pipeline().replace(context.handler(), null, connection.carrier());
      return;
    }
    Sockets.close(context.channel());
    if (connection != null) {
      connection.end(CloseReason.UNREACHABLE);
    }
    if (dial != null) {
      dial.fail(ConnectFailure.CLOSED, "the connection cannot resume where the peer asks");
    }
  }

  Admission admission() {
    return admission;
  }

  Stalls stalls() {
    return stalls;
  }

  void dialEnded(Dial dial) {
    dials.remove(dial.node(), dial);
  }

  boolean hasRoomFor(String node) {
    return connections.containsKey(node) || connections.size() < settings.maxConnections();
  }

  /** Runs one tick for all connections, in slices between which the event loop does other work. */
  public void tick() {
    if (tls != null) {
      tls.refresh();
    }
    tick(connections.values().iterator());
  }

  private void tick(Iterator<TcpConnection> rest) {
    List<TcpConnection> slice = new ArrayList<>();
    while (slice.size() < TICK_SLICE && rest.hasNext()) {
      slice.add(rest.next());
    }
    if (tls != null && !closed) {
      Map<String, Channel> channels = new HashMap<>();
      slice.forEach(each -> channels.put(each.peer().node(), each.channel()));
      tls.findRevoked(channels, node -> settings.eventLoop().execute(() -> revoked(node)));
    }
    slice.forEach(TcpConnection::tick);
    if (rest.hasNext()) {
      nextTurn(() -> tick(rest));
    }
  }

  private void revoked(String node) {
    if (disconnect(node)) {
      log.log(
          LogKind.REVOKED, Level.WARNING, node + " is disconnected: its certificate was revoked");
    }
  }

  public void close() {
    closed = true;
    List.copyOf(admission.incoming()).forEach(InboundHandshake::close);
    List<Dial> cancelled = List.copyOf(dials.values());
    dials.clear();
    cancelled.forEach(dial -> dial.fail(ConnectFailure.LOCAL, "this node closes"));
    List.copyOf(connections.values()).forEach(TcpConnection::close);
  }

  int newChallenge() {
    return random.nextInt();
  }

  /**
   * Checks the challenge of a node that this one dials.
   *
   * @param dialed null if the node was dialed by its name
   * @throws HandshakeException if it must not be answered
   */
  void checkChallenge(
      Channel opened, HandshakeMessages.Challenge message, @Nullable HostPort dialed)
      throws HandshakeException {
    if (admission.incoming().stream().anyMatch(other -> other.challenge() == message.challenge())) {
      throw new HandshakeException(
          ConnectFailure.COOKIE_REJECTED,
          "the peer repeats a challenge of this node instead of proving that it knows the cookie");
    }
    if (tls != null) {
      tls.verifyDialed(opened, message.peer().node(), dialed);
    }
    if (dials.values().stream().anyMatch(other -> other.isAboutToConnect(message.peer().node()))) {
      throw new HandshakeException(
          ConnectFailure.ALREADY_CONNECTED, "another dial has reached the same node");
    }
  }

  /** Returns null if this node does not use TLS. */
  @Nullable TlsHandlers tls() {
    return tls;
  }

  /** Called before a dial continues without TLS. */
  void tlsFailed(String node, String why) {
    log.log(
        LogKind.PLAIN_CONNECTION,
        Level.WARNING,
        node + ": TLS is not possible, trying without: " + why);
  }

  @Override
  public void ended(TcpConnection connection, CloseReason reason) {
    String node = connection.peer().node();
    connections.remove(node, connection);
    addresses.handleLost(node);
    recovery.handleEnded(connection, reason);
    if (connection.carrier().isAbandoned() && reason != CloseReason.REPLACED) {
      Dial toResume = dials.remove(node);
      if (toResume != null) {
        toResume.fail(ConnectFailure.LOCAL, "its connection has ended");
      }
    }
  }

  @Override
  public long pendingBytes() {
    long bytes = 0;
    for (TcpConnection connection : connections.values()) {
      bytes += connection.pendingBytes();
    }
    return bytes;
  }

  /** Returns whether an inbound handshake from {@code node} is in progress. */
  private boolean peerDials(String node) {
    return admission.incoming().stream().anyMatch(handshake -> node.equals(handshake.node()));
  }
}
