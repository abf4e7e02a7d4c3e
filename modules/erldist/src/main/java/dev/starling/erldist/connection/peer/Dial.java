package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.connection.handshake.HandshakeException;
import dev.starling.erldist.connection.handshake.HandshakeHandler;
import dev.starling.erldist.connection.handshake.HandshakeMessages;
import dev.starling.erldist.connection.handshake.HandshakePeer;
import dev.starling.erldist.connection.handshake.Initiator;
import dev.starling.erldist.connection.handshake.Resumption;
import dev.starling.erldist.connection.handshake.TlsHandlers;
import dev.starling.erldist.connection.socket.Sockets;
import dev.starling.erldist.connection.socket.TcpControl;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.internal.PatientTimeout;
import dev.starling.erldist.internal.SystemErrors;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code connect}, from the address lookup to the established connection. A dial may
 * take several attempts: if it yields to a dial of the peer and that one fails, it starts again.
 *
 * <p>A node that is out of reach is tried twice for half the time, first at its last address. The
 * kernel doubles its pauses between the packets that open a socket, so a fresh socket notices
 * sooner that the link is back.
 *
 * <p>A dial of {@code host:port} takes whichever node answers there.
 */
final class Dial implements HandshakeHandler.Listener {
  private enum State {
    /** Looking up the address or connecting the socket. The peer does not know of this dial yet. */
    CONNECTING,
    /** This node has sent its name, or is about to. */
    HANDSHAKE,
    /** Waiting for the peer's own dial to establish the connection. */
    GAVE_WAY,
    OVER
  }

  private final String node;
  private final PeerTable table;
  private final DistSettings settings;
  private final boolean isProbe;
  private final BooleanSupplier isNeeded;
  private final boolean wasOutOfReach;

  /** A peer whose connection has TLS is not dialed without it, just because its link has faded. */
  private final boolean mayBePlain;

  private final CompletableFuture<Connection> result = new CompletableFuture<>();
  private Future<?> deadline;

  /** How long a dial waits for a handshake that the peer seems to have started. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private static final long CHECK_MILLIS = 250;

  private State state = State.GAVE_WAY;
  private boolean patient = true;

  /** Whether TLS failed, so that this dial continues without. */
  private boolean plain;

  /** Whether the peer has shown an outdated certificate. The dial may have gone on without TLS. */
  private boolean metOutdated;

  /** Whether the current attempt uses an address that may be outdated. */
  private boolean guessed;

  /** False after a guessed address has failed. */
  private boolean mayGuess;

  /** The cookies that the peer has not refused. */
  private List<Cookie> cookies;

  /** Whether the peer has closed a socket in answer to the last of them. */
  private boolean suspectsCookie;

  /** Number of the current attempt. Results of earlier attempts are ignored. */
  private int attempt;

  private @Nullable Channel channel;
  private DialTargets targets;
  private @Nullable Initiator initiator;

  /** The connection in favor of which a dial of {@code host:port} abandons its handshake. */
  private @Nullable TcpConnection shared;

  /** The address to which this dial moves a connection that works; null for other dials. */
  private @Nullable String movesTo;

  /**
   * @param node a node name, or {@code host:port}
   * @param isProbe whether to end with {@link ConnectFailure#LISTENING} instead of the handshake
   * @param isNeeded returns false once the connection that this dial is to replace works again
   */
  Dial(
      String node,
      PeerTable table,
      DistSettings settings,
      boolean isProbe,
      BooleanSupplier isNeeded) {
    this.isNeeded = isNeeded;
    this.wasOutOfReach = !isProbe && table.stalls().isOutOfReach(node);
    Connection old = table.connection(node);
    this.mayBePlain = settings.plainAllowed() && (old == null || !old.peer().encrypted());
    this.isProbe = isProbe;
    this.mayGuess = !isProbe;
    this.node = node;
    this.table = table;
    this.settings = settings;
    this.cookies = settings.cookies().get();
    this.targets = table.targetsOf(node);
    this.deadline = startDeadline();
  }

  private Future<?> startDeadline() {
    return PatientTimeout.start(
        settings.eventLoop(),
        settings.connectTimeout().plus(settings.handshakeTimeout()),
        this::timedOut);
  }

