package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.outbox.Handlers;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.SerialRunner;
import dev.starling.swarm.internal.events.Subscriptions;
import dev.starling.swarm.internal.events.Unfinished;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delivers received messages to the handlers, one at a time and in the order of {@link
 * WaitingMessages}, and confirms them. {@link InboxGate} says which may start, {@link Redelivery}
 * repeats failed ones, {@link StartBacklog} serves handlers that a start adds late, and {@link
 * InboxWarnings} explains stalls. For HTTP clients, {@link HeldMessages} takes the place of the
 * handlers. All share the lock of this object.
 *
 * <p>Critical messages need no bound here, because a sender pauses when too many of its messages
 * are unhandled. They also wait if there is no handler. Other messages are dropped if the queue is
 * full or there is no handler.
 */
public final class MessageInbox extends SerialRunner<MessageInbox.Run> {
  static final int MAX_WAITING = 10_000;
  private static final long SLOW_BEAN_NANOS = Duration.ofSeconds(5).toNanos();

  public final Subscriptions subscriptions = new Subscriptions();

  private final Outcomes outcomes;
  private final Host host;
  private final long maxBytes;
  private final long maxWaitNanos;
  private final LongSupplier nanoClock;
  private final LongAdder unhandled = new LongAdder();
  private final LogLimiter failures = new LogLimiter(InboxWarnings.LOG, System::nanoTime);
  private final WaitingMessages messages = new WaitingMessages();
  private final InboxGate gate = new InboxGate();
  private final Predicate<Waiting> mayStart = gate::mayStart;
  private final InboxWarnings warnings = new InboxWarnings();
  private final Redelivery redelivery;
  private final Acknowledgements acknowledgements;
  private final StartBacklog backlog;
  private MessageHandlers handlers = new MessageHandlers(List.of(), failures);

  /** Takes all messages in place of the handlers, once it is opened. */
  private @Nullable HeldMessages held;

  /** How many BEAM processes receive the messages. See {@link #confirmForSubscriber}. */
  private int subscribers;

  private @Nullable Run current;

  /** The number of the newest fresh message. */
  private long newest = -1;

  /** Fresh messages up to this number came before the program could add a handler. */
  private long lastEarly = Long.MIN_VALUE;

  /** Whether handlers have got stored messages, which were waiting for the whole program. */
  private boolean tookStored;

  /** Null until all beans exist. */
  private volatile @Nullable Runnable handlerAdded;

  /** When the program was last seen starting. It may still open an inbox for some time. */
  private long startingNanos;

  /** Only for the thread that adds messages. */
  private boolean wakeScheduled;

  /** Receives the outcome of critical messages, given by their numbers. */
  public interface Outcomes {
    /** All handlers have returned. */
    void handled(List<Long> numbers);

    /** A handler has thrown an exception. */
    void failed(List<Long> numbers);

    /** There was no handler in time. */
    void expired(List<Long> numbers);
  }

  /** Runs a short task later, unless the node has ended. */
  public interface Timer {
    void after(Duration delay, Runnable task);
  }

  /** What the inbox needs of its real or simulated node. */
  public record Host(
      String self,
      Timer timer,
      InboxProblems problems,
      boolean redeliverOnFailure,
      InboxClient client) {}

