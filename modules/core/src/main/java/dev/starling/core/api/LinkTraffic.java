package dev.starling.core.api;

import java.util.OptionalLong;

/**
 * What this node has measured of its connection to another one, in the direction in which it sends.
 * Rates count the bytes in the connection, without the headers of TCP and IP.
 *
 * @param node the full name of the other node
 * @param sentBitsPerSecond what the other node has confirmed in the last seconds
 * @param rateBitsPerSecond what the link carried when it was last full; empty if it has not been
 * @param queueDelayNanos how long bytes wait in the buffers of the path, where no message can
 *     overtake them
 * @param overloaded whether more has been offered than the link carries, for 30 s or longer
 */
public record LinkTraffic(
    String node,
    long sentBitsPerSecond,
    OptionalLong rateBitsPerSecond,
    long queueDelayNanos,
    boolean overloaded) {}
