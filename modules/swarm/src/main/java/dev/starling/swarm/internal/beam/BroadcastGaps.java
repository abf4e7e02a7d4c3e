package dev.starling.swarm.internal.beam;

import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.connection.CloseReason;
import dev.starling.erldist.connection.PeerInfo;
import dev.starling.erldist.node.NodeListener;
import java.util.Map;

/**
 * Notices when broadcasts of other nodes may have been lost. A connection that is closed may belong
 * to a node that has exited, which loses nothing. So that gap is known only when the same process
 * connects again.
 */
final class BroadcastGaps implements NodeListener {
  private static final int MAX_NODES = 4_096;

  private final Runnable missed;
  private final Map<String, Long> disconnectedCreations = new BoundedMap<>(MAX_NODES, false);

  BroadcastGaps(Runnable missed) {
    this.missed = missed;
  }

  @Override
  public void up(PeerInfo peer) {
    Long before = disconnectedCreations.remove(peer.node());
    if (before != null && before == peer.creation()) {
      missed.run();
    }
  }

  @Override
  public void down(PeerInfo peer, CloseReason reason) {
    if (!peer.visible()) {
      return; // Hidden nodes share no process groups.
    }
    disconnectedCreations.put(peer.node(), peer.creation());
    switch (reason) {
      case UNREACHABLE, TICK_TIMEOUT, PROTOCOL_ERROR, OVERFLOW, REPLACED -> missed.run();
      case REMOTE_CLOSED, RESET, LOCAL -> {}
    }
  }
}