  String node() {
    return node;
  }

  CompletionStage<Connection> result() {
    return result.minimalCompletionStage();
  }

  /**
   * Returns whether the peer knows of this dial, so that a dial of its own would collide with it.
   */
  boolean isKnownToPeer() {
    return state == State.HANDSHAKE && isEncryptedIfWanted();
  }

  boolean hasSocket() {
    return state == State.HANDSHAKE;
  }

  /**
   * Returns whether this dial has answered the challenge of a node, and awaits the last message.
   */
  boolean isAboutToConnect(String other) {
    return hasSocket() && initiator != null && initiator.hasAnswered(other);
  }

  private boolean isEncryptedIfWanted() {
    Channel opened = channel;
    SslHandler tls = opened == null ? null : opened.pipeline().get(SslHandler.class);
    return tls == null || tls.handshakeFuture().isSuccess();
  }

  /** Makes this dial a move, which tries one address and begins no new connection. */
  void onlyResumeAt(String address) {
    movesTo = address;
  }

  /** The old socket has ended. A move makes way for the usual dial, unless it may be the cause. */
  void giveUpMove() {
    if (movesTo != null && !isAboutToConnect(node)) {
      end(ConnectFailure.LOCAL, "its connection has lost its socket");
    }
  }

  /** Starts the first attempt, or the next one after {@link #yieldToPeer}. */
  void attempt() {
    if (state != State.GAVE_WAY) {
      return;
    }
    targets =
        movesTo == null
            ? table.targetsOf(node)
            : new DialTargets(table.addresses(), List.of(movesTo), false, null);
    InetSocketAddress guess =
        mayGuess && !HostPort.isAddress(targets.destination()) ? guess() : null;
    guessed = guess != null || (mayGuess && wasOutOfReach);
    lookUp(guess);
  }

  private void lookUp(@Nullable InetSocketAddress guess) {
    state = State.CONNECTING;
    int current = ++attempt;
    table.admission().expectPartner(node);
    (guess != null ? CompletableFuture.completedStage(List.of(guess)) : findAddresses())
        .whenCompleteAsync(
            (found, problem) -> {
              if (state == State.CONNECTING && attempt == current) {
                resolved(found, problem);
              }
            },
            settings.eventLoop());
  }

  /**
   * An owner that dials a {@code host:port} again that has led to a connection wants another node.
   * Any other caller may just want to be sure of the connection, and gets the same one.
   */
  private CompletionStage<List<InetSocketAddress>> findAddresses() {
    String found = HostPort.isAddress(node) ? table.addresses().lastNodeAt(node) : null;
    return found != null
            && table.connection(found) instanceof TcpConnection existing
            && existing.hasOwner()
            && existing.destinations().contains(node)
        ? table.addresses().lookUpOthers(node)
        : table.addresses().lookUp(targets.destination(), HostPort.isAddress(node));
  }

  private @Nullable InetSocketAddress guess() {
    NodeResolver resolver = settings.resolver();
    return wasOutOfReach ? resolver.lastKnown(node) : resolver.guess(node);
  }

  /**
   * Returns whether this dial still yields to an inbound handshake. Such a handshake may come from
   * someone else who uses the peer's name.
   */
  boolean yieldsToPeer() {
    return patient;
  }

  /** Abandons the current attempt in favor of a dial by the peer, for a limited time. */
  void yieldToPeer() {
    state = State.GAVE_WAY;
    abandonChannel();
    waitForPeer();
  }

  /**
   * Schedules the next attempt, in case the peer's own dial does not establish a connection soon.
   */
  void waitForPeer() {
    int waiting = attempt;
    Future<?> timer =
        PatientTimeout.start(
            settings.eventLoop(),
            PATIENCE,
            () -> {
              if (attempt == waiting) {
                patient = false;
                attempt();
              }
            });
    var unused = result.whenComplete((connection, failure) -> timer.cancel(false));
  }

