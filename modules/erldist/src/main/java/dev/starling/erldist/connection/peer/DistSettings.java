package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.DistHandler;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.TlsIdentity;
import dev.starling.erldist.connection.handshake.HandshakePeer;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of a {@code DistEndpoint}; {@code DistEndpointBuilder} describes each of them. */
public record DistSettings(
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
