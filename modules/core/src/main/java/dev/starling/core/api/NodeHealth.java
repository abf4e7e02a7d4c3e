package dev.starling.core.api;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of what this node knows about another one.
 *
 * @param node the full node name
 * @param kind whether it is a Starling node or another node of the distribution protocol
 * @param status whether this node considers it alive
 * @param incarnation distinguishes its process from earlier ones with the same node name; usually
 *     its start time in microseconds since the epoch. Empty for nodes that are not Starling nodes
 * @param creation the node's creation in the distribution protocol, unsigned 32 bits
 * @param connected whether this node has a connection to it
 * @param via the member that last reported it alive; null if it last answered this node itself
 * @param joinedAtMillis when it became a member, in milliseconds since the epoch
 * @param lastSeenMillis when it was last known to be alive, directly or {@code via} another member,
 *     in milliseconds since the epoch
 * @param rtt its last round-trip times
 * @param loss share of the last 60 pings that were not answered within 5 s, 0 to 1
 */
public record NodeHealth(
    String node,
    PeerKind kind,
    NodeStatus status,
    OptionalLong incarnation,
    long creation,
    boolean connected,
    @Nullable String via,
    long joinedAtMillis,
    long lastSeenMillis,
    Rtt rtt,
    double loss) {}
