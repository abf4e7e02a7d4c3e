package dev.starling.swarm.internal.beam;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.SwarmEvent.NodeDown;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.NodeListener;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.security.Permissions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Notices when broadcasts of other nodes may have been lost. A connection that is closed may belong
 * to a node that has exited, which loses nothing. So that gap is known only when the same process
 * connects again, or when the node is down because of its silence.
 */
final class BroadcastGaps implements NodeListener {
  private static final int MAX_NODES = 4_096;

  private final Permissions permissions;
  private final Runnable missed;
  private final Map<String, Long> disconnectedCreations = new BoundedMap<>(MAX_NODES, false);

  private BroadcastGaps(Permissions permissions, Runnable missed) {
    this.permissions = permissions;
    this.missed = missed;
  }

  /** Calls {@code missed} on the event loop for each gap, as long as the node runs. */
  static void watch(ErlNode node, EventHub events, Permissions permissions, Runnable missed) {
    BroadcastGaps gaps = new BroadcastGaps(permissions, missed);
    node.addListener(gaps);
    var unused =
        events.subscribe(
            event -> event instanceof NodeDown down && down.reason() == DownReason.TIMEOUT,
            event -> {
              if (event instanceof NodeDown down) {
                node.eventLoop()
                    .execute(() -> gaps.handleTimedOut(down.node(), node.connection(down.node())));
              }
            });
  }

  /** The verdict can arrive before or after the end of the connection. */
  private void handleTimedOut(String node, @Nullable Connection connection) {
    if (disconnectedCreations.containsKey(node)
        || (connection != null && sharesGroups(connection.peer()))) {
      missed.run();
    }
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
    if (!sharesGroups(peer)) {
      return;
    }
    disconnectedCreations.put(peer.node(), peer.creation());
    switch (reason) {
      case UNREACHABLE, TICK_TIMEOUT, PROTOCOL_ERROR, OVERFLOW, REPLACED -> missed.run();
      case REMOTE_CLOSED, RESET, LOCAL -> {}
    }
  }

  private boolean sharesGroups(PeerInfo peer) {
    return peer.visible() && !permissions.screens(peer.node());
  }
}
