package dev.starling.core.session;

import dev.starling.core.grant.Glob;
import dev.starling.core.grant.Grants;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.label.RestrictedLabels;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One search of a base, in slices, for tags and subscriptions of leaves that have no effect. */
final class LabelReview {
  private static final int SLICE = 128;
  private static final String SEVERAL = "";

  private final Sessions sessions;
  private final LabelExchange labels;
  private final Iterator<LabelRecord> records;

  /** The leaf that subscribes to each topic, or {@link #SEVERAL}. */
  private final SortedMap<String, String> subscribers = new TreeMap<>();

  private String lastPublisher = "";
  private int work;
  private @Nullable String grantedElsewhere;
  private @Nullable String topicBetweenLeaves;

  LabelReview(Sessions sessions, LabelExchange labels) {
    this.sessions = sessions;
    this.labels = labels;
    this.records = labels.snapshot().others().values().iterator();
  }

  /** Does the next slice, and returns whether the results are complete. */
  boolean advance() {
    for (work = 0; work < SLICE; work++) {
      if (records.hasNext()) {
        read(records.next());
        continue;
      }
      Session next = sessions.restrictedAfter(lastPublisher);
      if (next == null || subscribers.isEmpty() || topicBetweenLeaves != null) {
        return true;
      }
      lastPublisher = next.node();
      topicBetweenLeaves = topicOfOthers(lastPublisher);
    }
    return false;
  }

  /** A leaf hears only of the grants of its bases, so it cannot report this. */
  @Nullable String grantedElsewhere() {
    return grantedElsewhere;
  }

  /** A restricted publisher does not learn of such a subscriber, so no door sees the loss. */
  @Nullable String topicBetweenLeaves() {
    return topicBetweenLeaves;
  }

  private void read(LabelRecord record) {
    String leaf = record.node();
    if (sessions.isOrdinary(leaf)) {
      return;
    }
    for (String topic : record.of(LabelKind.TOPIC).keySet()) {
      subscribers.merge(topic, leaf, (first, second) -> SEVERAL);
      work++;
    }
    Grants grants =
        grantedElsewhere != null || sessions.isConnected(leaf) ? null : sessions.grantsOf(leaf);
    LabelRecord announced = labels.announcedBy(leaf);
    String missing = grants == null || announced == null ? null : missingGrant(grants, announced);
    if (missing != null) {
      grantedElsewhere =
          "a tag or subscription of "
              + leaf
              + " has no effect here, because the rights of this node do not grant it "
              + missing
              + "; all nodes that are no leaves need that grant in their rights";
    }
  }

  private @Nullable String topicOfOthers(String publisher) {
    Grants grants = sessions.grantsOf(publisher);
    if (grants == null) {
      return null;
    }
    for (Glob topics : grants.published()) {
      String end =
          topics.prefix() + (topics.isLiteral() ? Character.MIN_VALUE : Character.MAX_VALUE);
      for (Map.Entry<String, String> each : subscribers.subMap(topics.prefix(), end).entrySet()) {
        work++;
        if (topics.matches(each.getKey()) && !each.getValue().equals(publisher)) {
          return each.getKey();
        }
      }
    }
    return null;
  }

  static @Nullable String missingGrant(Grants grants, LabelRecord record) {
    for (LabelKind kind : LabelKind.values()) {
      for (String name : record.of(kind).keySet()) {
        if (!RestrictedLabels.isGranted(grants, kind, name)) {
          return RestrictedLabels.grantFor(kind, name);
        }
      }
    }
    return null;
  }
}
