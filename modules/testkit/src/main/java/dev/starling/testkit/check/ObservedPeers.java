package dev.starling.testkit.check;

import dev.starling.core.api.NodeHealth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that one {@link HealthChecker} knows.
 *
 * <p>In a large swarm, most members are <em>steady</em>: they run, are reached over a path, and do
 * not change. A periodic check would only update two timestamps for each, which takes a million
 * cache misses among a thousand nodes. The check therefore skips them, and this class updates the
 * timestamps when a member is used again.
 */
final class ObservedPeers {
  private final Map<String, ObservedPeer> byName = new HashMap<>();

  /** Null if the list has to be sorted again. */
  private @Nullable List<ObservedPeer> members;

  /** The snapshot entry of each steady member, by index; null for the others. */
  private @Nullable Object[] steadyEntries = new Object[0];

  private long checkedNanos;

  /** Returns a node, and adds it if it is new. The node is no longer steady afterwards. */
  ObservedPeer get(String node) {
    ObservedPeer peer = byName.computeIfAbsent(node, ObservedPeer::new);
    endSteady(peer);
    return peer;
  }

  /** Returns the nodes that are members according to the events, sorted by name. */
  List<ObservedPeer> members() {
    if (members == null) {
      members =
          byName.values().stream()
              .filter(peer -> peer.status != null)
              .sorted(Comparator.comparing(peer -> peer.node))
              .toList();
      steadyEntries = new Object[members.size()];
    }
    return members;
  }

  /** Must be called when a node joins or is forgotten. */
  void membersChanged() {
    endAllSteady();
    members = null;
  }

  /**
   * Returns all members except the steady ones whose entry is unchanged.
   *
   * @param snapshot has one entry for each of the {@link #members}
   */
  List<ObservedPeer> toCheck(List<NodeHealth> snapshot) {
    List<ObservedPeer> all = members();
    List<ObservedPeer> selected = new ArrayList<>();
    // A cast would read each entry from memory, but most of them have not changed.
    Object[] entries = snapshot.toArray();
    for (int i = 0; i < entries.length; i++) {
      if (entries[i] != steadyEntries[i]) {
        ObservedPeer peer = all.get(i);
        peer.index = i;
        endSteady(peer);
        selected.add(peer);
      }
    }
    return selected;
  }

  /** Marks a member that {@link #toCheck} has just returned as steady. */
  void markSteady(ObservedPeer peer) {
    peer.steady = true;
    steadyEntries[peer.index] = peer.compared;
  }

  /** Records that all steady members ran and had a path at this time. */
  void recordCheck(long nanos) {
    checkedNanos = nanos;
  }

  /** Makes the next check include all members. */
  void endAllSteady() {
    if (members != null) {
      members.forEach(this::endSteady);
    }
  }

  private void endSteady(ObservedPeer peer) {
    if (peer.steady) {
      peer.steady = false;
      steadyEntries[peer.index] = null;
      peer.ranNanos = checkedNanos;
      peer.latestSignNanos = checkedNanos;
    }
  }
}
