package dev.starling.discovery.gossip;

/** Counters of a running {@link Gossip} strategy. */
public enum GossipCount {
  /** Heartbeats sent. */
  SENT,
  /** Heartbeats that could not be sent. */
  NOT_SENT,
  /** Valid heartbeats of other nodes. */
  HEARD,
  /** Heartbeats of this node that it received itself. */
  OWN,
  /** Datagrams that are not heartbeats. */
  MALFORMED,
  /** Datagrams that were not encrypted with the key of this node, or have a wrong time. */
  WRONG_SECRET,
  /** Heartbeats of nodes with another cookie. */
  WRONG_COOKIE,
  /** Heartbeats without a proof, which BEAM nodes send. */
  UNPROVEN,
  /** Heartbeats whose node name cannot be reached from this host. */
  UNREACHABLE,
  /** Datagrams received on an interface that is not in use. */
  WRONG_INTERFACE,
  /** Heartbeats that were not reported because there are too many node names. */
  POSTPONED
}
