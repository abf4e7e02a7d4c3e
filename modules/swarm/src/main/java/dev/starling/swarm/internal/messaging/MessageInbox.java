package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.outbox.Handlers;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.events.FailureLog;
import dev.starling.swarm.internal.events.SerialQueue;
import dev.starling.swarm.internal.events.Subscriptions;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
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
public final class MessageInbox extends SerialQueue<MessageInbox.Waiting> {
  static final int MAX_WAITING = 10_000;
  private static final int ACK_BATCH_SIZE = 64;
  private static final long LONG_RUN_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Logger LOG = BackgroundLogger.of("dev.starling.messages");

  public final Subscriptions subscriptions = new Subscriptions();

  private final Outcomes outcomes;
  private final long maxHeldBytes;
  private final long maxWaitNanos;
  private final LongSupplier nanoClock;
  private final LongAdder unhandled = new LongAdder();
  private final FailureLog failures = new FailureLog(LOG, Level.WARNING, System::nanoTime);
  private List<Handler> handlers = List.of();

  /** The handlers of the message that was taken last. */
  private List<Handler> current = List.of();

  /** The critical messages that are handled and not acknowledged. Only for the present run. */
  private final List<Long> done = new ArrayList<>();

  /** The message that handlers are working on, or null. */
  private volatile @Nullable Started started;

  private volatile @Nullable Started reported;

  /** Takes all messages in place of this queue, once it is opened. */
  private volatile @Nullable HeldMessages held;

  private @Nullable StoredMessages stored;

  /** Only for the thread that adds messages. */
  private boolean wakeScheduled;

  /** Receives the outcome of critical messages, given by their numbers. */
  public interface Outcomes {
    /** All handlers have returned. */
    void handled(List<Long> numbers);

    /** There was no handler in time. */
    void expired(List<Long> numbers);
  }

