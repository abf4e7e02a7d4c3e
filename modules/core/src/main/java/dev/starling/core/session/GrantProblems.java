package dev.starling.core.session;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.Glob;
import dev.starling.core.grant.Grants;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.label.RestrictedLabels;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.Problems;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reports what the doors have dropped, and rights that do not have the effect that they seem to
 * have.
 */
final class GrantProblems implements Timed {
  private static final Problems.Cause NOT_GRANTED = cause("not-granted");
  private static final Problems.Cause BETWEEN_LEAVES = cause("between-leaves");
  private static final Problems.Cause UNLISTED_READ = cause("unlisted-read");
  private static final Problems.Cause RESTART = cause("restart-to-convert");

  private static final String NO_PATH =
      ", because a restricted leaf exchanges messages only with nodes that are no leaves; let a program on a base pass them on, or use shared data";
  private static final int MAX_GRANT_CHARACTERS = 300;

  /** A review reads the labels of all leaves, so many changes share one. */
  private static final long REVIEW_NANOS = 5_000_000_000L;

  private record Key(Problems.Cause cause, String subject) {}

  private final String self;
  private final Sessions sessions;
  private final LabelExchange labels;
  private final Problems problems;

  /** A door does not know the time, so its reports wait for the next timer. */
  private final Map<Key, String> untold = new LinkedHashMap<>();

  private boolean changed;
  private @Nullable Long reviewedNanos;
  private long drops;

  GrantProblems(String self, Sessions sessions, LabelExchange labels, Problems problems) {
    this.self = self;
    this.sessions = sessions;
    this.labels = labels;
    this.problems = problems;
    handleChanged();
    labels.listen(snapshot -> handleChanged());
  }

  private static Problems.Cause cause(String code) {
    return new Problems.Cause(Problem.Kind.RIGHTS, code);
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
        NOT_GRANTED,
        leaf,
        "messages of this restricted leaf are dropped, because it lacks the grant "
            + grant.substring(0, Math.min(grant.length(), MAX_GRANT_CHARACTERS))
            + "; add that to the rights of the bases, or stop sending them");
  }

  void dropped(String leaf, String what) {
    note(
        NOT_GRANTED,
        leaf,
        "this restricted leaf has sent "
            + what
            + ", which no grant allows; check what runs under its name");
  }

  void betweenLeaves(String from, String to) {
    note(BETWEEN_LEAVES, from, "its messages do not reach " + to + NO_PATH);
  }

  private void note(Problems.Cause cause, String subject, String text) {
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
      changed = false;
      reviewedNanos = now.nanos();
      review(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (!untold.isEmpty()) {
      return 0;
    }
    return !changed
        ? Long.MAX_VALUE
        : reviewedNanos == null ? 0 : reviewedNanos + REVIEW_NANOS - now.nanos();
  }

  private void review(Now now) {
    Rights rights = sessions.rights();
    Grants own = sessions.ownGrants();
    show(
        now,
        UNLISTED_READ,
        "rights",
        RightsAccess.of(rights).hasRestricted()
                && !RightsAccess.of(rights).refusesUnlisted()
                && !sessions.isLeaf()
            ? "some leaves are restricted, but a name without a line still reads all shared data; add the line \"unlisted refuse\""
            : null);
    show(
        now,
        RESTART,
        "rights",
        RightsAccess.of(rights).isRestricted(self) == (own == null)
            ? "the new rights change whether this node is a restricted leaf; restart it to apply that"
            : null);
    show(
        now,
        NOT_GRANTED,
        "tags and topics",
        own == null ? labelGrantedElsewhere() : idleLabel(own));
    show(now, BETWEEN_LEAVES, "topics", sessions.isLeaf() ? null : topicBetweenLeaves());
  }

  private static @Nullable String missingGrant(Grants grants, LabelRecord record) {
    for (LabelKind kind : LabelKind.values()) {
      for (String name : record.of(kind).keySet()) {
        if (!RestrictedLabels.isGranted(grants, kind, name)) {
          return RestrictedLabels.grantFor(kind, name);
        }
      }
    }
    return null;
  }

  /** A leaf hears only of the grants of its bases, so it cannot report this. */
  private @Nullable String labelGrantedElsewhere() {
    for (LabelRecord record : labels.includingDown()) {
      String leaf = record.node();
      Grants grants = sessions.grantsOf(leaf);
      if (grants != null
          && !sessions.isLeaf()
          && !sessions.isConnected(leaf)
          && labels.snapshot().of(leaf) != null) {
        String missing = missingGrant(grants, record);
        if (missing != null) {
          return "a tag or subscription of "
              + leaf
              + " has no effect here, because the rights of this node do not grant it "
              + missing
              + "; all nodes that are no leaves need that grant in their rights";
        }
      }
    }
    return null;
  }

  private @Nullable String idleLabel(Grants own) {
    LabelRecord record = labels.snapshot().own();
    String missing = missingGrant(own, record);
    if (missing != null) {
      return "a tag or subscription has no effect, because " + Grants.lacking(missing);
    }
    return RestrictedLabels.bounded(record).equals(record)
        ? null
        : "some have no effect, because " + RestrictedLabels.LIMITS;
  }

  /** A restricted publisher does not learn of such a subscriber, so no door sees the loss. */
  private @Nullable String topicBetweenLeaves() {
    SortedMap<String, List<String>> subscribers = new TreeMap<>();
    for (LabelRecord record : labels.snapshot().others().values()) {
      if (!sessions.isOrdinary(record.node())) {
        for (String topic : record.of(LabelKind.TOPIC).keySet()) {
          subscribers.computeIfAbsent(topic, first -> new ArrayList<>()).add(record.node());
        }
      }
    }
    for (Session session : sessions.all()) {
      Grants grants = sessions.grantsOf(session.node());
      for (Glob topics : grants == null ? List.<Glob>of() : grants.published()) {
        for (Map.Entry<String, List<String>> each :
            subscribers.subMap(topics.prefix(), topics.prefix() + Character.MAX_VALUE).entrySet()) {
          if (topics.matches(each.getKey()) && !each.getValue().equals(List.of(session.node()))) {
            return "what restricted leaves publish on the topic "
                + each.getKey()
                + " does not reach the leaves that subscribe to it"
                + NO_PATH;
          }
        }
      }
    }
    return null;
  }

  private void show(Now now, Problems.Cause cause, String subject, @Nullable String text) {
    if (text == null) {
      problems.solved(cause, subject);
    } else {
      problems.report(now.epochMillis(), cause, subject, text);
    }
  }
}
