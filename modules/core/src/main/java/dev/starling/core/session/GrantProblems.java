package dev.starling.core.session;

import dev.starling.core.api.Rights;
import dev.starling.core.grant.Grants;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.label.RestrictedLabels;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports what the doors have dropped, and rights that do not have the effect that they seem to
 * have.
 */
final class GrantProblems implements Timed {

  private static final String NO_PATH =
      ", because a restricted leaf exchanges messages only with nodes that are no"
          + " leaves; "
          + ProblemCause.BETWEEN_LEAVES.advice();
  private static final int MAX_GRANT_CHARACTERS = 300;

  /** A review reads the labels of all leaves, so many changes share one. */
  private static final long REVIEW_NANOS = 5_000_000_000L;

  private static final long SLICE_PAUSE_NANOS = 2_000_000;

  private record Key(ProblemCause cause, String subject) {}

  private final String self;
  private final Sessions sessions;
  private final LabelExchange labels;
  private final Problems problems;

  /** A door does not know the time, so its reports wait for the next timer. */
  private final Map<Key, String> untold = new LinkedHashMap<>();

  private boolean changed;
  private @Nullable Long reviewedNanos;
  private @Nullable LabelReview running;
  private long drops;

  GrantProblems(String self, Sessions sessions, LabelExchange labels, Problems problems) {
    this.self = self;
    this.sessions = sessions;
    this.labels = labels;
    this.problems = problems;
    handleChanged();
    labels.listen(snapshot -> handleChanged());
  }

  long drops() {
    return drops;
  }

  /** Rights, labels or connected leaves have changed. */
  void handleChanged() {
    changed |= reviewedNanos != null || sessions.hasRestricted();
  }

  void lacks(String leaf, String grant) {
    note(
        ProblemCause.NOT_GRANTED,
        leaf,
        "messages of this restricted leaf are dropped, because it lacks the grant "
            + grant.substring(0, Math.min(grant.length(), MAX_GRANT_CHARACTERS))
            + "; add that to the rights of the bases, or stop sending them");
  }

  void dropped(String leaf, String what) {
    note(
        ProblemCause.NOT_GRANTED,
        leaf,
        "this restricted leaf has sent "
            + what
            + ", which no grant allows; check what runs under its name");
  }

  void betweenLeaves(String from, String to) {
    note(ProblemCause.BETWEEN_LEAVES, from, "its messages do not reach " + to + NO_PATH);
  }

  private void note(ProblemCause cause, String subject, String text) {
    drops++;
    untold.put(new Key(cause, subject), text);
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) > 0) {
      return;
    }
    untold.forEach((key, text) -> problems.occurred(now, key.cause, key.subject, 1, text));
    untold.clear();
    if (untilNextNanos(now) <= 0) {
      reviewedNanos = now.nanos();
      if (running == null) {
        changed = false;
        review(now);
      }
      continueReview(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (!untold.isEmpty()) {
      return 0;
    }
    if (!changed && running == null) {
      return Long.MAX_VALUE;
    }
    long pauseNanos = running == null ? REVIEW_NANOS : SLICE_PAUSE_NANOS;
    return reviewedNanos == null ? 0 : reviewedNanos + pauseNanos - now.nanos();
  }

  private void review(Now now) {
    Rights rights = sessions.rights();
    Grants own = sessions.ownGrants();
    problems.show(
        now.epochMillis(),
        ProblemCause.UNLISTED_READ,
        "rights",
        RightsAccess.of(rights).hasRestricted()
                && !RightsAccess.of(rights).refusesUnlisted()
                && !sessions.isLeaf()
            ? "some leaves are restricted, but a name without a line still reads all shared"
                + " data; "
                + ProblemCause.UNLISTED_READ.advice()
            : null);
    problems.show(
        now.epochMillis(),
        ProblemCause.RESTART_TO_CONVERT,
        "rights",
        RightsAccess.of(rights).isRestricted(self) == (own == null)
            ? "the new rights change whether this node is a restricted leaf; "
                + ProblemCause.RESTART_TO_CONVERT.advice()
            : null);
    if (own != null) {
      problems.show(now.epochMillis(), ProblemCause.NOT_GRANTED, "tags and topics", idleLabel(own));
    } else if (!sessions.isLeaf()) {
      running = new LabelReview(sessions, labels);
    }
  }

  private void continueReview(Now now) {
    LabelReview review = running;
    if (review != null && review.advance()) {
      running = null;
      String topic = review.topicBetweenLeaves();
      problems.show(
          now.epochMillis(),
          ProblemCause.NOT_GRANTED,
          "tags and topics",
          review.grantedElsewhere());
      problems.show(
          now.epochMillis(),
          ProblemCause.BETWEEN_LEAVES,
          "topics",
          topic == null
              ? null
              : "what restricted leaves publish on the topic "
                  + topic
                  + " does not reach the leaves that subscribe to it"
                  + NO_PATH);
    }
  }

  private @Nullable String idleLabel(Grants own) {
    LabelRecord record = labels.snapshot().own();
    String missing = LabelReview.missingGrant(own, record);
    if (missing != null) {
      return "a tag or subscription has no effect, because " + Grants.lacking(missing);
    }
    return RestrictedLabels.bounded(record).equals(record)
        ? null
        : "some have no effect, because " + RestrictedLabels.LIMITS;
  }
}
