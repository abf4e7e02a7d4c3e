package dev.starling.core.leaf;

import dev.starling.core.message.LeafPace;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reports two leaves that run under one name, and use different bases. No base then sees the one
 * replace the other, but the rosters list two processes as healthy.
 *
 * <p>They also do that after a leaf has restarted at another base, until its former base misses it.
 * So only a pair that outlasts the {@code suspect-after} of both counts. A crowded channel
 * stretches that time, so a base lists a leaf that {@link #hasPair} with the pace in use.
 */
final class DistantTwins {
  /** The time in which a roster tells that a leaf is suspect. */
  private static final long MARGIN_NANOS = 5_000_000_000L;

  private record Pair(long lowCreation, long highCreation, long sinceNanos, long waitNanos) {}

  private final Problems problems;
  private final Map<String, Pair> pairs = new HashMap<>();

  DistantTwins(Problems problems) {
    this.problems = problems;
  }

  /**
   * Compares the processes of a leaf. Returns whether there are two, so that it must be called
   * again.
   *
   * @param healthy an entry for each base that hears that name, including this one
   */
  boolean update(Now now, String node, List<RosterEntry> healthy) {
    RosterEntry low = null;
    RosterEntry high = null;
    for (RosterEntry entry : healthy) {
      low = low == null || entry.creation() < low.creation() ? entry : low;
      high = high == null || entry.creation() > high.creation() ? entry : high;
    }
    Pair pair = pairs.remove(node);
    if (low == null || high == null || low.creation() == high.creation()) {
      return false;
    }
    long sinceNanos = now.nanos();
    long waitNanos = 0;
    if (pair != null
        && pair.lowCreation == low.creation()
        && pair.highCreation == high.creation()) {
      sinceNanos = pair.sinceNanos;
      waitNanos = pair.waitNanos;
    }
    // Each base of the earlier process has a pace of its own, and the slowest lists it longest.
    for (RosterEntry entry : healthy) {
      waitNanos = Math.max(waitNanos, suspectNanos(entry) + MARGIN_NANOS);
    }
    pairs.put(node, new Pair(low.creation(), high.creation(), sinceNanos, waitNanos));
    if (now.nanos() - sinceNanos >= waitNanos) {
      String text =
          ("two running processes are named %s, one at %s and one at %s, so its messages"
                  + " go to either; "
                  + ProblemCause.PEER_TWIN.advice())
              .formatted(node, low.base(), high.base());
      problems.occurred(now, ProblemCause.PEER_TWIN, "twin of " + node, 1, text);
    }
    return true;
  }

  boolean hasPair(String node) {
    return pairs.containsKey(node);
  }

  private static long suspectNanos(RosterEntry entry) {
    return Objects.requireNonNullElse(entry.pace(), LeafPace.SLOWEST)
        .capped()
        .suspectAfter()
        .toNanos();
  }
}
