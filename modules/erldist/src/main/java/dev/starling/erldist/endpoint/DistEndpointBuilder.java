package dev.starling.erldist.endpoint;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.DistHandler;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.TlsIdentity;
import dev.starling.erldist.connection.peer.DistSettings;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link DistEndpoint}. Each method throws an {@link IllegalArgumentException} that
 * names the accepted range if its value is invalid.
 */
public final class DistEndpointBuilder {
  private static final int LARGEST_FRAME_BYTES = 1 << 30;
  private static final Duration LONGEST = Duration.ofDays(1);

  private final NodeName name;
  private final NodeResolver resolver;
  private final EventLoop eventLoop;
  private final DistHandler handler;

  private Supplier<List<Cookie>> cookies;
  private @Nullable TlsIdentity tls;
  private boolean plainAllowed;
  private boolean hidden;
  private long creation = 1;
  private InetSocketAddress listenAddress =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private Duration connectTimeout = Duration.ofSeconds(7);
  private Duration handshakeTimeout = Duration.ofSeconds(7);
  private Duration tickTime = Duration.ofSeconds(60);
  private Duration resumeWithin = Duration.ZERO;
  private int maxFrameBytes = 128 << 20;
  private long maxUnfinishedBytes = 512L << 20;
  private int maxHandshakes = 256;
  private int maxConnections = 4_096;
  private int maxPendingBytes = 256 << 20;
  private long maxTotalPendingBytes = 1L << 30;
  private int lowWaterBytes = 128 << 10;
  private int highWaterBytes = 1 << 20;

  DistEndpointBuilder(
      NodeName name,
      Cookie cookie,
      NodeResolver resolver,
      EventLoop eventLoop,
      DistHandler handler) {
    this.name = name;
    this.cookies = () -> List.of(cookie);
    this.resolver = resolver;
    this.eventLoop = eventLoop;
    this.handler = handler;
  }

  /**
   * The cookies that are valid at the moment, at least one, instead of the one that never changes.
   * This node proves the first one to peers that it dials, and the others to those that refuse it.
   * Called for each handshake; must not block.
   */
  public DistEndpointBuilder cookies(Supplier<List<Cookie>> value) {
    cookies = value;
    return this;
  }

  /**
   * Encrypts all connections as Erlang's {@code inet_tls_dist} does. Both sides need a certificate.
   * Default: plain TCP.
   */
  public DistEndpointBuilder tls(TlsIdentity value) {
    tls = value;
    return this;
  }

  /**
   * Whether to connect without TLS if TLS fails, and to accept peers without TLS. Protects against
   * nobody, but lets the nodes of a cluster change to TLS one by one. Default: false.
   */
  public DistEndpointBuilder plainAllowed(boolean value) {
    plainAllowed = value;
    return this;
  }

  /**
   * Whether the node is hidden, that is, absent from {@code nodes()} of its peers. Default: false.
   */
  public DistEndpointBuilder hidden(boolean value) {
    hidden = value;
    return this;
  }

  /**
   * Distinguishes this incarnation of the node from others with the same name: 1 to 2^32-1.
   * Default: 1.
   */
  public DistEndpointBuilder creation(long value) {
    creation = check("creation", value, 1, 0xffff_ffffL);
    return this;
  }

  /**
   * The address to listen on; port 0 selects a free port. Default: a free port of the loopback
   * address.
   */
  public DistEndpointBuilder listenAddress(InetSocketAddress value) {
    listenAddress = value;
    return this;
  }

  /** Timeout for looking up a node's address and connecting to its port. Default: 7 s. */
  public DistEndpointBuilder connectTimeout(Duration value) {
    connectTimeout = check("connectTimeout", value);
    return this;
  }

  /**
   * How long a handshake may make no progress. It may take eight times as long in all. Default: 7
   * s, the same as Erlang's {@code net_setuptime}. Delays of the event loop do not count.
   */
  public DistEndpointBuilder handshakeTimeout(Duration value) {
    handshakeTimeout = check("handshakeTimeout", value);
    return this;
  }

  /**
   * Erlang's {@code net_ticktime}: a connection is closed when nothing was received from the peer
   * for this long, or up to a quarter longer. All nodes should use about the same value. Default:
   * 60 s.
   */
  public DistEndpointBuilder tickTime(Duration value) {
    tickTime = check("tickTime", value);
    return this;
  }

