package dev.starling.core.overlay.catchup;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.SyncPeer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The requests for a snapshot that wait for a place, at most one for each connection.
 *
 * <p>A receiver that hears nothing withdraws its request and sends a new one. Its position in the
 * queue therefore outlasts the request, or newcomers would overtake those that wait longest. It
 * ends with a complete transfer, or members that need one snapshot after another would keep all
 * places.
 */
final class WaitingRequests {
  record Request(SyncPeer peer, OverlayMessage.Fetch message) {}

  private final Map<SyncPeer, Long> positions = new HashMap<>();
  private final TreeMap<Long, Request> requests = new TreeMap<>();
  private long lastPosition;

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /** Replaces an earlier request of the same member. */
  void put(Request request) {
    requests.put(positions.computeIfAbsent(request.peer(), first -> ++lastPosition), request);
  }

  /** Removes and returns the first request. There must be one. */
  Request takeFirst() {
    return requests.pollFirstEntry().getValue();
  }

  void withdraw(SyncPeer peer) {
    Long position = positions.get(peer);
    if (position != null) {
      requests.remove(position);
    }
  }

  /** Drops the request and the position of a member. */
  void forget(SyncPeer peer) {
    withdraw(peer);
    positions.remove(peer);
  }
}
