package dev.starling.erldist.connection.contract;

import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * The peer of a connection, as identified by the handshake.
 *
 * @param node the full node name
 * @param flags the peer's {@link DistFlags}, 64 bits, with the flags that {@link
 *     DistFlags#MANDATORY_25_DIGEST} implies
 * @param creation the peer's creation, unsigned 32 bits; changes with each restart
 * @param visible whether each node appears in the other's {@code nodes()}, that is, neither is
 *     hidden
 * @param dialed whether this side opened the connection
 * @param encrypted whether the connection uses TLS, so that certificates have proven both names
 * @param handshake how long the handshake took. It proves that the peer was running when it began,
 *     but not that the peer is still running, because its last message may have been delayed
 */
public record PeerInfo(
    String node,
    long flags,
    long creation,
    boolean visible,
    boolean dialed,
    boolean encrypted,
    InetSocketAddress address,
    Duration handshake) {}
