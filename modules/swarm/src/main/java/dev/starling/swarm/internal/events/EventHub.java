package dev.starling.swarm.internal.events;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.erldist.bytes.BoundedQueue;
import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.Subscription;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Delivers events to listeners in order and one at a time. Each listener has its own bounded queue.
 * If the queue is full, the listener receives one {@link EventsMissed} in place of all events until
 * it has caught up.
 */
public final class EventHub {
  static final int MAX_WAITING = 10_000;

  private static final Logger LOG = BackgroundLogger.of("dev.starling.events");
  private static final long NONE = -1;

  private final Executor executor;
  private final long maxBytes;
  private final LongAdder dropped = new LongAdder();
  private final FailureLog failures = new FailureLog(LOG, Level.WARNING, System::nanoTime);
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

  /** Returns how often a listener threw. */
  public long failed() {
    return failures.count();
  }

  /** Delivers an event to all listeners. Call from one thread at a time. */
  public void emit(SwarmEvent event) {
    if (subscribers.isEmpty()) {
      return;
    }
    long bytes = BufferMemory.bytes(event);
    for (Subscriber subscriber : subscribers) {
      subscriber.offer(event, bytes);
    }
  }

  /** Delivers an event to one listener only. Call from the thread that calls {@link #emit}. */
  public void emitTo(Subscription subscription, SwarmEvent event) {
    ((Subscriber) subscription).offer(event, BufferMemory.bytes(event));
  }

  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    return subscribe(event -> true, listener);
  }

  /** Subscribes to the events that {@code wanted} accepts, and to {@link EventsMissed}. */
  public Subscription subscribe(
      Predicate<SwarmEvent> wanted, Consumer<? super SwarmEvent> listener) {
    Subscriber subscriber = new Subscriber(wanted, listener);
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

  private void call(Runnable listener) {
    try {
      listener.run();
    } catch (Throwable t) {
      failures.record("a listener threw an exception", t);
    }
  }

  /** Removes all listeners. They may still receive the events in their queues. */
  public void close() {
    subscribers.clear();
  }

  private final class Subscriber implements Subscription, Runnable {
    private final Predicate<SwarmEvent> wanted;
    private final Consumer<? super SwarmEvent> listener;

    /** Has one extra place for an EventsMissed. */
    private final BoundedQueue<SwarmEvent> waiting =
        new BoundedQueue<>(MAX_WAITING + 1, new MemoryBudget(maxBytes));

    /** Events waiting or being handled. Incrementing it from zero starts a run. */
    private final AtomicInteger count = new AtomicInteger();

    /** Number of events lost since the EventsMissed at the end of the queue, or NONE. */
    private final AtomicLong missed = new AtomicLong(NONE);

    private volatile boolean closed;

    Subscriber(Predicate<SwarmEvent> wanted, Consumer<? super SwarmEvent> listener) {
      this.wanted = wanted;
      this.listener = listener;
    }

    void offer(SwarmEvent event, long bytes) {
      if (!wanted.test(event)) {
        return;
      }
      if (missed.get() != NONE
          && missed.getAndUpdate(lost -> lost == NONE ? NONE : lost + 1) != NONE) {
        dropped.increment();
      } else if (count.get() >= MAX_WAITING || !enqueue(event, bytes)) {
        dropped.increment();
        missed.set(1);
        LOG.log(
            Level.WARNING,
            "a listener is too slow and loses events; {0} events are waiting: {1}",
            count.get(),
            listener.getClass().getName());
        enqueue(new EventsMissed(event.atMillis(), 1), 0);
      }
    }

    private boolean enqueue(SwarmEvent event, long bytes) {
      if (!waiting.offer(event, bytes)) {
        return false;
      }
      if (count.getAndIncrement() == 0) {
        try {
          executor.execute(this);
        } catch (RejectedExecutionException e) {
          close(); // The swarm has closed, so nobody receives its last events.
        }
      }
      return true;
    }

    @Override
    public void run() {
      do {
        SwarmEvent event = Objects.requireNonNull(waiting.poll());
        if (event instanceof EventsMissed first) {
          event = new EventsMissed(first.atMillis(), missed.getAndSet(NONE));
        }
        if (!closed) {
          try {
            listener.accept(event);
          } catch (Throwable t) {
            failures.record("a listener threw an exception", t);
          }
        }
      } while (count.decrementAndGet() > 0);
    }

    @Override
    public void close() {
      closed = true;
      subscribers.remove(this);
    }
  }
}
