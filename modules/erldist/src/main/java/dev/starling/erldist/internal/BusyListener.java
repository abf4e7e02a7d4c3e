package dev.starling.erldist.internal;

/** A handler of connections, or a listener of a node, that wants to know when the node is busy. */
public interface BusyListener {
  /** A caller was closed before its TLS handshake could begin. Called on the event loop. */
  void callerTurnedAway();

  /** Input of leaves has waited that long for its turn. Called on the event loop. */
  void inputWaited(long nanos);
}
