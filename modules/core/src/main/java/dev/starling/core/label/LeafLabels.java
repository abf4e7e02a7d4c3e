package dev.starling.core.label;

import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelMessage.Change;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LeafPace;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.ProtocolEffects;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * On a base, holds back frequent changes of one leaf's tags from the other leaves, each of which
 * would pay a packet for each change. They get them combined, after their own sync interval.
 * Subscriptions do not wait, because a publisher sends nothing to a subscriber that it does not
 * know.
 */
final class LeafLabels {
  private static final int PROMPT_CHANGES = 5;
  private static final int PROMPT_KEYS = 16;
  private static final long MINUTE_NANOS = 60_000_000_000L;

  /**
   * Counts the changes of tags within a minute. Busy ones do not delay the first change of another.
   */
  private static final class Allowance {
    private final Set<String> keys = new HashSet<>();
    private long sinceNanos;
    private int used;

    boolean take(Now now, Map<String, String> before, Map<String, String> after) {
      if (used == 0 || now.nanos() - sinceNanos >= MINUTE_NANOS) {
        sinceNanos = now.nanos();
        used = 0;
        keys.clear();
      }
      int known = keys.size();
      noteChanged(before, after);
      noteChanged(after, before);
      return ++used <= PROMPT_CHANGES || keys.size() > known;
    }

    private void noteChanged(Map<String, String> tags, Map<String, String> others) {
      tags.forEach((key, value) -> {
        if (keys.size() < PROMPT_KEYS && !value.equals(others.get(key))) {
          keys.add(key);
        }
      });
    }
  }

  /** A leaf that has changed its labels. */
  private static final class Owner {
    final Allowance tags = new Allowance();

    /** The leaves that got a message of it, which may have overtaken its next change. */
    final Set<String> addressed = new HashSet<>();

    boolean isPrompt;
  }

  /** A record that a leaf lacks. Without a change, it is sent whole. */
  private record News(LabelRecord record, @Nullable Change change) {}

  private record Waiting(long dueNanos, Map<String, News> byOwner) {}

  private final PeerView peers;
  private final ProtocolEffects effects;
  private final Map<String, Owner> owners = new HashMap<>();
  private final Map<String, Waiting> waiting = new LinkedHashMap<>();

  /** The connected leaves that have been in any {@link Owner#addressed}. No restricted leaf has. */
  private final Set<String> addressees = new HashSet<>();

  /** Nothing that waits is due before this time. */
  private long dueNanos;

  LeafLabels(PeerView peers, ProtocolEffects effects) {
    this.peers = peers;
    this.effects = effects;
  }

  /** Counts a new record, before it is offered to {@link #take}. */
  void handleChanged(Now now, @Nullable LabelRecord before, LabelRecord after) {
    if (peers.isLeaf()) {
      return;
    }
    if (!peers.isLeaf(after.node()) || before == null || before.creation() != after.creation()) {
      handleGone(after.node());
      return;
    }
    Owner owner = owners.computeIfAbsent(after.node(), node -> new Owner());
    boolean hasSameTopics = before.of(LabelKind.TOPIC).equals(after.of(LabelKind.TOPIC));
    owner.isPrompt =
        !hasSameTopics || owner.tags.take(now, before.of(LabelKind.TAG), after.of(LabelKind.TAG));
  }

  /** Sends a new record to a follower, now or later. Returns false if the caller has to. */
  boolean take(Now now, String to, LabelRecord record, @Nullable Change change) {
    String node = record.node();
    Owner owner = owners.get(node);
    LeafPace pace = owner == null ? null : peers.leafPace(to);
    if (owner == null || pace == null || node.equals(to)) {
      return false;
    }
    boolean isPrompt = owner.addressed.remove(to) || owner.isPrompt;
    News earlier = remove(to, node);
    if (isPrompt && earlier == null) {
      return false;
    }
    News news =
        new News(
            record,
            earlier == null ? change : LabelChanges.combine(earlier.change, change, record));
    if (isPrompt) {
      send(to, news);
    } else {
      long nanos = now.nanos() + pace.syncInterval().toNanos();
      dueNanos = waiting.isEmpty() || nanos - dueNanos < 0 ? nanos : dueNanos;
      waiting
          .computeIfAbsent(to, any -> new Waiting(nanos, new LinkedHashMap<>()))
          .byOwner
          .put(node, news);
    }
    return true;
  }

  /** A message is about to be relayed. The labels of its origin go first. */
  void handleRelayed(String origin, String target) {
    Owner owner = owners.get(origin);
    if (owner != null && peers.leafPace(target) != null) {
      owner.addressed.add(target);
      addressees.add(target);
      News news = remove(target, origin);
      if (news != null) {
        send(target, news);
      }
    }
  }

  void handleGone(String node) {
    if (owners.remove(node) != null) {
      waiting.values().forEach(each -> each.byOwner.remove(node));
    }
  }

  void handleDisconnected(String node) {
    waiting.remove(node);
    if (addressees.remove(node)) {
      owners.values().forEach(owner -> owner.addressed.remove(node));
    }
  }

  long untilNextNanos(Now now) {
    return waiting.isEmpty() ? Long.MAX_VALUE : dueNanos - now.nanos();
  }

  void advance(Now now) {
    if (untilNextNanos(now) > 0) {
      return;
    }
    long nextNanos = Long.MAX_VALUE;
    for (var all = waiting.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<String, Waiting> leaf = all.next();
      long leftNanos = leaf.getValue().dueNanos - now.nanos();
      if (leftNanos > 0) {
        nextNanos = Math.min(nextNanos, leftNanos);
      } else {
        leaf.getValue().byOwner.values().forEach(news -> send(leaf.getKey(), news));
        all.remove();
      }
    }
    dueNanos = now.nanos() + nextNanos;
  }

  private @Nullable News remove(String to, String owner) {
    Waiting all = waiting.get(to);
    return all == null ? null : all.byOwner.remove(owner);
  }

  private void send(String to, News news) {
    Change change = news.change;
    effects.send(to, change != null ? change : new LabelMessage.Records(List.of(news.record), 0));
  }
}
