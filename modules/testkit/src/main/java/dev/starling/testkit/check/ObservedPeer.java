package dev.starling.testkit.check;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.testkit.world.SimulatedProcess;
import org.jspecify.annotations.Nullable;

/** What a {@link HealthChecker} has recorded about one other node. */
final class ObservedPeer {
  final String node;

  /** The status according to the events; null if the node is not in the list. */
  @Nullable NodeStatus status;

  /** The earliest and the latest time from which the monitor may measure its silence. */
  long earliestSignNanos = Long.MIN_VALUE;

  long latestSignNanos = Long.MIN_VALUE;

  /**
   * When it should have become a member: a visible node when it connects, a hidden one when it
   * sends its hello.
   */
  long expectedSinceNanos = Long.MAX_VALUE;

  boolean visible;

  /** When its last connection was closed. */
  long closedNanos = Long.MIN_VALUE;

  long creation;
  long incarnation = Long.MIN_VALUE;

  /** A running process that an outdated roster has replaced in the list; 0 if there is none. */
  long displaced;

  /** For how many seconds the rosters have agreed that it is the right one. */
  int displacedSeconds;

  boolean shownAsConnected;
  boolean shownVia;

  /** The process that a path leads to, and when it last ran. */
  @Nullable SimulatedProcess process;

  long ranNanos = Long.MIN_VALUE;

  /** The last snapshot entry that was checked; null after a status change or a disconnect. */
  @Nullable NodeHealth compared;

  /** The snapshot entry at the previous periodic check. */
  @Nullable NodeHealth inspected;

  /** Its position in the snapshot at its last check. */
  int index;

  /** Whether periodic checks skip it; see {@link ObservedPeers}. */
  boolean steady;

  ObservedPeer(String node) {
    this.node = node;
  }

  @Override
  public String toString() {
    return node + "=" + status;
  }
}
