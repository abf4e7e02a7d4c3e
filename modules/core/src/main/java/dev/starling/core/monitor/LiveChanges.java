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

  /**
   * A member that has come or gone.
   *
   * @param growth -1, or 1 for a new member; 0 for one that returns or fills a gap
   * @param balance how many more have come than gone since the last quiet time
   */
  private record Change(long nanos, String node, PeerKind kind, int growth, int balance) {}

  /** Newest first. */
  private final Deque<Change> changes = new ArrayDeque<>();

  private @Nullable Long firstNanos;

  /** A member has become live. {@code wasListed} tells whether it was still listed as down. */
  void handleUp(Now now, MonitoredNode member, boolean wasListed) {
    if (firstNanos == null) {
      firstNanos = now.nanos();
    }
    if (now.nanos() - firstNanos >= START_NANOS) {
      int balance = balance(now, member.kind());
      boolean isNew = balance >= 0 && !wasListed && !hasJustLeft(now, member.node);
      add(now, member, isNew ? 1 : 0, balance + 1);
    }
  }

  void handleDown(Now now, MonitoredNode member) {
    add(now, member, -1, balance(now, member.kind()) - 1);
  }

  private int balance(Now now, PeerKind kind) {
    return changes.stream()
        .filter(last -> last.kind() == kind && now.nanos() - last.nanos() < ROLLOUT_NANOS)
        .findFirst()
        .map(Change::balance)
        .orElse(0);
  }

  private boolean hasJustLeft(Now now, String node) {
    return changes.stream()
        .anyMatch(last -> last.node().equals(node) && now.nanos() - last.nanos() < RESTART_NANOS);
  }

  private void add(Now now, MonitoredNode member, int growth, int balance) {
    changes.addFirst(new Change(now.nanos(), member.node, member.kind(), growth, balance));
    if (changes.size() > MAX_CHANGES) {
      changes.removeLast();
    }
  }

  /**
   * Returns by how many the live members of a kind have grown since a time; zero if they have not.
   */
  int growthAfter(long nanos, PeerKind kind) {
    int growth = 0;
    for (Change change : changes) {
      if (change.nanos() - nanos <= 0) {
        break;
      }
      growth += change.kind() == kind ? change.growth() : 0;
    }
    return Math.max(0, growth);
  }
}
