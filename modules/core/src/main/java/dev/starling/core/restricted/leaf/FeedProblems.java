package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.restricted.Scope;
import dev.starling.core.restricted.leaf.Bases.Base;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reports what keeps the data of a leaf from flowing. */
final class FeedProblems {
  private static final String SUBJECT = "shared data";

  /** So long a large value may take on a narrow link. */
  private static final long UNANSWERED_NANOS = Duration.ofMinutes(30).toNanos();

  private final Problems problems;
  private final LeafStore store;
  private @Nullable String stall;

  /** Adds up over feeds and connections, since the leaf begins a new feed when one is silent. */
  private long unansweredNanos;

  FeedProblems(Problems problems, LeafStore store) {
    this.problems = problems;
    this.store = store;
  }

  /** The leaf has waited so long for a base that is in reach. */
  void handleWaited(long nanos) {
    unansweredNanos += nanos;
  }

  /** The exchange has advanced, or needs no answer. */
  void handleProgress() {
    unansweredNanos = 0;
  }

  /** Call this periodically. */
  void update(Now now, Scope scope, @Nullable Base chosen, @Nullable Download download) {
    String before = stall;
    stall = chosen == null ? null : findStall(chosen, download);
    problems.show(
        now.epochMillis(),
        ProblemCause.FEED_STALLED,
        SUBJECT,
        before == null ? null : stall); // A rollout causes short ones.
    problems.show(
        now.epochMillis(),
        ProblemCause.WRITES_DELAYED,
        SUBJECT,
        store.delayed.values().stream()
            .filter(write -> write.neededBytes() > 0)
            .findFirst()
            .map(write ->
                ("writes such as that of %s wait on this leaf, because its quota of %s bytes"
                        + " or the store of its base is full; "
                        + ProblemCause.WRITES_DELAYED.advice())
                    .formatted(Scope.describe(write.key()), scope.grants.quotaBytes()))
            .orElse(null));
  }

  private @Nullable String findStall(Base chosen, @Nullable Download download) {
    if (!chosen.refusal.isEmpty()) {
      return chosen.peer.node()
          + " exchanges no shared data with this leaf, because "
          + chosen.refusal;
    } else if (download == null) {
      return null;
    } else if (unansweredNanos >= UNANSWERED_NANOS) {
      return ("%s is in reach, but the exchange of shared data has not advanced for 30 minutes of contact. Check the"
              + " memory and the log of that base, and whether the link can carry the largest value")
          .formatted(chosen.peer.node());
    }
    OverlayKey waiting = chosen.standing == Standing.BEHIND ? findWaiting(download) : null;
    if (waiting != null) {
      return ("%s lacks data that this leaf has got from a base, so removals wait for keys such as %s. If it has lost its disk, \"starling restore\" on that base ends this. If it lasts, see the problems"
              + " of that base, connect the ordinary nodes with each other, or forget one that is gone for good")
          .formatted(chosen.peer.node(), Scope.describe(waiting));
    }
    String full = download.lackOfMemory();
    return full == null ? null : "this leaf lacks values that it may read: " + full;
  }

  private @Nullable OverlayKey findWaiting(Download download) {
    return store.delayed.values().stream()
        .filter(write -> write.neededBytes() == 0)
        .map(Unconfirmed::key)
        .findFirst()
        .orElseGet(download::waitingKey);
  }
}
