/**
 * Connections of the distribution protocol: handshake, frames, ticks, and the resolution of
 * simultaneous dials. This package handles bytes and control messages, but not processes.
 */
package dev.starling.erldist.connection;