  /** Stops opening a socket as soon as the old one works, since each attempt loads the link. */
  void endOnceNeedless() {
    Runnable check =
        () -> {
          if (state == State.CONNECTING && !isNeeded.getAsBoolean()) {
            end(ConnectFailure.LOCAL, "its connection works again");
          }
        };
    Future<?> timer =
        settings
            .eventLoop()
            .scheduleWithFixedDelay(check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    var unused = result.whenComplete((connection, failure) -> timer.cancel(false));
  }

  void succeed(Connection connection) {
    over();
    result.complete(connection);
  }

  void fail(ConnectFailure failure, String message) {
    fail(new ConnectException(node, failure, message));
  }

  private void fail(ConnectException failure) {
    over();
    result.completeExceptionally(failure);
  }

  private void resolved(@Nullable List<InetSocketAddress> found, @Nullable Throwable problem) {
    targets.handleResolved(found == null ? List.of() : found);
    if (!targets.nextAddress()) {
      Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
      if (cause instanceof ConnectException known) {
        end(known.failure(), known.reason(), known.nodesFound());
      } else {
        end(
            ConnectFailure.UNREACHABLE,
            "its address cannot be resolved: " + Causes.describe(problem));
      }
    } else {
      connect();
    }
  }

  private void connect() {
    state = State.CONNECTING;
    InetSocketAddress address = targets.address();
    if (address.isUnresolved()) {
      end(ConnectFailure.UNREACHABLE, "the host " + address.getHostString() + " is not known");
      return;
    }
    table.admission().expectPartnerAt(address);
    long startNanos = System.nanoTime();
    Bootstrap client = SocketTransport.client(settings.eventLoop());
    table
        .stalls()
        .segmentBytes(table.stalls().segmentBytes(node).isPresent() ? node : targets.destination())
        .ifPresent(bytes -> TcpControl.of(settings.eventLoop()).limitSegments(client, bytes));
    long timeoutMillis =
        Math.min(
            targets.limitMillis(), settings.connectTimeout().toMillis() / (wasOutOfReach ? 2 : 1));
    ChannelFuture connecting =
        client
            .disableResolver()
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.max(1, timeoutMillis))
            .handler(new ChannelInboundHandlerAdapter())
            .connect(address);
    Channel opened = connecting.channel();
    channel = opened;
    connecting.addListener(done -> {
      if (channel != opened) {
        Sockets.close(opened);
      } else if (done.isSuccess()) {
        connected(opened, (System.nanoTime() - startNanos) / 1_000_000);
      } else {
        connectFailed(address, done.cause());
      }
    });
  }

  private void connected(Channel opened, long openingMillis) {
    if (table.isConnectedToSelf(opened)) {
      end(
          ConnectFailure.WRONG_NODE,
          "is this node itself, by another name",
          List.of(settings.name().toString()));
      return;
    }
    if (isProbe) {
      end(ConnectFailure.LISTENING, "accepts connections");
      return;
    }
    if (!isNeeded.getAsBoolean()) {
      end(ConnectFailure.LOCAL, "its connection works again");
      return;
    }
    // A partner on this host dials from the same address, whichever it listens on.
    table.admission().expectPartnerAt(opened.localAddress());
    state = State.HANDSHAKE;
    Sockets.configure(opened, settings.lowWaterBytes(), settings.highWaterBytes());
    Initiator started =
        new Initiator(
            settings.self(),
            HostPort.isAddress(node) ? null : node,
            cookies.get(0),
            table.newChallenge(),
            new ChallengeCheck(opened),
            this::answerAlive);
    initiator = started;
    started.use(table.resumptionOn(opened));
    Duration timeout = settings.handshakeTimeout();
    Duration firstTimeout = timeout;
    TlsHandlers tls = table.tls();
    if (tls != null && !plain) {
      tls.dial(opened, started, targets.hostPort());
      firstTimeout = tls.firstTimeout(openingMillis, timeout);
    }
    opened.pipeline().addLast(new HandshakeHandler(started, this, firstTimeout, timeout));
  }

  /**
   * Returns whether to go on with a peer that has a connection to this node. An Erlang node then
   * drops that connection before it tells its name, so two of its addresses would take turns.
   */
  private boolean answerAlive() {
    String expected = HostPort.isAddress(node) ? table.addresses().lastNodeAt(node) : null;
    if (expected != null
        && table.connection(expected) instanceof TcpConnection existing
        && !existing.isResumable()) {
      shared = existing;
      return false;
    }
    return table.hasRoomFor(node) && isNeeded.getAsBoolean();
  }