  /** A message in the queue. Only a critical one has a time, and only the others have a size. */
  record Waiting(
      MessageReceived message, long bytes, long atNanos, StoredMessages.@Nullable Delivery stored)
      implements Item {
    Waiting(MessageReceived message, long bytes, long atNanos) {
      this(message, bytes, atNanos, null);
    }
  }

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
    super(executor, MAX_WAITING, maxBytes);
    this.outcomes = outcomes;
    this.maxHeldBytes = maxBytes;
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
      warnOfIdleHandlers();
    }
    wake();
    return subscriptions.add(() -> remove(handler));
  }

  private synchronized void remove(Handler handler) {
    handlers = handlers.stream().filter(other -> other != handler).toList();
  }

  /** Passes the waiting critical messages, and all that come later, to an inbox for clients. */
  synchronized HeldMessages hold(Consumer<Boolean> stalls) {
    if (held != null) {
      return held;
    }
    HeldMessages opened = new HeldMessages(maxHeldBytes, outcomes, nanoClock, unhandled, stalls);
    dropUrgentWhile(any -> true).forEach(waiting -> opened.add(waiting.message()));
    if (stored != null) {
      stored.all().forEach(opened::add);
    }
    held = opened;
    warnOfIdleHandlers();
    return opened;
  }

  private void warnOfIdleHandlers() {
    if (held != null && !handlers.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "this node has an inbox for HTTP clients, which takes all messages; handlers of onMessage get none");
    }
  }

  /**
   * Returns where the core puts the messages of outboxes. They rank below other critical ones.
   *
   * @param arrivals runs what follows an arrival, at once or after the input
   */
  public synchronized Handlers takeStored(
      LongSupplier clock,
      Executor arrivals,
      BiConsumer<MessageReceived, StoredMessage.Verdict> verdicts) {
    stored =
        new StoredMessages(clock, verdicts, next -> arrivals.execute(() -> handleArrival(next)));
    return stored;
  }

  private void handleArrival(StoredMessages.Delivery delivery) {
    synchronized (this) {
      // A run that is ending has either seen the message, or has ended by now.
      if (held != null) {
        held.add(delivery);
      }
    }
    wake();
  }

  @Override
  protected @Nullable Waiting waitingElsewhere() {
    StoredMessages.Delivery next = stored == null || held != null ? null : stored.first();
    return next == null ? null : new Waiting(next.message(), 0, 0, next);
  }

  /** Adds a received message. */
  public void add(MessageReceived message) {
    add(message, Runnable::run);
  }

  /**
   * Adds one of many messages that arrive in a row. Call it on one thread only.
   *
   * @param afterRow wakes the handlers for critical messages behind the first, on that thread. They
   *     are faster than the arrivals, so they would otherwise sleep, and acknowledge, after every
   *     few messages. Other messages do not wait for it, because their queue could overflow
   */
  public void add(MessageReceived message, Executor afterRow) {
    synchronized (this) {
      if (held != null) {
        held.add(message);
      } else if (message.priority() == Priority.CRITICAL) {
        forceUrgent(new Waiting(message, 0, nanoClock.getAsLong()));
      } else if (!offerToHandlers(new Waiting(message, BufferMemory.bytes(message), 0))) {
        unhandled.increment();
      }
    }
    if (message.priority() != Priority.CRITICAL) {
      wake();
    } else if (!wakeScheduled) {
      wake();
      wakeScheduled = true;
      afterRow.execute(
          () -> {
            wakeScheduled = false;
            wake();
          });
    }
  }

  private synchronized boolean offerToHandlers(Waiting waiting) {
    return !isPaused() && offer(waiting);
  }

  /**
   * If there is no handler, drops critical messages that have waited too long for one, and all
   * others that the last handler left behind. Also logs if a handler does not return. Call this
   * periodically.
   */
  public void expire() {
    reportLongRun();
    if (held != null) {
      held.expire(maxWaitNanos);
    }
    List<Waiting> expired = List.of();
    synchronized (this) {
      if (isPaused()) {
        expired = dropUrgentWhile(old -> nanoClock.getAsLong() - old.atNanos() >= maxWaitNanos);
        unhandled.add(size() + expired.size());
        clear();
      }
    }
    if (!expired.isEmpty()) {
      outcomes.expired(expired.stream().map(old -> old.message().number()).toList());
    }
  }

  private void reportLongRun() {
    Started run = started;
    if (run != null
        && !run.equals(reported)
        && nanoClock.getAsLong() - run.atNanos() >= LONG_RUN_NANOS) {
      reported = run;
      LOG.log(
          Level.WARNING,
          "a message handler has been busy with a message from {0} for {1} s; no other message is"
              + " handled until it returns",
          run.from(),
          TimeUnit.NANOSECONDS.toSeconds(LONG_RUN_NANOS));
    }
  }

  @Override
  protected boolean isPaused() {
    return handlers.isEmpty();
  }

  @Override
  protected void taken(Waiting waiting) {
    current = handlers;
  }

  /** First acknowledges handled messages if this one is not critical. */
  @Override
  protected void handle(Waiting waiting) {
    MessageReceived message = waiting.message();
    boolean critical = message.priority() == Priority.CRITICAL && waiting.stored() == null;
    if (!critical || done.size() >= ACK_BATCH_SIZE) {
      acknowledge();
    }
    if (waiting.stored() == null) {
      callAll(message);
    } else {
      waiting.stored().run(() -> callAll(message));
    }
    if (critical) {
      done.add(message.number());
    }
  }

  @Override
  protected void drained() {
    acknowledge();
  }

  private void acknowledge() {
    if (!done.isEmpty()) {
      outcomes.handled(List.copyOf(done));
      done.clear();
    }
  }

  private void callAll(MessageReceived message) {
    started = new Started(message.from(), nanoClock.getAsLong());
    for (Handler handler : current) {
      call(handler, message);
    }
    started = null;
  }

  private void call(Handler handler, MessageReceived message) {
    try {
      handler.action.accept(message);
    } catch (Throwable t) {
      failures.record(
          "a message handler threw an exception for a message from " + message.from(), t);
    }
  }
}
