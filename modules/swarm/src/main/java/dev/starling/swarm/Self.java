package dev.starling.swarm;

/**
 * The identity of this node.
 *
 * @param name the full node name, {@code name@host}
 * @param version the version of Starling
 * @param incarnation tells restarts of the node apart; a later start has a higher number, usually
 *     its time in microseconds since the epoch
 * @param creation tells restarts apart in Erlang's distribution protocol; unsigned 32 bits
 * @param hidden whether the node is absent from {@code nodes()} on other nodes
 * @param port the TCP port for connections of other nodes
 * @param startedAtMillis start time, milliseconds since the epoch
 */
public record Self(
    String name,
    String version,
    long incarnation,
    long creation,
    boolean hidden,
    int port,
    long startedAtMillis) {}
