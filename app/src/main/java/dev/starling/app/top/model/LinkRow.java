package dev.starling.app.top.model;

import dev.starling.app.client.LinkLoad;
import org.jspecify.annotations.Nullable;

/**
 * The link from the queried node to another node.
 *
 * @param rttMs median of recent round-trip times in milliseconds; null if unknown
 * @param loss 0 to 1
 * @param via the node that relays messages, null for a direct link
 */
public record LinkRow(
    String node,
    String quality,
    @Nullable Double rttMs,
    double loss,
    @Nullable String via,
    long sent,
    long dropped,
    long queued,
    LinkLoad load) {}
