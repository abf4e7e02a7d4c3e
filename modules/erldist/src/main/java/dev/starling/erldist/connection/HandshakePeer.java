package dev.starling.erldist.connection;

/**
 * The identity that a node sends in a handshake.
 *
 * @param flags with the flags that {@link DistFlags#MANDATORY_25_DIGEST} implies
 * @param creation unsigned 32 bits
 */
record HandshakePeer(String node, long flags, long creation) {}
