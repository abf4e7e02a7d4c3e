/**
 * Keeps at most one connection to each other node: dials, admits callers, and moves a connection to
 * another socket when its own fails. All of it runs on the event loop.
 */
package dev.starling.erldist.connection.peer;
