/**
 * The stream of an established connection: reads and writes frames and fragments, and keeps what a
 * resumed stream has to repeat. Knows nothing of handshakes or of other connections.
 */
package dev.starling.erldist.connection.frame;
