package dev.starling.core.link;

import dev.starling.core.message.LinkMessage.Load;
import dev.starling.core.port.Now;

/**
 * Remembers which links near a node have lately had one kind of load. Marks carry it no further
 * than to the neighbors of both ends, which may use the same radio.
 */
final class Loads {
  /** Load is remembered for as long as it affects the round trips that classify a link. */
  private static final long MEMORY_NANOS = 6_000_000_000L;

  /** Something that is forgotten after that time. */
  static final class Recent {
    private boolean happened;
    private long atNanos;

    void note(Now now) {
      happened = true;
      atNanos = now.nanos();
    }

    boolean holds(Now now) {
      return happened && now.nanos() - atNanos < MEMORY_NANOS;
    }
  }

  private final Recent nearby = new Recent();

  /** The link of this node that was loaded last, and the last load of any other one. */
  private String lastPeer = "";

  private Recent last = new Recent();
  private Recent other = new Recent();

  /** Takes what this node has seen of its link to a peer, or what that peer tells. */
  void handle(Now now, String peer, Load load) {
    if (load == Load.NEARBY) {
      nearby.note(now);
    } else if (load == Load.HERE) {
      if (!peer.equals(lastPeer)) {
        other = last;
        last = new Recent();
        lastPeer = peer;
      }
      last.note(now);
    }
  }

  /** Returns what a mark tells a peer. If both kinds hold, the marks take turns. */
  Load tell(Now now, String peer, boolean here, long mark) {
    boolean beside = isBeside(now, peer);
    if (here && !(beside && mark % 2 == 0)) {
      return Load.HERE;
    }
    return beside ? Load.NEARBY : Load.NONE;
  }

  private boolean isBeside(Now now, String peer) {
    return (peer.equals(lastPeer) ? other : last).holds(now);
  }

  /** Returns whether any link is loaded, other than that to a peer. */
  boolean isElsewhere(Now now, String peer) {
    return isBeside(now, peer) || nearby.holds(now);
  }

  boolean isAtThisNode(Now now) {
    return last.holds(now);
  }

  boolean isAnywhere(Now now) {
    return last.holds(now) || nearby.holds(now);
  }
}
