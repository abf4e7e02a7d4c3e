package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.erldist.bytes.BoundedQueue;
import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.events.FailureLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers received messages to the handlers: one at a time, critical messages first.
 *
 * <p>Critical messages need no bound here, because a sender pauses when too many of its messages
 * are unhandled. They also wait if there is no handler. Other messages are dropped if the queue is
 * full or there is no handler.
 */
public final class MessageInbox {
  static final int MAX_WAITING = 10_000;
  private static final int ACK_BATCH_SIZE = 64;
  private static final long LONG_RUN_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Logger LOG = BackgroundLogger.of("dev.starling.messages");

  private final Executor executor;
  private final Outcomes outcomes;
  private final long maxWaitNanos;
  private final LongSupplier nanoClock;
  private final Queue<Critical> critical = new ConcurrentLinkedQueue<>();
  private final BoundedQueue<MessageReceived> others;
  private final AtomicBoolean running = new AtomicBoolean();
  private final LongAdder unhandled = new LongAdder();
  private final FailureLog failures = new FailureLog(LOG, Level.WARNING, System::nanoTime);
  private volatile List<Handler> handlers = List.of();

  /** The message that handlers are working on, or null. */
  private volatile @Nullable Started started;

  private volatile @Nullable Started reported;

  /** Receives the outcome of critical messages, given by their numbers. */
  public interface Outcomes {
    /** All handlers have returned. */
    void handled(List<Long> numbers);

    /** There was no handler in time. */
    void expired(List<Long> numbers);
  }

  private record Critical(MessageReceived message, long atNanos) {}

  private record Started(String from, long atNanos) {}

  /** Compared by identity, since the same action may be subscribed twice. */
  private static final class Handler {
    final Consumer<? super MessageReceived> action;

    Handler(Consumer<? super MessageReceived> action) {
      this.action = action;
    }
  }

  /**
   * Creates an empty inbox.
   *
   * @param maxBytes maximum memory of waiting messages that are not critical
   * @param maxWait how long a critical message waits if there is no handler
   */
  public MessageInbox(
      Executor executor,
      long maxBytes,
      Outcomes outcomes,
      Duration maxWait,
      LongSupplier nanoClock) {
    this.executor = executor;
    this.others = new BoundedQueue<>(MAX_WAITING, new MemoryBudget(maxBytes));
    this.outcomes = outcomes;
    this.maxWaitNanos = maxWait.toNanos();
    this.nanoClock = nanoClock;
  }

  /** Returns how many messages were lost because handlers were too slow or absent. */
  public long unhandled() {
    return unhandled.sum();
  }

  /** Returns how often a handler threw. */
  public long failed() {
    return failures.count();
  }

  Subscription subscribe(Consumer<? super MessageReceived> action) {
    Handler handler = new Handler(action);
    expire();
    synchronized (this) {
      List<Handler> more = new ArrayList<>(handlers);
      more.add(handler);
      handlers = List.copyOf(more);
    }
    wakeIfNeeded();
    return () -> remove(handler);
  }

  private synchronized void remove(Handler handler) {
    handlers = handlers.stream().filter(other -> other != handler).toList();
  }

  /** Adds a received message. */
  public void add(MessageReceived message) {
    if (message.priority() == Priority.CRITICAL) {
      critical.add(new Critical(message, nanoClock.getAsLong()));
    } else if (handlers.isEmpty() || !others.offer(message, BufferMemory.bytes(message))) {
      unhandled.increment();
      return;
    }
    wakeIfNeeded();
  }

  /**
   * If there is no handler, drops critical messages that have waited too long for one, and all
   * others that the last handler left behind. Also logs if a handler does not return. Call this
   * periodically.
   */
  public void expire() {
    reportLongRun();
    while (handlers.isEmpty() && others.poll() != null) {
      unhandled.increment();
    }
    List<Long> numbers = new ArrayList<>();
    Critical oldest = critical.peek();
    while (handlers.isEmpty()
        && oldest != null
        && nanoClock.getAsLong() - oldest.atNanos() >= maxWaitNanos) {
      if (critical.remove(oldest)) {
        unhandled.increment();
        numbers.add(oldest.message().number());
      }
      oldest = critical.peek();
    }
    if (!numbers.isEmpty()) {
      outcomes.expired(numbers);
    }
  }

  private void reportLongRun() {
    Started current = started;
    if (current != null
        && !current.equals(reported)
        && nanoClock.getAsLong() - current.atNanos() >= LONG_RUN_NANOS) {
      reported = current;
      LOG.log(
          Level.WARNING,
          "a message handler has been busy with a message from {0} for {1} s; no other message is"
              + " handled until it returns",
          current.from(),
          TimeUnit.NANOSECONDS.toSeconds(LONG_RUN_NANOS));
    }
  }

  private void wakeIfNeeded() {
    if (!handlers.isEmpty()
        && !(critical.isEmpty() && others.isEmpty())
        && running.compareAndSet(false, true)) {
      executor.execute(this::run);
    }
  }

  private void run() {
    List<Long> done = new ArrayList<>();
    try {
      // Read the handlers before taking a message, so that no message is taken without a handler.
      List<Handler> current = handlers;
      for (MessageReceived next = next(current, done); next != null; next = next(current, done)) {
        started = new Started(next.from(), nanoClock.getAsLong());
        for (Handler handler : current) {
          handle(handler, next);
        }
        started = null;
        if (next.priority() == Priority.CRITICAL) {
          done.add(next.number());
        }
        current = handlers;
      }
    } finally {
      try {
        acknowledge(done);
      } finally {
        running.set(false);
      }
    }
    wakeIfNeeded();
  }

  /** Returns the next message. First acknowledges handled ones if the next is not critical. */
  private @Nullable MessageReceived next(List<Handler> current, List<Long> done) {
    Critical first = current.isEmpty() ? null : critical.poll();
    if (first == null || done.size() >= ACK_BATCH_SIZE) {
      acknowledge(done);
    }
    if (first != null) {
      return first.message();
    }
    return current.isEmpty() ? null : others.poll();
  }

  private void acknowledge(List<Long> done) {
    if (!done.isEmpty()) {
      outcomes.handled(List.copyOf(done));
      done.clear();
    }
  }

  private void handle(Handler handler, MessageReceived message) {
    try {
      handler.action.accept(message);
    } catch (Throwable t) {
      failures.record(
          "a message handler threw an exception for a message from " + message.from(), t);
    }
  }
}
