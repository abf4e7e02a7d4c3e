package dev.starling.core.api;

/** The kind of a node. */
public enum PeerKind {
  /** A Starling node with a protocol version that this node supports. */
  STARLING,
  /** Any other node of the Erlang distribution protocol. */
  BEAM
}
