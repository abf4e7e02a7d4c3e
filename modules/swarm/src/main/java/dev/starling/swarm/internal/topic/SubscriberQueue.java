package dev.starling.swarm.internal.topic;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueMemory;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicEvent.Cause;
import dev.starling.swarm.internal.events.SerialQueue;
import dev.starling.swarm.internal.notes.RecordNotes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The messages that wait for one subscriber, with the gaps between them. Thread-safe. */
@SuppressWarnings("deprecation") // ValueMemory is deprecated only for applications.
final class SubscriberQueue<T> extends SerialQueue<SerialQueue.Item> {
  static final int MAX_WAITING = 100_000;

  /** A queue holds this many bytes, however much the others hold. */
  private static final int OWN_BYTES = 16 << 10;

  /** Estimated size of a waiting message without its value. */
  private static final int MESSAGE_BYTES = 64;

  final String topic;
  private final Codec<T> codec;
  private final Consumer<? super TopicEvent<T>> listener;
  private final TopicHub hub;
  private volatile boolean closed;

  /** The number of messages in the queue. */
  private int messages;

  /** Messages that arrived together, with their size. All queues of their topic share them. */
  record Waiting(
      String from, @Nullable String via, Priority priority, List<Value> values, long bytes)
      implements Item {
    static Waiting of(String from, @Nullable String via, Priority priority, List<Value> values) {
      long bytes = 0;
      for (Value value : values) {
        bytes += MESSAGE_BYTES + ValueMemory.bytes(value);
      }
      return new Waiting(from, via, priority, values, bytes);
    }
  }

  /** All messages that were missed in a row. Changed only while it is in the queue. */
  private static final class Gap implements Item {
    long slow;
    long lost;

    /** Why further ones may be missing; null if the counts are complete. */
    @Nullable String doubt;

    @Override
    public long bytes() {
      return 0;
    }
  }

  SubscriberQueue(
      String topic,
      Codec<T> codec,
      Consumer<? super TopicEvent<T>> listener,
      Executor executor,
      TopicHub hub) {
    super(executor, MAX_WAITING, Long.MAX_VALUE);
    this.topic = topic;
    this.codec = codec;
    this.listener = listener;
    this.hub = hub;
  }

  /**
   * Adds messages. If they do not fit, counts all as missed and returns false, so that their common
   * receipt is true for each. All queues share their memory, and each grows only while it holds
   * less than is free. So slow subscribers leave room for others.
   */
  boolean add(Waiting batch) {
    boolean added = addIfRoom(batch);
    wake();
    return added;
  }

  private synchronized boolean addIfRoom(Waiting batch) {
    if (closed) {
      return false;
    }
    int count = batch.values().size();
    if (messages + count > MAX_WAITING || bytes() >= Math.max(OWN_BYTES, hub.freeBytes.get())) {
      gap().slow += count;
      hub.count(Cause.SLOW, count);
      return false;
    }
    force(batch);
    messages += count;
    hub.freeBytes.addAndGet(-batch.bytes());
    return true;
  }

  void lost(long count) {
    synchronized (this) {
      if (!closed) {
        gap().lost += count;
        hub.count(Cause.LOST, count);
      }
    }
    wake();
  }

  void mayHaveMissed(String why) {
    synchronized (this) {
      if (!closed) {
        gap().doubt = why;
      }
    }
    wake();
  }

  private Gap gap() {
    if (last() instanceof Gap last) {
      return last;
    }
    Gap gap = new Gap();
    force(gap);
    return gap;
  }

  synchronized void close() {
    closed = true;
    hub.freeBytes.addAndGet(bytes());
    clear();
  }

  @Override
  protected void taken(Item item) {
    hub.freeBytes.addAndGet(item.bytes());
    messages -= item instanceof Waiting batch ? batch.values().size() : 0;
  }

  @Override
  protected void handle(Item item) {
    if (item instanceof Waiting batch) {
      for (int i = 0; i < batch.values().size() && !closed; i++) {
        deliver(batch, batch.values().get(i));
      }
    } else if (item instanceof Gap gap) {
      miss(gap.lost, Cause.LOST, "dropped by their publisher's node, or lost on the way");
      miss(gap.slow, Cause.SLOW, "the subscriber is too slow, and its queue was full");
      if (gap.doubt != null) {
        report(0, Cause.LOST, gap.doubt);
      }
    }
  }

  private void deliver(Waiting batch, Value message) {
    T value;
    try {
      value = Objects.requireNonNull(codec.decode(message), "the codec returned null");
    } catch (Throwable t) {
      hub.count(Cause.UNREADABLE, 1);
      String why = Objects.requireNonNullElse(t.getMessage(), t.toString());
      miss(1, Cause.UNREADABLE, "a value from " + batch.from() + " does not fit: " + why);
      return;
    }
    TopicEvent.Message<T> event = new TopicEvent.Message<>(batch.from(), batch.priority(), value);
    if (batch.via() != null) {
      RecordNotes.VIA.put(event, batch.via());
    }
    call(event);
  }

  private void miss(long count, Cause cause, String detail) {
    if (count > 0) {
      report(count, cause, detail);
    }
  }

  private void report(long count, Cause cause, String detail) {
    TopicEvent.Missed<T> missed =
        new TopicEvent.Missed<>(count, cause, detail.replaceAll("\\p{Cc}+", " "));
    hub.log(topic, missed);
    call(missed);
  }

  private void call(TopicEvent<T> event) {
    try {
      if (!closed) {
        listener.accept(event);
      }
    } catch (Throwable t) {
      hub.failures.record("a subscriber of the topic " + topic + " threw an exception", t);
    }
  }
}
