package dev.starling.erldist.connection;

import dev.starling.erldist.bytes.BoundedMap;
import java.util.Collections;
import java.util.Set;

/** Remembers to which nodes packets were lost, which changes how they are dialed. */
final class Stalls {
  private static final int MAX_NODES = 4_096;

  private final Set<String> outOfReach = newSet();
  private final Set<String> narrow = newSet();

  private static Set<String> newSet() {
    return Collections.newSetFromMap(new BoundedMap<>(MAX_NODES, true));
  }

  /** A connection or a handshake has stalled after its first packets had passed. */
  void handleStalled(String node) {
    outOfReach.add(node);
    narrow.add(node);
  }

  void handleDialFailed(String node, ConnectFailure failure) {
    if (failure == ConnectFailure.TIMEOUT) {
      outOfReach.add(node);
    } else if (failure != ConnectFailure.LOCAL && failure != ConnectFailure.UNREACHABLE) {
      outOfReach.remove(node);
    }
  }

  void handleConnected(String node) {
    outOfReach.remove(node);
  }

  /** Returns whether nothing has come from the host of a node since it stopped answering. */
  boolean isOutOfReach(String node) {
    return outOfReach.contains(node);
  }

  /**
   * Returns whether the path to a node may drop large packets. A stall does not show its cause, but
   * small packets cost so little that every stall counts.
   */
  boolean mayBeNarrow(String node) {
    return narrow.contains(node);
  }
}
