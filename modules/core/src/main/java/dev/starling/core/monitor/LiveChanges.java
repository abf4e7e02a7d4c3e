package dev.starling.core.monitor;

import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * The last changes of the number of live members. A silent member becomes suspect only after
 * seconds, when its replacement may have joined already. This tells how many there were before.
 */
final class LiveChanges {
  private static final int MAX_CHANGES = 256;

  /** How long a member may be away for a restart, or until its successor in a rollout joins. */
  private static final long RESTART_NANOS = TimeUnit.MINUTES.toNanos(2);

  private record Change(long nanos, PeerKind kind, int members) {}

  /** Newest first. */
  private final Deque<Change> changes = new ArrayDeque<>();

  void add(Now now, PeerKind kind, int members) {
    changes.addFirst(new Change(now.nanos(), kind, members));
    if (changes.size() > MAX_CHANGES) {
      changes.removeLast();
    }
  }

  /**
   * Returns by how many the live members of a kind have grown since a time; zero if they have not.
   * A member that only fills a gap from shortly before that time is no growth.
   */
  int growthAfter(long nanos, PeerKind kind) {
    return Math.max(0, Math.min(sumAfter(nanos, kind), sumAfter(nanos - RESTART_NANOS, kind)));
  }

  private int sumAfter(long nanos, PeerKind kind) {
    int growth = 0;
    for (Change change : changes) {
      if (change.nanos() - nanos <= 0) {
        break;
      }
      growth += change.kind() == kind ? change.members() : 0;
    }
    return growth;
  }
}