  private final class ChallengeCheck implements Initiator.Check {
    private final Channel opened;

    ChallengeCheck(Channel opened) {
      this.opened = opened;
    }

    @Override
    public void accept(HandshakeMessages.Challenge message) throws HandshakeException {
      checkChallenge(opened, message);
    }

    @Override
    public void verifyOther(String name) throws HandshakeException {
      TlsHandlers tls = table.tls();
      if (tls == null || targets.hostPort() == null) {
        return;
      }
      if (!NodeName.isValid(name)) {
        throw new HandshakeException(ConnectFailure.PROTOCOL_ERROR, "the peer has no valid name");
      }
      tls.verifyDialed(opened, name, targets.hostPort());
    }
  }

  private void checkChallenge(Channel opened, HandshakeMessages.Challenge message)
      throws HandshakeException {
    table.checkChallenge(opened, message, targets.hostPort());
    if (HostPort.isAddress(node)
        && table.connection(message.peer().node()) instanceof TcpConnection existing) {
      if (!existing.isWith(message.peer(), PeerTable.isEncrypted(opened))) {
        throw new HandshakeException(
            ConnectFailure.WRONG_NODE,
            existing.peer().node()
                + " is connected already, as another process or with other encryption");
      }
      // Otherwise the peer may have dropped the connection, see answerAlive.
      if (existing.isResumable() || !Objects.requireNonNull(initiator).peerHasConnection()) {
        shared = existing;
        throw new HandshakeException(ConnectFailure.LOCAL, "this node is connected already");
      }
    }
    if (movesTo != null
        && !(table.connection(node) instanceof TcpConnection moving
            && moving.ledgerFor(message.peer(), PeerTable.isEncrypted(opened)) != null)) {
      throw new HandshakeException(ConnectFailure.LOCAL, "the connection cannot resume there");
    }
    if ((movesTo != null || table.isInterrupted(node))
        && !Objects.requireNonNull(initiator).peerHasConnection()) {
      // It may have closed on purpose, so the owner of this endpoint decides about a new one.
      throw new HandshakeException(ConnectFailure.LOCAL, "the peer has ended the connection");
    }
  }

  private void connectFailed(InetSocketAddress target, Throwable cause) {
    String address =
        NetUtil.toSocketAddressString(
            NetUtil.toAddressString(target.getAddress()), target.getPort());
    if (cause instanceof ConnectTimeoutException) {
      end(
          ConnectFailure.TIMEOUT,
          "no answer from "
              + address
              + "; the host may be off or out of range. If it is not, open this port in the firewalls between the hosts");
    } else if (SystemErrors.isRefused(cause)) {
      end(ConnectFailure.REFUSED, address + " refused the connection");
    } else {
      // Netty appends the address.
      String why = Causes.describe(cause).replace(": " + target, "");
      end(ConnectFailure.UNREACHABLE, address + " cannot be reached: " + why);
    }
  }

  @Override
  public void established(
      ChannelHandlerContext context, HandshakePeer peer, Resumption resumption, Duration took) {
    if (channel == context.channel()) {
      channel = null;
      targets.handleWorked(peer.node());
      table.established(context, peer, resumption, targets.destination(), took);
      if (HostPort.isAddress(node) && state != State.OVER) {
        endWith(table.connection(peer.node()));
      }
    } else {
      Sockets.close(context.channel());
    }
  }

