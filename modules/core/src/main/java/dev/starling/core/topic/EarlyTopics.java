package dev.starling.core.topic;

import dev.starling.core.api.Priority;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Completion;
import dev.starling.core.comms.TopicChannel;
import dev.starling.core.port.Now;
import dev.starling.core.topic.Audience.Subscriber;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The topics to which this process has published before it had joined the swarm. Subscribers that
 * it meets soon afterwards have missed those messages, and no stream counts them.
 */
final class EarlyTopics {
  /** Beyond this, further topics are not remembered. No node subscribes to more. */
  private static final int MAX_TOPICS = 1_024;

  /** Members that come later than this after joining have probably started later, too. */
  private static final long MEETING_NANOS = 10_000_000_000L;

  private final Audience audience;

  /**
   * The early messages of one topic.
   *
   * @param informed the subscribers that have got the first of them, or have been told
   */
  private record Early(Set<String> informed, long lastNanos) {}

  private final Map<String, Early> topics = new HashMap<>();

  private boolean joined;
  private long joinedNanos;
  private boolean changed;

  EarlyTopics(Audience audience) {
    this.audience = audience;
  }

  boolean hasJoined() {
    return joined;
  }

  boolean isEmpty() {
    return topics.isEmpty();
  }

  void handleJoined(Now now) {
    joined = true;
    joinedNanos = now.nanos();
  }

  void handlePublished(Now now, String topic) {
    if (joined) {
      return;
    }
    Early before = topics.get(topic);
    if (before != null) {
      topics.put(topic, new Early(before.informed(), now.nanos()));
    } else if (topics.size() < MAX_TOPICS) {
      Set<String> reached = new HashSet<>();
      audience.of(topic).forEach(subscriber -> reached.add(subscriber.node()));
      topics.put(topic, new Early(reached, now.nanos()));
    }
  }

  void handleAudienceChanged() {
    changed = true;
  }

  /** Sends a gap to each subscriber that has appeared since an early message. */
  void tellNew(Now now, TopicChannel channel) {
    if (joined && now.nanos() - joinedNanos > MEETING_NANOS) {
      topics.clear();
    } else if (changed) {
      changed = false;
      topics.forEach((topic, early) -> tellNew(now, channel, topic, early));
    }
  }

  private void tellNew(Now now, TopicChannel channel, String topic, Early early) {
    long ageMillis = (now.nanos() - early.lastNanos()) / 1_000_000;
    for (Subscriber to : audience.of(topic)) {
      if (to.live() && early.informed().add(to.node())) {
        Envelope gap = Envelope.gap(topic, to.id(), ageMillis);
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
}
