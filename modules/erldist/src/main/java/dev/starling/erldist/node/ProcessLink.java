package dev.starling.erldist.node;

import dev.starling.erldist.term.Pid;

/**
 * The state of a link on one side (erl_dist_protocol, "New Link Protocol"). Until an unlink is
 * acknowledged, the link is inactive, and exit signals that still arrive through it are ignored.
 * Instances are compared by identity.
 */
final class ProcessLink {
  private final LocalProcess owner;
  private final PeerNode peer;
  private final Pid other;

  /** The id of the unlink that is not acknowledged yet; 0 if the link is active. */
  private long unlinkId;

  ProcessLink(LocalProcess owner, PeerNode peer, Pid other) {
    this.owner = owner;
    this.peer = peer;
    this.other = other;
  }

  LocalProcess owner() {
    return owner;
  }

  PeerNode peer() {
    return peer;
  }

  Pid other() {
    return other;
  }

  boolean isActive() {
    return unlinkId == 0;
  }

  void activate() {
    unlinkId = 0;
  }

  void deactivate(long newUnlinkId) {
    unlinkId = newUnlinkId;
  }

  boolean isAcknowledgedBy(long id) {
    return unlinkId != 0 && unlinkId == id;
  }
}
