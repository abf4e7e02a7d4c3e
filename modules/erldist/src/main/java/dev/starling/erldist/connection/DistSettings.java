package dev.starling.erldist.connection;

import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link DistEndpoint}; {@link DistEndpointBuilder} describes each of them. */
record DistSettings(
    NodeName name,
    Supplier<List<Cookie>> cookies,
    boolean hidden,
    long creation,
    InetSocketAddress listenAddress,
    NodeResolver resolver,
    EventLoop eventLoop,
    DistHandler handler,
    @Nullable TlsIdentity tls,
    boolean plainAllowed,
    Duration connectTimeout,
    Duration handshakeTimeout,
    Duration tickTime,
    Duration resumeWithin,
    int maxFrameBytes,
    long maxUnfinishedBytes,
    int maxHandshakes,
    int maxConnections,
    int maxPendingBytes,
    long maxTotalPendingBytes,
    int lowWaterBytes,
    int highWaterBytes) {

  /** Returns the name, flags and creation that this node sends in a handshake. */
  HandshakePeer self() {
    return new HandshakePeer(
        name.toString(), hidden ? DistFlags.HIDDEN : DistFlags.VISIBLE, creation);
  }
}
