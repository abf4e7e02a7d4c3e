package dev.starling.swarm.internal.topic;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.LabelKind;
import dev.starling.core.topic.Publication;
import dev.starling.core.topic.TopicManager;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.erldist.internal.Throttle;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicEvent.Cause;
import dev.starling.swarm.TopicException;
import dev.starling.swarm.internal.host.TopicPatterns;
import dev.starling.swarm.internal.label.Labels;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The subscribers of one process, their labels, and the counters of its topics. Thread-safe. */
public final class TopicHub implements TopicManager.Subscribers {
  private static final int MAX_SUBSCRIPTIONS = 1_024;

  /** The smallest messages fill a queue with about twice as much. */
  private static final long MAX_SPARE_BYTES = 8 << 20;

  static final Logger LOG = BackgroundLogger.of("dev.starling.topics");

  /** Only for the event loop. */
  final TopicManager manager;

  final Labels labels;
  private final Pace criticalPace;
  private final Pace lowerPace;
  private final long maxBytes;
  final AtomicLong freeBytes;
  final LogLimiter failures = new LogLimiter(LOG, System::nanoTime);
  final LogLimiter refusals = new LogLimiter(LOG, System::nanoTime);
  final LongAdder published = new LongAdder();
  final LongAdder undelivered = new LongAdder();

  private final LongAdder received = new LongAdder();
  private final Map<Cause, Long> missed = new ConcurrentHashMap<>();
  private final Throttle throttle = new Throttle(3, Duration.ofSeconds(10), System::nanoTime);
  private final Throttle patternWarnings =
      new Throttle(10, Duration.ofMinutes(1), System::nanoTime);
  private final Map<String, List<SubscriberQueue<?>>> queues = new ConcurrentHashMap<>();
  private int subscriptions;

  /** Becomes the value of each new label, so that publishers notice a new subscription. */
  private long labelled;

  /**
   * Creates a hub. Call before the core gets its first input.
   *
   * @param maxBytes the memory for all queues of subscribers, and that for the queues of links
   */
  public TopicHub(TopicManager manager, Labels labels, long maxBytes) {
    this.manager = manager;
    this.labels = labels;
    this.criticalPace = new Pace(maxBytes);
    this.lowerPace = new Pace(maxBytes);
    this.maxBytes = maxBytes;
    this.freeBytes = new AtomicLong(maxBytes);
    manager.deliverTo(this);
  }

  /** A critical publisher does not wait for a backlog of other messages. */
  Pace pace(Priority priority) {
    return priority == Priority.CRITICAL ? criticalPace : lowerPace;
  }

  @Override
  public long spareBytes() {
    return Math.min(maxBytes / 4, MAX_SPARE_BYTES) - (maxBytes - freeBytes.get());
  }

  synchronized void add(SubscriberQueue<?> queue) {
    if (subscriptions >= MAX_SUBSCRIPTIONS) {
      throw new TopicException(
          TopicException.Reason.FULL,
          "topic: a node has at most " + MAX_SUBSCRIPTIONS + " subscriptions; close one");
    }
    List<SubscriberQueue<?>> before = of(queue.topic);
    List<SubscriberQueue<?>> after = new ArrayList<>(before);
    after.add(queue);
    // Before the label, since messages can arrive from then on.
    queues.put(queue.topic, after);
    subscriptions++;
    if (before.isEmpty()) {
      try {
        labels.set(LabelKind.TOPIC, queue.topic, Long.toString(++labelled));
      } catch (IllegalArgumentException e) {
        remove(queue);
        throw new TopicException(TopicException.Reason.FULL, String.valueOf(e.getMessage()));
      }
      if (TopicPatterns.looksLikeOne(queue.topic) && patternWarnings.take()) {
        LOG.log(Level.WARNING, "the topic {0} {1}", queue.topic, TopicPatterns.WARNING);
      }
    }
  }

