package dev.starling.spring.internal.caches;

import dev.starling.spring.internal.support.KeyNames;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Topic;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicException;
import dev.starling.swarm.internal.host.StandingListener;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Carries evictions between the instances of one service.
 *
 * <p><b>Invariant: an instance gets each eviction, or clears its caches afterwards.</b> The topic
 * reports the gaps of a subscriber that the publisher knows. But instances can serve before they
 * have met. So one that has evicted anything tells each subscriber that is new to it to clear. One
 * that is young or was alone also clears by itself when it finds another: a publisher may have left
 * meanwhile, or may take it for an earlier process with its name. One that leaves says if it has
 * finished; otherwise see {@link Departures}.
 */
public final class EvictionTopic implements AutoCloseable {
  public static final String PREFIX = "caches:";

  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final int TOPIC_BYTES = 64;
  private static final int MAX_WORKERS = 8;
  private static final long LOOK_MILLIS = 250;
  private static final long YOUTH_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The message.
   *
   * @param key the {@linkplain CacheKeys words} of the key; none for the whole cache
   * @param newcomers if there are any, they clear all caches, and others do nothing
   */
  public record Notice(String cache, List<String> key, List<String> newcomers) {}

  /** Its sender evicts no more. No node has this name. */
  private static final Notice FINISHED = new Notice("", List.of(), List.of("(finished)"));

  private record Open(
      Topic<Notice> topic, Subscription subscription, String self, long sinceNanos) {}

  final LocalCaches caches;

  private final ScheduledExecutorService timer;
  private final Departures departures = new Departures();
  private final AtomicBoolean warnedOfLoss = new AtomicBoolean();
  private volatile @Nullable Open open;
  private volatile boolean hasEvicted;

  /** The other subscribers at the last look. Belongs to the timer. */
  private Set<String> known = Set.of();

  EvictionTopic(Set<String> exempt) {
    CustomizableThreadFactory threads = new CustomizableThreadFactory("starling-caches-");
    threads.setDaemon(true);
    timer = Executors.newSingleThreadScheduledExecutor(threads);
    // The queue has at most one task for each cache, and idle threads end by themselves.
    ThreadPoolExecutor workers =
        new ThreadPoolExecutor(
            MAX_WORKERS, MAX_WORKERS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    workers.allowCoreThreadTimeOut(true);
    caches = new LocalCaches(this::publish, exempt, workers);
  }

  void open(Swarm swarm, String group) {
    String self = swarm.self().name();
    Topic<Notice> topic = swarm.topic(KeyNames.fit(PREFIX + group, TOPIC_BYTES), Notice.class);
    StandingListener<TopicEvent<Notice>> listener = event -> handle(event, self);
    Open opened = new Open(topic, topic.listen(listener), self, System.nanoTime());
    open = opened;
    var unused =
        timer.scheduleWithFixedDelay(() -> look(opened), 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void handle(TopicEvent<Notice> event, String self) {
    if (!(event instanceof TopicEvent.Message<Notice> message)
        || message.value().newcomers().contains(self)) {
      caches.clear();
    } else if (message.value().equals(FINISHED)) {
      departures.handleFinished(message.from());
    } else if (!message.from().equals(self) && message.value().newcomers().isEmpty()) {
      caches.evict(message.value().cache(), message.value().key());
    }
  }

  private void look(Open opened) {
    try {
      Set<String> present = new TreeSet<>(opened.topic().subscribers());
      present.remove(opened.self());
      List<String> newcomers = present.stream().filter(node -> !known.contains(node)).toList();
      boolean isYoung = System.nanoTime() - opened.sinceNanos() < YOUTH_NANOS;
      if (departures.update(present, System.nanoTime())
          || (!newcomers.isEmpty() && (isYoung || known.isEmpty()))) {
        caches.clear();
      }
      if (!newcomers.isEmpty() && hasEvicted) {
        opened.topic().publish(new Notice("", List.of(), newcomers));
      }
      known = present;
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "cannot bring the caches of new instances up to date", e);
    }
  }

  private void publish(String cache, List<String> key) {
    hasEvicted = true;
    Open opened = open;
    if (opened == null) {
      return; // All subscribers are still new.
    }
    try {
      send(opened, new Notice(cache, key, List.of()));
    } catch (TopicException e) {
      // The key has text that is not valid Unicode.
      send(opened, new Notice(cache, List.of(), List.of()));
    }
  }

  private void send(Open opened, Notice notice) {
    var unused =
        opened
            .topic()
            .publish(notice)
            .whenComplete((receipt, failure) -> {
              if (failure != null && !warnedOfLoss.getAndSet(true)) {
                LOG.log(
                    Level.WARNING,
                    "an eviction from the cache {0} does not reach the other instances: {1}",
                    notice.cache(),
                    failure.getMessage());
              }
            });
  }

  /** Tells the others that they can keep their caches when this instance leaves. */
  void finish() {
    Open opened = open;
    if (opened != null) {
      opened.topic().publish(FINISHED);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    Open opened = open;
    if (opened != null) {
      opened.subscription().close();
    }
  }
}
