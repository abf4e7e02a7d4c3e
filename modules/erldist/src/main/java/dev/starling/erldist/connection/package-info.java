/**
 * Connections of the distribution protocol: handshake, frames, ticks, and the resolution of
 * simultaneous dials. This package handles bytes and control messages, but not processes.
 *
 * <p>This package holds the public types. The work is done in the packages below it, which are not
 * exported, and each of which uses only those after it: {@code peer}, {@code handshake}, {@code
 * frame}, {@code socket}, {@code loop}.
 */
package dev.starling.erldist.connection;
