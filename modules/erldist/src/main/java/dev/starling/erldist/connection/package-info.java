/**
 * Connections of the distribution protocol: handshake, frames, ticks, and the resolution of
 * simultaneous dials. This package handles bytes and control messages, but not processes.
 *
 * <p>Only the name of a node is API. The work is done in the packages below this one, each of which
 * uses only those after it: {@code peer}, {@code handshake}, {@code frame}, {@code contract},
 * {@code socket}, {@code loop}.
 */
package dev.starling.erldist.connection;