  /**
   * One call of the handlers.
   *
   * @param kept null unless the backlog of the start confirms the message
   */
  record Run(
      Waiting waiting, MessageHandlers handlers, long atNanos, StartBacklog.@Nullable Entry kept) {}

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
      LongSupplier nanoClock,
      Host host) {
    super(executor);
    this.outcomes = outcomes;
    this.maxBytes = maxBytes;
    this.maxWaitNanos = maxWait.toNanos();
    this.nanoClock = nanoClock;
    this.host = host;
    this.startingNanos = nanoClock.getAsLong();
    this.redelivery = new Redelivery(this, messages, host);
    this.acknowledgements = new Acknowledgements(outcomes, host.timer());
    this.backlog = new StartBacklog(acknowledgements, host.self(), maxBytes);
  }

  /** Returns how many messages were lost because handlers were too slow or absent. */
  public long unhandled() {
    return unhandled.sum();
  }

  /** Returns how often a handler threw. */
  public long failed() {
    return failures.failureCount();
  }

  Subscription subscribe(Consumer<? super MessageReceived> action) {
    // A new object, since the same action may be subscribed twice.
    Consumer<MessageReceived> handler = message -> action.accept(message);
    dropOld();
    synchronized (this) {
      if ((tookStored || backlog.isIncomplete()) && !handlers.isEmpty()) {
        warnings.lateHandler();
      }
      handlers = handlers.with(handler);
      if (held != null && !runsHandlers()) {
        warnings.idleHandlers();
      } else {
        backlog.addHandler(handler);
      }
    }
    wake();
    if (gate.isStarting() && handlerAdded != null) {
      handlerAdded.run();
    }
    return subscriptions.add(() -> remove(handler));
  }

  /**
   * Confirms messages for a BEAM process that gets them as events. That includes those for clients,
   * unless one has asked for them, in this run or an earlier one.
   */
  Subscription confirmForSubscriber() {
    synchronized (this) {
      dropOld();
      subscribers++;
    }
    Subscription handler = subscribe(message -> {});
    return subscriptions.add(() -> {
      handler.close(); // First, or it would count as a handler of the program for a moment.
      change(() -> subscribers--);
    });
  }

  private synchronized void remove(Consumer<MessageReceived> handler) {
    warnOfWaitingBean(); // It may have given up.
    handlers = handlers.without(handler);
  }

  /** Lets clients take all messages from now on, also those that wait. */
  synchronized HeldMessages hold(Consumer<Boolean> stalls) {
    if (held == null) {
      held = new HeldMessages(this, messages, mayStart, outcomes, nanoClock, stalls, host.client());
      if (!handlers.isEmpty()) {
        warnings.idleHandlers();
      }
    }
    return held;
  }

  private void warnOfWaitingBean() {
    if (gate.isStarting() && handlerAdded == null && runsHandlers()) {
      warnings.waitingBean(messages);
    }
  }

  /**
   * Returns where the core puts the messages of outboxes.
   *
   * @param arrivals runs what follows an arrival or a withdrawal, at once or after the input
   */
  public Handlers takeStored(
      LongSupplier clock,
      Executor arrivals,
      BiConsumer<MessageReceived, StoredMessage.Verdict> verdicts) {
    return new StoredMessages(
        clock,
        (message, verdict) -> {
          verdicts.accept(message, verdict);
          host.problems().concluded(message);
          if (verdict == StoredMessage.Verdict.UNSURE) {
            // Later ones may have waited for its pause.
            arrivals.execute(() -> change(() -> messages.resume(message.from())));
          }
        },
        next -> {
          Waiting waiting = new Waiting(next.message(), next, nanoClock.getAsLong());
          arrivals.execute(() -> addStored(waiting));
        },
        host.problems()::undeleted);
  }

  private void addStored(Waiting waiting) {
    synchronized (this) {
      messages.add(waiting);
      if (held == null && messages.hasCompany(waiting)) {
        return; // It cannot start before the earlier ones of its sender.
      }
    }
    change(() -> {});
  }

  /** Makes a change after which a message may be able to start. */
  void change(Runnable withLock) {
    synchronized (this) {
      withLock.run();
      if (held != null) {
        held.wake();
      }
    }
    wake();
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
    addFresh(new Waiting(message, null, nanoClock.getAsLong()));
    if (message.priority() != Priority.CRITICAL) {
      wake();
    } else if (!wakeScheduled) {
      wake();
      wakeScheduled = true;
      afterRow.execute(() -> {
        wakeScheduled = false;
        wake();
      });
    }
  }

  private synchronized void addFresh(Waiting waiting) {
    newest = waiting.message.number();
    if (waiting.isCritical()) {
      messages.add(waiting);
    } else if (hasReceiver() || newest <= lastEarly) {
      messages.add(waiting);
      unhandled.add(messages.trim(waiting.from(), MAX_WAITING, maxBytes, held != null));
    } else {
      unhandled.increment();
    }
    if (held != null) {
      held.wake();
    }
  }

  private boolean hasReceiver() {
    return held != null || !handlers.isEmpty();
  }

  private boolean runsHandlers() {
    if (host.client().isKnown()) {
      // Subscribers can return before the program has opened the inbox.
      return held == null && handlers.size() > subscribers;
    }
    return !handlers.isEmpty() && (held == null || (subscribers > 0 && !held.wasAsked()));
  }

  /** Drops what has waited too long, and reports what holds messages up. Call this periodically. */
  public synchronized void expire() {
    dropOld();
    long nowNanos = nanoClock.getAsLong();
    long longAgoNanos = nowNanos - HeldMessages.STALL.toNanos();
    boolean waitsLong =
        messages.peek(each -> each.isCritical() && each.atNanos() - longAgoNanos <= 0) != null;
    if (gate.isStartingSince(nowNanos - SLOW_BEAN_NANOS)) {
      warnOfWaitingBean();
    }
    if (waitsLong && gate.isStartingSince(longAgoNanos)) {
      // The start may be waiting for one of these messages.
      change(() -> gate.setStarting(false, nowNanos));
    }
    long maxHoldNanos = Math.min(HeldMessages.STALL.toNanos(), maxWaitNanos / 2);
    if (!gate.isStopping() && backlog.holdsSince(nowNanos - maxHoldNanos)) {
      // The start may be waiting for a confirmation, and the sender would soon give up.
      warnings.slowStart();
      backlog.release();
    }
    if (gate.isStarting() || lastEarly == Long.MAX_VALUE) {
      startingNanos = nowNanos;
    } else if (held == null && host.client().isKnown() && startingNanos - longAgoNanos <= 0) {
      change(host.client()::forget); // The program has not opened an inbox this time.
    }
    String stall = null;
    if (held != null) {
      held.reportStall(waitsLong);
      if (!held.wasAsked() && subscribers == 0) {
        warnings.noClient(messages);
      }
    } else if (current != null && current.atNanos() - longAgoNanos <= 0) {
      stall = warnings.reportLongRun(current);
    } else if (waitsLong) {
      stall = InboxWarnings.whyWaiting(gate, handlers);
    }
    host.problems().stalled(stall);
    messages.checkOverload(nowNanos, maxWaitNanos, mayStart);
    Set<String> flooders = messages.findFlooders(nowNanos);
    if (hasReceiver() && stall == null) {
      host.problems().flooded(flooders, "messages");
    }
  }

  /**
   * Unless handlers will get them, drops the fresh critical or early messages that have waited too
   * long, and all others that the last handler left behind.
   */
  private synchronized void dropOld() {
    messages.removeEnded();
    if (runsHandlers()) {
      return;
    }
    long nowNanos = nanoClock.getAsLong();
    List<Waiting> dropped =
        messages.removeFresh(each ->
            (each.isCritical() || (held == null && each.message.number() <= lastEarly))
                ? nowNanos - each.sinceNanos >= maxWaitNanos
                : held == null);
    unhandled.add(dropped.size());
    List<Long> expired =
        dropped.stream().filter(Waiting::isCritical).map(old -> old.message.number()).toList();
    if (!expired.isEmpty()) {
      outcomes.expired(expired);
    }
  }

  /**
   * Sets whether the program is still within {@code start()}. Messages of any priority that arrive
   * meanwhile wait for a handler as long as critical ones.
   */
  public synchronized void setEarly(boolean early) {
    lastEarly = early ? Long.MAX_VALUE : newest;
  }

  /**
   * Lets stored messages, and the confirmations of fresh ones, wait while the program registers its
   * handlers, or ends that.
   */
  public void setStarting(boolean starting) {
    change(() -> {
      gate.setStarting(starting, nanoClock.getAsLong());
      if (starting) {
        backlog.begin();
      } else {
        backlog.end();
      }
    });
  }

  /** All beans exist. Tells of each handler that is added while stored messages still wait. */
  public void beginRunners(Runnable handlerAdded) {
    this.handlerAdded = handlerAdded;
  }

  /** No further stored message starts. Their senders keep them for the next process. */
  public synchronized void beginStop() {
    gate.beginStop();
    if (handlerAdded != null) {
      backlog.end(); // All beans exist, and a runner may end the program when its work is done.
    }
  }

  /** The node begins its handover. */
  public synchronized void beginLeaving() {
    gate.beginLeaving();
  }

  /** Messages that arrive from now on do not start. */
  public synchronized void refuseLater() {
    gate.refuseAfter(newest);
  }

  /** Returns the fresh messages that have arrived until now, and a stored one that has started. */
  public synchronized Unfinished unfinished() {
    long upTo = Math.min(gate.last(), newest);
    Predicate<Waiting> isOwed =
        each -> each.stored == null && !each.pauses && each.message.number() <= upTo;
    if (held != null) {
      return held.unfinished(upTo);
    }
    return unfinishedWhile(() ->
        (current != null && (current.waiting().stored != null || isOwed.test(current.waiting())))
            || hasReplays()
            || messages.peek(isOwed) != null);
  }

  /** Returns the message that handlers have, for as long as they have had it less than a time. */
  public Unfinished running(Duration patience) {
    return unfinishedWhile(
        () -> current != null && nanoClock.getAsLong() - current.atNanos() < patience.toNanos());
  }

  /** Returns whether handlers have had their present message since a time, or for longer. */
  public boolean runsSince(long nanos) {
    return unfinishedWhile(() -> current != null && current.atNanos() - nanos <= 0).remains();
  }

  /** Confirms what was handled, and nothing after it. Returns how many fresh messages are left. */
  public int end() {
    int left;
    synchronized (this) {
      gate.end();
      left = messages.removeFresh(any -> true).size();
    }
    unhandled.add(left);
    acknowledgements.flush();
    return left;
  }

  @Override
  protected boolean hasNext() {
    return hasReplays() || (runsHandlers() && messages.peek(mayStart) != null);
  }

  private boolean hasReplays() {
    return backlog.hasReplays() && !gate.hasEnded();
  }

  @Override
  protected @Nullable Run next() {
    long nowNanos = nanoClock.getAsLong();
    if (hasReplays()) {
      StartBacklog.Replay replay = backlog.takeReplay();
      StartBacklog.Entry entry = replay.entry();
      current = new Run(entry.waiting, handlers.only(replay.handler()), nowNanos, entry);
      return current;
    }
    messages.handleReady(nowNanos);
    Waiting waiting = runsHandlers() ? messages.peek(mayStart) : null;
    current = null;
    if (waiting != null) {
      messages.take(waiting);
      tookStored |= waiting.stored != null;
      current = new Run(waiting, handlers, nowNanos, backlog.keep(waiting));
    }
    return current;
  }

  @Override
  protected void handle(Run run) {
    Waiting waiting = run.waiting();
    StoredMessages.Delivery stored = waiting.stored;
    if (stored != null && !stored.start()) {
      return;
    }
    if (stored == null && waiting.isCritical()) {
      acknowledgements.flushSoon();
    } else {
      acknowledgements.flush();
    }
    Throwable thrown = run.handlers().call(waiting.forHandlers());
    if (!waiting.isCritical() || gate.hasEnded()) {
      return;
    }
    if (thrown != null && gate.excusesFailure(waiting)) {
      if (run.kept() == null) {
        redelivery.pause(waiting); // The later ones of its sender could not be confirmed before it.
      }
      return;
    }
    if (thrown != null && stored != null && host.redeliverOnFailure()) {
      redelivery.retry(waiting, thrown);
      stored.failed();
      return;
    }
    if (thrown != null) {
      host.problems().failed(waiting.message, thrown);
    }
    if (stored != null) {
      stored.handled();
    } else if (run.kept() != null) {
      synchronized (this) {
        backlog.finish(run.kept(), thrown != null);
      }
    } else {
      acknowledgements.add(waiting.message.number(), thrown != null);
    }
  }

  @Override
  protected void drained() {
    acknowledgements.flush();
  }
}
