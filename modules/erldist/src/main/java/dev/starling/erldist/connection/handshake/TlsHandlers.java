package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.TlsIdentity;
import dev.starling.erldist.connection.socket.Sockets;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.FirstTlsCaller;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.support.Daemons;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to the sockets of an endpoint. Certificates are signed and verified on a thread of their
 * own, because that takes milliseconds. {@code Admission} limits its queue.
 */
public final class TlsHandlers {
  /** The time that a peer has to answer, if it may turn out not to use TLS at all. */
  private static final long PROBE_MILLIS = 2_000;

  /** Certificates take far longer on a slow link than the small packets that open a socket. */
  private static final int PROBE_ROUND_TRIPS = 20;

  private static final long IDLE_SECONDS = 10;

  /** The JDK accepts no larger message, and a caller sends only one before it is answered. */
  private static final int MAX_FIRST_BYTES = 33 << 10;

  /** The warning {@code user_canceled}. Other implementations of TLS ignore it. */
  private static final byte[] BUSY_ALERT = {21, 3, 3, 0, 2, 1, 90};

  private final TlsIdentity identity;
  private final boolean plainAllowed;
  private final ThreadPoolExecutor thread;

  /**
   * @param taskTaken runs on the thread whenever its queue has become shorter
   */
  public TlsHandlers(TlsIdentity identity, boolean plainAllowed, Runnable taskTaken) {
    this.identity = identity;
    this.plainAllowed = plainAllowed;
    this.thread =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.named("erl-tls")) {
          @Override
          protected void beforeExecute(Thread worker, Runnable task) {
            taskTaken.run();
          }
        };
    thread.allowCoreThreadTimeOut(true);
  }

  /** Returns the only answer to a caller for which this node has no time. */
  public static ByteBuf busyAlert() {
    return Unpooled.wrappedBuffer(BUSY_ALERT);
  }

  /** Starts TLS on a socket that this node has opened. */
  public void dial(Channel opened, Handshake handshake, @Nullable HostPort dialed) {
    handshake.useTls();
    SSLEngine engine = identity.dial();
    if (dialed != null && Addresses.literal(dialed.host()) == null) {
      sendServerName(engine, dialed.serverName());
    }
    opened.pipeline().addLast(handler(engine, opened));
  }

  private static void sendServerName(SSLEngine engine, String host) {
    try {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(host)));
      engine.setSSLParameters(parameters);
    } catch (IllegalArgumentException e) {
      // DNS has names that TLS cannot carry, such as those with an underscore.
    }
  }

  /**
   * Returns how long a dial waits for the first answer.
   *
   * @param openingMillis how long it took to open the socket
   */
  public Duration firstTimeout(long openingMillis, Duration usual) {
    Duration probe = Duration.ofMillis(PROBE_MILLIS + PROBE_ROUND_TRIPS * openingMillis);
    return plainAllowed && probe.compareTo(usual) < 0 ? probe : usual;
  }

  /**
   * Starts TLS on a socket that a peer has opened, if the peer begins with it.
   *
   * @param turn begins the handshake when it is this peer's turn
   */
  public void accept(Channel channel, Handshake handshake, Executor turn) {
    channel.pipeline().addLast(new Detector(handshake, turn));
  }

  /**
   * Checks a peer that dials, when it has sent its name.
   *
   * @throws HandshakeException if it has to be refused
   */
  public void verifyDialing(Channel channel, String node) throws HandshakeException {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null && !plainAllowed) {
      throw new HandshakeException(
          ConnectFailure.NOT_ALLOWED, "the peer does not use TLS, which this node requires");
    }
    verifyName(tls, node, null, ConnectFailure.NOT_ALLOWED);
  }

  /**
   * Checks a peer that this node dials, when it has sent its name.
   *
   * @throws HandshakeException if its certificate is for another node, or not for the dialed host
   */
  public void verifyDialed(Channel channel, String node, @Nullable HostPort dialed)
      throws HandshakeException {
    verifyName(channel.pipeline().get(SslHandler.class), node, dialed, ConnectFailure.TLS);
  }

  private void verifyName(
      @Nullable SslHandler tls, String node, @Nullable HostPort dialed, ConnectFailure failure)
      throws HandshakeException {
    if (tls == null) {
      return;
    }
    try {
      identity.verify(NodeName.parse(node), tls.engine().getSession());
      if (dialed != null) {
        identity.verifyHost(dialed.serverName(), tls.engine().getSession());
      }
    } catch (CertificateException e) {
      throw new HandshakeException(
          failure, "the peer's certificate is refused: " + Causes.describe(e));
    }
  }

  /** Reads the files of the identity again, off the event loop. */
  public void refresh() {
    thread.execute(identity::refresh);
  }

  /**
   * Reports the nodes whose certificates are revoked, on the same thread and so after a refresh.
   */
  public void findRevoked(Map<String, Channel> connections, Consumer<String> revoked) {
    thread.execute(() -> {
      connections.forEach((node, channel) -> {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null && identity.isRevoked(tls.engine().getSession())) {
          revoked.accept(node);
        }
      });
    });
  }

  /** The timeout of the whole handshake limits that of TLS. */
  private SslHandler handler(SSLEngine engine, Channel channel) {
    SslHandler handler = new Tls(engine, new Tasks(channel));
    handler.setHandshakeTimeoutMillis(0);
    return handler;
  }

  /** Returns for how long each task of a handshake has waited for the thread, oldest first. */
  public LongStream waitsNanos() {
    dropAbandoned();
    long nowNanos = System.nanoTime();
    return thread.getQueue().stream()
        .filter(HandshakeTask.class::isInstance)
        .mapToLong(task -> nowNanos - ((HandshakeTask) task).queuedNanos);
  }

  /** Anybody can start and abandon handshakes faster than the thread completes them. */
  private void dropAbandoned() {
    thread
        .getQueue()
        .removeIf(queued -> queued instanceof HandshakeTask task && !task.owner.channel.isOpen());
  }

  /** Passes the work of one socket to the thread. */
  private final class Tasks implements Executor {
    final Channel channel;

    /** Meanwhile, the thread holds the lock of the engine. */
    final AtomicBoolean isRunning = new AtomicBoolean();

    Tasks(Channel channel) {
      this.channel = channel;
    }

    @Override
    public void execute(Runnable work) {
      dropAbandoned();
      thread.execute(new HandshakeTask(this, work, System.nanoTime()));
    }
  }

  private record HandshakeTask(Tasks owner, Runnable work, long queuedNanos) implements Runnable {
    @Override
    public void run() {
      owner.isRunning.set(true);
      try {
        if (owner.channel.isOpen()) {
          work.run();
        }
      } finally {
        owner.isRunning.set(false);
      }
    }
  }

  private static final class Tls extends SslHandler {
    private final Tasks tasks;

    Tls(SSLEngine engine, Tasks tasks) {
      super(engine, false, tasks);
      this.tasks = tasks;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws SSLException {
      if (!handshakeFuture().isDone() && in.equals(busyAlert())) {
        in.skipBytes(in.readableBytes());
        throw new TlsFailures.BusyException();
      }
      super.decode(context, in, out);
    }

    /**
     * Leaves the engine to the garbage collector if the thread is using it. Netty would close it,
     * and the event loop would wait for its lock.
     */
    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      if (tasks.isRunning.get() && !handshakeFuture().isDone()) {
        context.fireUserEventTriggered(
            new SslHandshakeCompletionEvent(new ClosedChannelException()));
        context.fireChannelInactive();
      } else {
        super.channelInactive(context);
      }
    }

    /**
     * Closes the socket immediately if the handshake is incomplete. Netty would keep the socket
     * open for seconds to send an alert, and no limit counts such sockets.
     */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise closed) throws Exception {
      if (handshakeFuture().isDone()) {
        super.close(context, closed);
      } else {
        var unused = context.close(closed);
      }
    }

    /**
     * Drops errors that are found after the connection has closed. No handler is left for them, and
     * Netty would log each with its stack trace.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
      if (!context.isRemoved()) {
        super.exceptionCaught(context, cause);
      }
    }
  }

  /**
   * Replaces itself by TLS, in the caller's turn, if the first byte is that of a TLS connection.
   */
  private final class Detector extends ByteToMessageDecoder {
    private final Handshake handshake;
    private final Executor turn;
    private boolean hasAsked;

    Detector(Handshake handshake, Executor turn) {
      this.handshake = handshake;
      this.turn = turn;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.getUnsignedByte(in.readerIndex()) != Handshake.TLS_RECORD) {
        context.pipeline().remove(this);
      } else if (!hasAsked) {
        hasAsked = true;
        FirstTlsCaller.handleCaller();
        handshake.useTls();
        turn.execute(() -> begin(context));
      } else if (in.readableBytes() > MAX_FIRST_BYTES) {
        Sockets.close(context.channel());
      }
    }

    private void begin(ChannelHandlerContext context) {
      try {
        if (context.channel().isOpen()) {
          context.pipeline().get(HandshakeTimer.class).handleProgress();
          context.pipeline().replace(this, null, handler(identity.accept(), context.channel()));
        }
      } catch (RuntimeException e) {
        context.fireExceptionCaught(e);
      }
    }
  }
}
