package dev.starling.erldist.connection;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to the sockets of an endpoint. Certificates are signed and verified on a thread of their
 * own, because that takes milliseconds. The limit for concurrent handshakes also limits its queue.
 */
final class TlsHandlers {
  /** The time that a peer has to answer, if it may turn out not to use TLS at all. */
  private static final long PROBE_MILLIS = 2_000;

  /** Certificates take far longer on a slow link than the small packets that open a socket. */
  private static final int PROBE_ROUND_TRIPS = 20;

  private static final long IDLE_SECONDS = 10;

  private final TlsIdentity identity;
  private final boolean plainAllowed;
  private final ThreadPoolExecutor thread;

  TlsHandlers(TlsIdentity identity, boolean plainAllowed) {
    this.identity = identity;
    this.plainAllowed = plainAllowed;
    this.thread =
        new ThreadPoolExecutor(
            1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), TlsHandlers::daemon);
    thread.allowCoreThreadTimeOut(true);
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "erl-tls");
    thread.setDaemon(true);
    return thread;
  }

  /** Starts TLS on a socket that this node has opened. */
  void dial(Channel opened, Handshake handshake, @Nullable HostPort dialed) {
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
  Duration firstTimeout(long openingMillis, Duration usual) {
    Duration probe = Duration.ofMillis(PROBE_MILLIS + PROBE_ROUND_TRIPS * openingMillis);
    return plainAllowed && probe.compareTo(usual) < 0 ? probe : usual;
  }

  /** Starts TLS on a socket that a peer has opened, if the peer begins with it. */
  void accept(Channel channel, Handshake handshake) {
    channel.pipeline().addLast(new Detector(handshake));
  }

  /**
   * Checks a peer that dials, when it has sent its name.
   *
   * @throws HandshakeException if it has to be refused
   */
  void verifyDialing(Channel channel, String node) throws HandshakeException {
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
  void verifyDialed(Channel channel, String node, @Nullable HostPort dialed)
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
  void refresh() {
    thread.execute(identity::refresh);
  }

  /**
   * Reports the nodes whose certificates are revoked, on the same thread and so after a refresh.
   */
  void findRevoked(Map<String, Channel> connections, Consumer<String> revoked) {
    thread.execute(
        () -> {
          connections.forEach(
              (node, channel) -> {
                SslHandler tls = channel.pipeline().get(SslHandler.class);
                if (tls != null && identity.isRevoked(tls.engine().getSession())) {
                  revoked.accept(node);
                }
              });
        });
  }

  /** The timeout of the whole handshake limits that of TLS. */
  private SslHandler handler(SSLEngine engine, Channel channel) {
    SslHandler handler = new Tls(engine, work -> submit(new HandshakeTask(channel, work)));
    handler.setHandshakeTimeoutMillis(0);
    return handler;
  }

  /**
   * Queues a task, and drops those of closed connections. Anybody can start and abandon handshakes
   * faster than the thread completes them.
   */
  private void submit(HandshakeTask task) {
    thread
        .getQueue()
        .removeIf(queued -> queued instanceof HandshakeTask other && !other.channel.isOpen());
    thread.execute(task);
  }

  private record HandshakeTask(Channel channel, Runnable work) implements Runnable {
    @Override
    public void run() {
      if (channel.isOpen()) {
        work.run();
      }
    }
  }

  private static final class Tls extends SslHandler {
    Tls(SSLEngine engine, Executor thread) {
      super(engine, false, thread);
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

  /** Replaces itself by TLS if the first byte is that of a TLS connection. */
  private final class Detector extends ByteToMessageDecoder {
    private final Handshake handshake;

    Detector(Handshake handshake) {
      this.handshake = handshake;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.getUnsignedByte(in.readerIndex()) == Handshake.TLS_RECORD) {
        handshake.useTls();
        context.pipeline().replace(this, null, handler(identity.accept(), context.channel()));
      } else {
        context.pipeline().remove(this);
      }
    }
  }
}
