package dev.starling.core.dial;

import dev.starling.core.dial.Candidate.Standing;
import dev.starling.core.monitor.WatchRing;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes through which the {@link Connector} notices the end of an outage.
 *
 * <p>A host that does not answer may be behind a link that returns at any moment, but dialing all
 * such hosts without pause would fill a slow link. So only two <em>sentinels</em> are dialed
 * without pause: the configured node that answered last, and the other node that answered last.
 * When any node returns, those that were lost together with it are dialed at once.
 */
final class Outages {
  /** Nodes whose last answers are at most this far apart were lost in the same outage. */
  private static final long TOGETHER_NANOS = 15_000_000_000L;

  private static final Comparator<Candidate> BY_LAST_ANSWER =
      Comparator.comparing(
          candidate -> candidate.attempts.answeredNanos(),
          Comparator.nullsFirst((Long a, Long b) -> Long.signum(a - b)));

  private Outages() {}

  /** Returns whether a candidate whose dial has failed is dialed again without pause. */
  static boolean isSentinel(Candidate failed, Candidates candidates, boolean isAlone) {
    // In a large swarm, all nodes would choose the same sentinel.
    if (!mayBeSentinel(failed, isAlone) || (!isAlone && candidates.size() > WatchRing.MESH)) {
      return false;
    }
    List<Candidate> lost =
        candidates.unconnected().stream().filter(each -> mayBeSentinel(each, isAlone)).toList();
    Candidate configured =
        latest(lost.stream().filter(each -> each.sighting.isConfigured()).toList());
    return failed == configured
        || failed == latest(lost.stream().filter(each -> each != configured).toList());
  }

  /** A node that has other connections only waits for those that it once had. */
  private static boolean mayBeSentinel(Candidate candidate, boolean isAlone) {
    boolean isMissed =
        candidate.attempts.answeredNanos() != null
            && (candidate.isListed() || candidate.sighting.isConfigured());
    return candidate.attempts.isOutOfReach()
        && !candidate.is(Standing.UNNEEDED)
        && (isAlone || isMissed);
  }

  private static @Nullable Candidate latest(List<Candidate> candidates) {
    return candidates.stream()
        .max(BY_LAST_ANSWER.thenComparing(candidate -> candidate.node, Comparator.reverseOrder()))
        .orElse(null);
  }

  /** Returns the candidates that went out of reach together with one that connects now. */
  static List<Candidate> lostWith(Candidate returned, Set<Candidate> unconnected) {
    Long lostNanos = returned.attempts.answeredNanos();
    if (lostNanos == null || !returned.attempts.isOutOfReach()) {
      return List.of();
    }
    return unconnected.stream()
        .filter(each ->
            each != returned && each.attempts.isOutOfReach() && !each.is(Standing.LOST_IN_GROUP))
        .filter(each -> isNear(each.attempts.answeredNanos(), lostNanos))
        .toList();
  }

  private static boolean isNear(@Nullable Long nanos, long lostNanos) {
    return nanos != null && Math.abs(nanos - lostNanos) <= TOGETHER_NANOS;
  }
}