  /**
   * Lets connections outlast outages of up to this length. If the peer has this option too, a
   * connection resumes on a new socket after a reset or {@link DistEndpoint#reconnect}, and loses
   * nothing. The socket to any other peer gets this long to recover before {@code reconnect}
   * replaces it. The tick time still ends a silent connection. Default: a connection ends with its
   * socket.
   */
  public DistEndpointBuilder resumeWithin(Duration value) {
    resumeWithin = check("resumeWithin", value);
    return this;
  }

  /**
   * Maximum size of a frame, and of a message whether it is sent in one frame or in fragments, in
   * bytes. A larger inbound frame closes the connection; a larger inbound message in fragments is
   * dropped. Default: 128 MiB.
   */
  public DistEndpointBuilder maxFrameBytes(int value) {
    maxFrameBytes = (int) check("maxFrameBytes", value, 1, LARGEST_FRAME_BYTES);
    return this;
  }

  /**
   * Memory for inbound messages of all peers that are incomplete or not decoded yet, in bytes. One
   * peer can use half of it, or enough for one message of the maximum size. A message that does not
   * fit is dropped and counted. A decoded term takes at most about as much memory again. Default:
   * 512 MiB.
   */
  public DistEndpointBuilder maxUnfinishedBytes(long value) {
    maxUnfinishedBytes = check("maxUnfinishedBytes", value, 1, Long.MAX_VALUE);
    return this;
  }

  /**
   * Maximum number of inbound handshakes in progress, and likewise of dials. At the limit, a new
   * inbound handshake replaces the oldest one of the host that has the most, and a new dial fails.
   * Default: 256.
   */
  public DistEndpointBuilder maxHandshakes(int value) {
    maxHandshakes = (int) check("maxHandshakes", value, 1, Integer.MAX_VALUE);
    return this;
  }

  /**
   * Maximum number of established connections. At the limit, inbound handshakes are refused and
   * dials fail. Default: 4,096.
   */
  public DistEndpointBuilder maxConnections(int value) {
    maxConnections = (int) check("maxConnections", value, 1, Integer.MAX_VALUE);
    return this;
  }

  /**
   * Maximum number of unsent bytes for one peer. Sending while there are more closes the connection
   * with {@link CloseReason#OVERFLOW}, so the last message may exceed the limit. Default: 256 MiB,
   * which is two messages of the maximum size.
   */
  public DistEndpointBuilder maxPendingBytes(int value) {
    maxPendingBytes = (int) check("maxPendingBytes", value, 1, Integer.MAX_VALUE);
    return this;
  }

  /**
   * Maximum number of unsent bytes for all peers together. While there are more, sending on a
   * connection above its high-water mark closes that connection with {@link CloseReason#OVERFLOW}.
   * Default: 1 GiB.
   */
  public DistEndpointBuilder maxTotalPendingBytes(long value) {
    maxTotalPendingBytes = check("maxPendingBytesOfAll", value, 1, Long.MAX_VALUE);
    return this;
  }

  /**
   * {@link Connection#isWritable()} becomes false when the unsent bytes exceed {@code high}, and
   * true again when they fall below {@code low}. Default: 128 KiB and 1 MiB.
   */
  public DistEndpointBuilder waterMarks(int low, int high) {
    lowWaterBytes = (int) check("low water mark", low, 0, high);
    highWaterBytes = high;
    return this;
  }

  /**
   * Returns the endpoint, which does nothing until it is started.
   *
   * @throws IllegalArgumentException if options contradict each other
   */
  public DistEndpoint build() {
    if (maxPendingBytes < highWaterBytes) {
      throw new IllegalArgumentException(
          "maxPendingBytes is at least the high water mark of "
              + highWaterBytes
              + ", got "
              + maxPendingBytes);
    }
    return new DistEndpoint(
        new DistSettings(
            name,
            cookies,
            hidden,
            creation,
            listenAddress,
            resolver,
            eventLoop,
            handler,
            tls,
            plainAllowed,
            connectTimeout,
            handshakeTimeout,
            tickTime,
            resumeWithin,
            maxFrameBytes,
            maxUnfinishedBytes,
            maxHandshakes,
            maxConnections,
            maxPendingBytes,
            maxTotalPendingBytes,
            lowWaterBytes,
            highWaterBytes));
  }

  private static long check(String what, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(what + " is " + least + " to " + most + ", got " + value);
    }
    return value;
  }

  private static Duration check(String what, Duration value) {
    if (value.isNegative() || value.isZero() || value.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          what + " is more than zero and at most " + LONGEST + ", got " + value);
    }
    return value;
  }
}
