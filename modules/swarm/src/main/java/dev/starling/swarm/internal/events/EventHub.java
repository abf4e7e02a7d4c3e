package dev.starling.swarm.internal.events;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.swarm.Subscription;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Delivers events to listeners in order and one at a time. Each listener has its own bounded queue.
 * If the queue is full, the listener receives one {@link EventsMissed} in place of all events until
 * it has caught up, or else the {@linkplain #subscribeToLatest latest change of each key}.
 */
public final class EventHub {
  static final int MAX_WAITING = 10_000;

  private static final Logger LOG = BackgroundLogger.of("dev.starling.events");

  /** The listeners that follow a {@linkplain #coalescing signal}, or have their own runner. */
  public final Subscriptions watches = new Subscriptions();

  private final Executor executor;
  private final long maxBytes;
  private final LongAdder dropped = new LongAdder();
  private final LogLimiter failures = new LogLimiter(LOG, System::nanoTime);
  private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

  /**
   * Creates a hub without listeners.
   *
   * @param maxBytes maximum memory of the events in one queue; listeners share the event objects
   */
  public EventHub(Executor executor, long maxBytes) {
    this.executor = executor;
    this.maxBytes = maxBytes;
  }

  /** Returns how many events were lost because listeners were too slow. */
  public long dropped() {
    return dropped.sum();
  }

  /** Returns the memory that may wait for one listener. */
  public long maxBytes() {
    return maxBytes;
  }

  /** Returns how often a listener threw. */
  public long failed() {
    return failures.failureCount();
  }

  /** Delivers an event to all listeners. Call from one thread at a time. */
  public void emit(SwarmEvent event) {
    if (subscribers.isEmpty()) {
      return;
    }
    Waiting waiting = new Waiting(event);
    for (Subscriber subscriber : subscribers) {
      subscriber.add(waiting);
    }
  }

  /** Delivers an event to one listener only. Call from the thread that calls {@link #emit}. */
  public void emitTo(Subscription subscription, SwarmEvent event) {
    ((Subscriber) subscription).add(new Waiting(event));
  }

  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    return subscribe(event -> true, listener);
  }

  /** Subscribes to the events that {@code wanted} accepts, and to {@link EventsMissed}. */
  public Subscription subscribe(
      Predicate<SwarmEvent> wanted, Consumer<? super SwarmEvent> listener) {
    return subscribe(wanted, listener, listener.getClass().getName());
  }

  /**
   * The same with the text that ends the warning about lost events: who loses them, and the cure.
   */
  public Subscription subscribe(
      Predicate<SwarmEvent> wanted, Consumer<? super SwarmEvent> listener, String description) {
    return add(new Subscriber(wanted, listener, description, false));
  }

  /**
   * Subscribes to the changes of one collection, or of the overlay. Those that do not fit into the
   * queue become {@link LatestChanges}.
   */
  public Subscription subscribeToLatest(
      Predicate<SwarmEvent> wanted, Consumer<? super SwarmEvent> listener, String description) {
    return add(new Subscriber(wanted, listener, description, true));
  }

  private Subscription add(Subscriber subscriber) {
    subscribers.add(subscriber);
    return subscriber;
  }

  /**
   * Returns a signal that any thread may give. Each signal is followed by a run of {@code listener}
   * on the executor. Runs do not overlap, and signals during a run are combined.
   */
  public Runnable coalescing(Runnable listener) {
    AtomicLong signals = new AtomicLong();
    Runnable runs =
        () -> {
          for (long seen = signals.get(); seen > 0; seen = signals.addAndGet(-seen)) {
            call(listener);
          }
        };
    return () -> {
      if (signals.getAndIncrement() == 0) {
        try {
          executor.execute(runs);
        } catch (RejectedExecutionException e) {
          signals.set(0);
        }
      }
    };
  }

  /** Returns the threads of the listeners. */
  public Executor executor() {
    return executor;
  }

  /** Runs a listener on the calling thread. If it throws, logs and counts that, and is false. */
  public boolean call(Runnable listener) {
    try {
      listener.run();
      return true;
    } catch (Throwable t) {
      failures.logFailure("a listener threw an exception", t);
      return false;
    }
  }

  /** Returns the received messages that listeners have in their queues. */
  public Unfinished unfinishedMessages() {
    return Unfinished.anyOf(subscribers.stream().map(Subscriber::unfinishedMessages).toList());
  }

  /** Removes all listeners. They may still receive the events in their queues. */
  public void close() {
    subscribers.clear();
    watches.closeAll();
  }

  private sealed interface Entry extends SerialQueue.Item {}

  /** An event with its size. All queues share it. */
  private record Waiting(SwarmEvent event, long bytes) implements Entry {
    Waiting(SwarmEvent event) {
      this(event, BufferMemory.bytes(event));
    }
  }

  /** All events that were lost in a row. Changed only while it is in the queue. */
  private static final class Gap implements Entry {
    final long atMillis;
    long count = 1;

    Gap(long atMillis) {
      this.atMillis = atMillis;
    }

    @Override
    public long bytes() {
      return 0;
    }
  }

  /** Stands in for a {@link Gap}. Changed only while it is in the queue. */
  private record Combined(LatestChanges changes) implements Entry {
    @Override
    public long bytes() {
      return 0;
    }
  }

  private final class Subscriber extends SerialQueue<Entry> implements Subscription {
    private final Predicate<SwarmEvent> wanted;
    private final Consumer<? super SwarmEvent> listener;
    private final String description;
    private final boolean combines;
    private final AtomicLong messagesDone = new AtomicLong();
    private long messagesAdded;
    private volatile boolean closed;

    Subscriber(
        Predicate<SwarmEvent> wanted,
        Consumer<? super SwarmEvent> listener,
        String description,
        boolean combines) {
      super(executor, MAX_WAITING, maxBytes);
      this.combines = combines;
      this.wanted = wanted;
      this.listener = listener;
      this.description = description;
    }

    void add(Waiting waiting) {
      if (!wanted.test(waiting.event())) {
        return;
      }
      if (addOrBeginGap(waiting)) {
        LOG.log(
            Level.WARNING,
            combines
                ? "a listener is too slow, and gets only the latest value of each key until it has"
                    + " caught up; {0} events are waiting: {1}"
                : "a listener is too slow and loses events; {0} events are waiting: {1}",
            size(),
            description);
      }
      if (!wake()) {
        close(); // The swarm has closed, so nobody receives its last events.
      }
    }

    /** Returns whether a gap has begun. */
    private synchronized boolean addOrBeginGap(Waiting waiting) {
      if (last() instanceof Gap gap) {
        dropped.increment();
        gap.count++;
      } else if (last() instanceof Combined combined) {
        dropped.add(combined.changes().add(waiting.event()) ? 1 : 0);
      } else if (!offer(waiting)) {
        force(beginGap(waiting.event()));
        return true;
      } else if (waiting.event() instanceof SwarmEvent.MessageReceived) {
        messagesAdded++;
      }
      return false;
    }

    private Entry beginGap(SwarmEvent first) {
      if (combines) {
        LatestChanges changes = new LatestChanges();
        changes.add(first);
        return new Combined(changes);
      }
      dropped.increment();
      return new Gap(first.atMillis());
    }

    synchronized Unfinished unfinishedMessages() {
      long upTo = messagesAdded;
      return unfinishedWhile(() -> messagesDone.get() < upTo);
    }

    @Override
    protected void handle(Entry entry) {
      switch (entry) {
        case Combined combined -> combined.changes().all().forEach(this::deliver);
        case Gap gap -> deliver(new EventsMissed(gap.atMillis, gap.count));
        case Waiting waiting -> deliver(waiting.event());
      }
    }

    private void deliver(SwarmEvent event) {
      if (!closed) {
        try {
          listener.accept(event);
        } catch (Throwable t) {
          failures.logFailure("a listener threw an exception", t);
        }
      }
      if (event instanceof SwarmEvent.MessageReceived) {
        messagesDone.incrementAndGet();
      }
    }

    @Override
    public void close() {
      closed = true;
      subscribers.remove(this);
    }
  }
}
