package dev.starling.swarm.internal.topic;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueMemory;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicEvent.Cause;
import dev.starling.swarm.internal.events.SerialQueue;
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

  /** A message with its size. All queues of its topic share it. */
  record Waiting(String from, Priority priority, Value value, long bytes) implements Item {
    Waiting(String from, Priority priority, Value value) {
      this(from, priority, value, MESSAGE_BYTES + ValueMemory.bytes(value));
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
   * Adds messages. Counts those that do not fit as missed, and then returns false. All queues share
   * their memory, and each grows only while it holds less than is free. So slow subscribers leave
   * room for others.
   */
  boolean offer(List<Waiting> messages) {
    boolean all = addAll(messages);
    wake();
    return all;
  }

  private synchronized boolean addAll(List<Waiting> messages) {
    if (closed) {
      return false;
    }
    int added = 0;
    while (added < messages.size()
        && bytes() < Math.max(OWN_BYTES, hub.freeBytes.get())
        && offer(messages.get(added))) {
      hub.freeBytes.addAndGet(-messages.get(added++).bytes());
    }
    int missed = messages.size() - added;
    if (missed > 0) {
      gap().slow += missed;
      hub.count(Cause.SLOW, missed);
    }
    return missed == 0;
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
  }

  @Override
  protected void handle(Item item) {
    if (item instanceof Waiting taken) {
      deliver(taken);
    } else if (item instanceof Gap gap) {
      miss(gap.lost, Cause.LOST, "dropped by their publisher's node, or lost on the way");
      miss(gap.slow, Cause.SLOW, "the subscriber is too slow, and its queue was full");
      if (gap.doubt != null) {
        report(0, Cause.LOST, gap.doubt);
      }
    }
  }

  private void deliver(Waiting message) {
    T value;
    try {
      value = Objects.requireNonNull(codec.decode(message.value()), "the codec returned null");
    } catch (Throwable t) {
      hub.count(Cause.UNREADABLE, 1);
      String why = Objects.requireNonNullElse(t.getMessage(), t.toString());
      miss(1, Cause.UNREADABLE, "a value from " + message.from() + " does not fit: " + why);
      return;
    }
    call(new TopicEvent.Message<>(message.from(), message.priority(), value));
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
