package dev.starling.core.api;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the link to another node.
 *
 * @param node the full name of the other node
 * @param quality how good the link is
 * @param rttNanos median of the last five round-trip times, in nanoseconds, without the time in
 *     queues that the swarm's own traffic causes; empty if none was measured
 * @param loss share of the last 60 pings that were lost, 0 to 1; an outage that is over counts as
 *     one
 * @param via the node that relays messages to the other node; null if they are sent directly, or if
 *     there is no path
 * @param sent number of messages written to a connection, including retries
 * @param dropped number of messages that were dropped or rejected
 * @param queued number of messages that wait, including critical ones that were sent and not
 *     acknowledged yet
 */
public record Link(
    String node,
    LinkQuality quality,
    OptionalLong rttNanos,
    double loss,
    @Nullable String via,
    long sent,
    long dropped,
    int queued) {}
