package dev.starling.core.restricted;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.monitor.Membership;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.Problems;
import dev.starling.core.slice.Slices;
import dev.starling.crdt.CausalStore;

/** What both ends of a feed use of their node. */
public record FeedParts(
    String self,
    PeerView peers,
    Membership members,
    LinkScheduler links,
    TacticalOverlay overlay,
    Durability durability,
    Problems problems) {
  public Slices slices() {
    return peers.slices();
  }

  public StampedWrites writes() {
    return overlay.stamped();
  }

  public CausalStore<OverlayKey, Value.Dictionary> store() {
    return overlay.staged();
  }
}
