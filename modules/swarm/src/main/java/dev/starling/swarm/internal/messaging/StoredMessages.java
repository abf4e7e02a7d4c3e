package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.core.outbox.Handlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Received messages of outboxes that wait for handlers. Here it is decided whether a handler starts
 * before a message is withdrawn or its lifetime ends. Thread-safe.
 */
public final class StoredMessages implements Handlers {
  private final LongSupplier nanoClock;
  private final BiConsumer<MessageReceived, Verdict> verdicts;
  private final Consumer<Delivery> arrivals;
  private final Consumer<MessageReceived> undeleted;

  /** Those without a verdict, by the number of their event. */
  private final Map<Long, Delivery> open = new HashMap<>();

  private enum Phase {
    WAITING,
    /** A client has read it, or a handler has failed on it. It may have had its effect. */
    SHOWN,
    /** Handlers have it, and will return. */
    RUNNING,
    OVER
  }

  /**
   * Creates an empty queue.
   *
   * @param verdicts called once for each message, on any thread
   * @param arrivals told of each new message
   * @param undeleted told of a message that clients keep reading, once in each {@link
   *     HeldMessages#STALL}
   */
  public StoredMessages(
      LongSupplier nanoClock,
      BiConsumer<MessageReceived, Verdict> verdicts,
      Consumer<Delivery> arrivals,
      Consumer<MessageReceived> undeleted) {
    this.nanoClock = nanoClock;
    this.verdicts = verdicts;
    this.arrivals = arrivals;
    this.undeleted = undeleted;
  }

  /** One message. */
  public final class Delivery {
    private final MessageReceived message;
    private final long deadlineNanos;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);
    private volatile boolean withdrawn;

    /** When a client first read it, or it was last reported as undeleted. */
    private volatile long readNanos;

    private Delivery(MessageReceived message, long deadlineNanos) {
      this.message = message;
      this.deadlineNanos = deadlineNanos;
    }

    public MessageReceived message() {
      return message;
    }

    /** Returns whether it was handled or withdrawn, or its lifetime has ended. */
    public boolean isOver() {
      return withdrawn || phase.get() == Phase.OVER || nanoClock.getAsLong() - deadlineNanos >= 0;
    }

    /** Cheaper than {@link #isOver}. The core also withdraws what has expired. */
    boolean isWithdrawn() {
      return withdrawn;
    }

    /** Returns whether a client may read it, once more or for the first time. */
    public boolean begin() {
      long nowNanos = nanoClock.getAsLong();
      if (phase.get() == Phase.WAITING) {
        readNanos = nowNanos;
      } else if (nowNanos - readNanos >= HeldMessages.STALL.toNanos()) {
        readNanos = nowNanos;
        undeleted.accept(message);
      }
      return !isOver()
          && (phase.compareAndSet(Phase.WAITING, Phase.SHOWN) || phase.get() == Phase.SHOWN);
    }

    /** Returns what is left of its lifetime. */
    Duration remaining() {
      return Duration.ofNanos(deadlineNanos - nanoClock.getAsLong());
    }

    /** Reports it as handled. Returns false if it has another verdict. */
    public boolean handled() {
      boolean wasOpen = phase.getAndSet(Phase.OVER) != Phase.OVER;
      if (wasOpen) {
        report(Verdict.HANDLED);
      }
      return wasOpen;
    }

    /** Returns whether handlers may run. Then {@link #handled} or {@link #failed} follows. */
    boolean start() {
      boolean starts =
          !isOver()
              && (phase.compareAndSet(Phase.WAITING, Phase.RUNNING)
                  || phase.compareAndSet(Phase.SHOWN, Phase.RUNNING));
      if (!starts) {
        withdraw();
      }
      return starts;
    }

    /** It stays without a verdict, unless it was withdrawn while the handlers ran. */
    void failed() {
      phase.set(Phase.SHOWN);
      if (withdrawn) {
        withdraw();
      }
    }

    private void withdraw() {
      withdrawn = true;
      if (phase.compareAndSet(Phase.WAITING, Phase.OVER)) {
        report(Verdict.SKIPPED);
      } else if (phase.compareAndSet(Phase.SHOWN, Phase.OVER)) {
        report(Verdict.UNSURE);
      }
    }

    private void report(Verdict verdict) {
      synchronized (open) {
        open.remove(message.number());
      }
      verdicts.accept(message, verdict);
    }
  }

  @Override
  public void offer(MessageReceived message, long deadlineNanos) {
    Delivery delivery = new Delivery(message, deadlineNanos);
    synchronized (open) {
      open.put(message.number(), delivery);
    }
    arrivals.accept(delivery);
  }

  @Override
  public void withdraw(long number) {
    Delivery delivery;
    synchronized (open) {
      delivery = open.get(number);
    }
    if (delivery != null) {
      delivery.withdraw();
    }
  }
}
