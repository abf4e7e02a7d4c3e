package dev.starling.core.topic;

import dev.starling.core.api.Priority;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Completion;
import dev.starling.core.comms.TopicChannel;
import dev.starling.core.port.Now;
import dev.starling.core.topic.Audience.Subscriber;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells subscribers of the messages that this process published before the two had met, because one
 * of them had not joined the swarm yet. No stream counts those messages.
 */
final class JoinGaps {
  /** Beyond this, the topic that was used least recently is forgotten. */
  private static final int MAX_TOPICS = 1_024;

  /** A subscription that appears later than this after a meeting has waited for this process. */
  private static final long MEETING_NANOS = 10_000_000_000L;

  private final Audience audience;

  /** When this process has published to one topic. */
  private static final class Published {
    /** The subscribers that have got the first message, or have been told. */
    final Set<String> informed = new HashSet<>();

    long firstNanos;
    long lastNanos;
  }

  private final Map<String, Published> topics = new LinkedHashMap<>(16, 0.75f, true);

  /** The members that have come up recently, with the time. */
  private final Map<String, Long> upNanos = new HashMap<>();

  private boolean joined;
  private long joinedNanos;
  private boolean changed;

  /** In a large fleet, the nodes that the current input has changed. */
  private final List<String> changedNodes = new ArrayList<>(0);

  JoinGaps(Audience audience) {
    this.audience = audience;
  }

  boolean hasJoined() {
    return joined;
  }

  boolean hasPublished() {
    return !topics.isEmpty();
  }

  void handleJoined(Now now) {
    joined = true;
    joinedNanos = now.nanos();
  }

  void handlePublished(Now now, String topic) {
    Published published = topics.get(topic);
    if (published == null) {
      published = new Published();
      published.firstNanos = now.nanos();
      for (Subscriber subscriber : audience.of(topic)) {
        published.informed.add(subscriber.node());
      }
      topics.put(topic, published);
      if (topics.size() > MAX_TOPICS) {
        topics.remove(topics.keySet().iterator().next());
      }
    }
    published.lastNanos = now.nanos();
  }

  void handleUp(Now now, String node) {
    if (hasPublished()) {
      upNanos.put(node, now.nanos());
    }
  }

  void handleDown(String node) {
    upNanos.remove(node);
    topics.values().forEach(published -> published.informed.remove(node));
  }

  void handleAudienceChanged() {
    changed = true;
  }

  void handleChanged(String node) {
    if (hasPublished()) {
      changed = true;
      changedNodes.add(node);
    }
  }

  /** Sends a gap to each subscriber that has appeared with a meeting. */
  void tellNew(Now now, TopicChannel channel) {
    if (!changed) {
      return;
    }
    changed = false;
    if (audience.isIndexed()) {
      changedNodes.forEach(node -> tellNode(now, channel, node));
      changedNodes.clear();
    } else {
      upNanos.values().removeIf(nanos -> now.nanos() - nanos > MEETING_NANOS);
      if (!upNanos.isEmpty() || !joined || now.nanos() - joinedNanos <= MEETING_NANOS) {
        topics.forEach(
            (topic, published) -> tellNew(now, channel, topic, published, audience.of(topic)));
      }
    }
  }

  private void tellNode(Now now, TopicChannel channel, String node) {
    for (String topic : audience.topicsOf(node)) {
      Published published = topics.get(topic);
      Subscriber to = audience.subscriber(topic, node);
      if (published != null && to != null) {
        tellNew(now, channel, topic, published, List.of(to));
      }
    }
  }

  private void tellNew(
      Now now,
      TopicChannel channel,
      String topic,
      Published published,
      List<Subscriber> subscribers) {
    for (Subscriber to : subscribers) {
      long sinceMetNanos = sinceMetNanos(now, to.node());
      boolean hasMissed = !joined || now.nanos() - published.firstNanos > sinceMetNanos;
      if (to.live()
          && hasMissed
          && sinceMetNanos <= MEETING_NANOS
          && published.informed.add(to.node())) {
        long ageNanos = Math.max(now.nanos() - published.lastNanos, sinceMetNanos);
        Envelope gap = Envelope.gap(topic, to.id(), ageNanos / 1_000_000);
        channel.send(
            now,
            to.node(),
            gap.toValue(),
            1,
            gap.headBytes(),
            Priority.CRITICAL,
            CommsManager.NO_LIFETIME,
            Completion.IGNORED);
      }
    }
  }

  /** Returns for how long this process has been in the swarm together with a member. */
  private long sinceMetNanos(Now now, String node) {
    long sinceUpNanos = now.nanos() - upNanos.getOrDefault(node, joinedNanos);
    return joined ? Math.min(sinceUpNanos, now.nanos() - joinedNanos) : 0;
  }
}