  @Override
  public void failed(ChannelHandlerContext context, ConnectFailure failure, String message) {
    if (channel != context.channel()) {
      return;
    }
    if (shared != null) {
      targets.handleWorked(shared.peer().node());
      shared.addDestination(node);
      endWith(shared);
      return;
    }
    metOutdated |= failure == ConnectFailure.TLS_OUTDATED;
    boolean isTlsStalled = failure == ConnectFailure.TLS_STALLED && !mayBePlain;
    if (failure == ConnectFailure.STALLED || isTlsStalled) {
      table.stalls().handleHandshakeStalled(node, table.tls() != null && !plain);
    }
    if (failure == ConnectFailure.TLS_BUSY) {
      end(ConnectFailure.UNREACHABLE, message); // No refusal, so a resumption keeps trying.
    } else if (deadline.isDone()) {
      end(failure, message);
    } else if (failure == ConnectFailure.ALREADY_CONNECTED) {
      yieldToPeer();
    } else if (failure.isOfTls() && mayBePlain && !plain && !guessed) {
      table.tlsFailed(node, message);
      plain = true;
      connect();
    } else if (failure == ConnectFailure.COOKIE_REJECTED && cookies.size() > 1) {
      cookies = cookies.subList(1, cookies.size());
      connect();
    } else if (failure == ConnectFailure.COOKIE_REJECTED
        && !suspectsCookie
        && Objects.requireNonNull(initiator).wasClosedByPeer()) {
      // A peer rejects a cookie by closing the socket, but so does one that ends at this moment.
      suspectsCookie = true;
      connect();
    } else {
      String other = initiator == null ? null : initiator.answeredAs();
      end(failure, message, other == null ? List.of() : List.of(other));
    }
  }

  /** Ends a dial of {@code host:port}, which the table does not know under its peer's name. */
  private void endWith(@Nullable Connection connection) {
    table.dialEnded(this);
    table.stalls().handleConnected(node);
    if (connection == null) {
      fail(ConnectFailure.LOCAL, "this node has not kept the connection");
    } else {
      succeed(connection);
    }
  }

  private void timedOut() {
    guessed = false;
    if (state == State.GAVE_WAY) {
      end(
          ConnectFailure.ALREADY_CONNECTED,
          "the peer's own dial established no connection in time");
    } else if (state != State.HANDSHAKE) { // A handshake has its own timer.
      end(ConnectFailure.TIMEOUT, "no connection in time");
    }
  }

  private void end(ConnectFailure failure, String message) {
    end(failure, message, List.of());
  }

  private void end(ConnectFailure failure, String message, List<String> nodesThere) {
    if (movesTo != null) {
      // An interruption that waits for this dial must not take its end for a refusal.
      table.dialEnded(this);
      fail(ConnectFailure.UNREACHABLE, message);
      return;
    }
    boolean isClosed = failure == ConnectFailure.CLOSED || failure == ConnectFailure.TLS_CLOSED;
    // The rejection of an attempt without TLS only follows from the outdated certificate.
    ConnectFailure kind =
        metOutdated && DialTargets.isRejection(failure) ? ConnectFailure.TLS_OUTDATED : failure;
    metOutdated = false;
    ConnectException outcome =
        isClosed && targets.hostPort() != null
            ? new ConnectException(
                node,
                ConnectFailure.CLOSED,
                "if this is a load balancer, it may have no running base: " + message)
            : new ConnectException(node, kind, message, nodesThere);
    boolean isOfAddress =
        failure != ConnectFailure.LOCAL
            && failure != ConnectFailure.LISTENING
            && failure != ConnectFailure.ALREADY_CONNECTED;
    if (isOfAddress) {
      outcome = targets.handleFailed(outcome);
      if (targets.hasMore()) {
        tryNextTarget();
        return;
      }
    }
    boolean isDisplaced = isOfAddress && targets.hasMetAnotherNode();
    if (guessed && isOfAddress && !isDisplaced) {
      mayGuess = false;
      state = State.GAVE_WAY;
      abandonChannel();
      attempt();
      return;
    }
    table.dialEnded(this);
    table.stalls().handleDialFailed(node, outcome.failure());
    fail(outcome);
    if (isDisplaced && isNeeded.getAsBoolean()) {
      table.handleDisplaced(node);
    }
  }

  private void tryNextTarget() {
    abandonChannel();
    deadline.cancel(false);
    deadline = startDeadline();
    plain = false;
    suspectsCookie = false;
    cookies = settings.cookies().get();
    if (targets.nextAddress()) {
      connect();
    } else {
      targets.nextDestination();
      lookUp(null);
    }
  }

  private void over() {
    state = State.OVER;
    deadline.cancel(false);
    abandonChannel();
  }

  private void abandonChannel() {
    Channel abandoned = channel;
    if (abandoned != null) {
      channel = null;
      Sockets.close(abandoned);
    }
  }
}