  synchronized void remove(SubscriberQueue<?> queue) {
    detach(queue);
    queue.close();
  }

  /** The subscriber gets no further messages, but still those in its queue. */
  synchronized void detach(SubscriberQueue<?> queue) {
    List<SubscriberQueue<?>> rest = new ArrayList<>(of(queue.topic));
    if (rest.remove(queue)) {
      subscriptions--;
      if (rest.isEmpty()) {
        queues.remove(queue.topic);
        labels.remove(LabelKind.TOPIC, queue.topic);
      } else {
        queues.put(queue.topic, rest);
      }
    }
  }

  private List<SubscriberQueue<?>> of(String topic) {
    return queues.getOrDefault(topic, List.of());
  }

  @Override
  public boolean take(
      String topic, String from, @Nullable String via, Priority priority, List<Value> values) {
    return offer(topic, SubscriberQueue.Waiting.of(from, via, priority, values));
  }

  @Override
  public boolean takeOwn(
      String topic, String from, Priority priority, List<Value> values, long heapBytes) {
    return heapBytes == Publication.UNMEASURED
        ? take(topic, from, null, priority, values)
        : offer(topic, SubscriberQueue.Waiting.of(from, null, priority, values, heapBytes));
  }

  private boolean offer(String topic, SubscriberQueue.Waiting messages) {
    received.add(messages.values().size());
    List<SubscriberQueue<?>> all = of(topic);
    boolean taken = !all.isEmpty();
    for (SubscriberQueue<?> queue : all) {
      taken &= queue.add(messages);
    }
    return taken;
  }

  @Override
  public void lost(String topic, String from, Priority priority, long count) {
    of(topic).forEach(queue -> queue.lost(from, priority, count));
  }

  @Override
  public void mayHaveMissed(@Nullable String topic, String why) {
    Collection<List<SubscriberQueue<?>>> told =
        topic == null ? queues.values() : List.of(of(topic));
    told.forEach(all -> all.forEach(queue -> queue.mayHaveMissed(why)));
  }

  void count(Cause cause, long messages) {
    missed.merge(cause, messages, Long::sum);
  }

  void log(String topic, TopicEvent.Missed<?> gap) {
    if (gap.count() == 0) {
      LOG.log(
          Level.DEBUG,
          "a subscriber of the topic {0} may have missed messages: {1}",
          topic,
          gap.detail());
    } else if (throttle.take()) {
      LOG.log(
          Level.WARNING,
          "a subscriber of the topic {0} has missed messages ({1}): {2}",
          topic,
          gap.count(),
          gap.detail());
    }
  }

  /** Tells of each topic which publishers are faster than one of its subscribers. */
  public void findFlooders(BiConsumer<String, Set<String>> found) {
    queues.forEach((topic, all) -> {
      Set<String> flooders = new HashSet<>();
      all.forEach(queue -> queue.findFlooders(System.nanoTime(), flooders));
      if (!flooders.isEmpty()) {
        found.accept(topic, flooders);
      }
    });
  }

  /** Waits until the published messages have left for the healthy links. */
  public void awaitSent(Duration timeout) {
    long startNanos = System.nanoTime();
    criticalPace.awaitAtMost(0, timeout.toNanos());
    lowerPace.awaitAtMost(0, timeout.toNanos() - (System.nanoTime() - startNanos));
  }

  /** Returns the number of open subscriptions. */
  public synchronized long subscriptions() {
    return subscriptions;
  }

  /** Adds the counters of topics, by metric name. */
  public void addCounters(Map<String, Long> counters) {
    counters.put("topic_published", published.sum());
    counters.put("topic_undelivered", undelivered.sum());
    counters.put("topic_received", received.sum());
    for (Cause cause : Cause.values()) {
      counters.put(
          "topic_missed_" + cause.name().toLowerCase(Locale.ROOT), missed.getOrDefault(cause, 0L));
    }
    counters.merge("handlers_failed", failures.failureCount(), Long::sum);
  }
}
