/**
 * What happens on a new socket before its first frame: TLS, names, cookies, and the agreement to
 * resume. Whether a peer gets a connection is decided in {@code peer}.
 */
package dev.starling.erldist.connection.handshake;
