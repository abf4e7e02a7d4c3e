package dev.starling.erldist.connection.handshake;

/**
 * The identity that a node sends in a handshake.
 *
 * @param flags with the flags that {@code DistFlags.MANDATORY_25_DIGEST} implies
 * @param creation unsigned 32 bits
 */
public record HandshakePeer(String node, long flags, long creation) {}
