package dev.starling.core.monitor;

import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Now;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of the number of live members. A silent member becomes suspect only after
 * seconds, when its replacement may have joined already. This tells how many there were before.
 */
final class LiveChanges {
  private static final int MAX_CHANGES = 256;

  /** Members that appear this soon after the first one were there before this node. */
  private static final long START_NANOS = Duration.ofSeconds(5).toNanos();

  /** How long the place of a member may be empty until its successor in a rollout joins. */
  private static final long ROLLOUT_NANOS = Duration.ofMinutes(2).toNanos();

  /** How long a member may be away for a restart. Later, its name may be that of a new pod. */
  private static final long RESTART_NANOS = Duration.ofMinutes(15).toNanos();

  private record Change(long nanos, String node, PeerKind kind, int members, boolean isReturn) {}

  /** Newest first. */
  private final Deque<Change> changes = new ArrayDeque<>();

  private @Nullable Long firstNanos;

  /** A member has become live. {@code wasListed} tells whether it was still listed as down. */
  void handleUp(Now now, MonitoredNode member, boolean wasListed) {
    if (firstNanos == null) {
      firstNanos = now.nanos();
    }
    if (now.nanos() - firstNanos >= START_NANOS) {
      boolean isReturn = wasListed || hasJustLeft(now, member.node);
      add(new Change(now.nanos(), member.node, member.kind(), 1, isReturn));
    }
  }

  void handleDown(Now now, MonitoredNode member) {
    add(new Change(now.nanos(), member.node, member.kind(), -1, false));
  }

  private boolean hasJustLeft(Now now, String node) {
    return changes.stream()
        .anyMatch(last -> last.node().equals(node) && now.nanos() - last.nanos() < RESTART_NANOS);
  }

  private void add(Change change) {
    changes.addFirst(change);
    if (changes.size() > MAX_CHANGES) {
      changes.removeLast();
    }
  }

  /**
   * Returns by how many the live members of a kind have grown since a time; zero if they have not.
   * A member that returns, or that fills a gap from shortly before that time, is no growth.
   */
  int growthAfter(long nanos, PeerKind kind) {
    int growth = 0;
    int withGaps = 0;
    for (Change change : changes) {
      long beforeNanos = nanos - change.nanos();
      if (change.kind() == kind && beforeNanos < ROLLOUT_NANOS) {
        withGaps += change.members();
        growth += beforeNanos < 0 && !change.isReturn() ? change.members() : 0;
      }
    }
    return Math.max(0, Math.min(growth, withGaps));
  }
}
