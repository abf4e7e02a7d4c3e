package dev.starling.swarm.internal.topic;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.value.ValueMemory;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicEvent.Cause;
import dev.starling.swarm.internal.events.FairQueue;
import dev.starling.swarm.internal.events.SerialRunner;
import dev.starling.swarm.internal.events.Unfinished;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for one subscriber, with the gaps between them. Critical ones come first,
 * and both ranks have the order of {@link FairQueue}. A gap follows all older messages, because a
 * subscriber that recovers from it must get none of them afterwards. The later messages of its
 * publisher wait for it, or all if that is unknown. Thread-safe.
 */
final class SubscriberQueue<T> extends SerialRunner<SubscriberQueue.Entry> {
  static final int MAX_WAITING = 100_000;

  /** A queue holds this many bytes, however much the others hold. */
  private static final int OWN_BYTES = 16 << 10;

  /** Estimated size of a waiting message without its value. */
  private static final int MESSAGE_BYTES = 64;

  /** In a full queue, a publisher may hold one of so many parts of the reserve that is left. */
  private static final int RESERVE_PARTS = 8;

  /** Then another message may pass, since a slow subscriber does not slow publishers down. */
  private static final int CRITICAL_TURNS = 3;

  /** Beyond this, a publisher without waiting messages gets no gap of its own. */
  private static final int MAX_OWN_GAPS = 1_024;

  final String topic;
  private final Codec<T> codec;
  private final Consumer<? super TopicEvent<T>> listener;
  private final TopicHub hub;
  private volatile boolean closed;

  private final FairQueue<Entry> critical = new FairQueue<>();
  private final FairQueue<Entry> others = new FairQueue<>();
  private final Deque<Entry> commonGaps = new ArrayDeque<>(0);
  private int ownGaps;
  private long criticalInRow;
  private long entries;
  private @Nullable Entry current;
  private final Predicate<Entry> isReady = this::isReady;

  /** The least place of all entries; 0 unless a gap has needed it for the present choice. */
  private long oldestPlace;

  /** The time of a check for overload, which waits until the current batch is back in its rank. */
  private @Nullable Long checkNanos;

  /** Whether the current entry should end its turn after one value. */
  private volatile boolean contended;

  /** Messages that arrived together, with their size. All queues of their topic share them. */
  record Waiting(
      String from, @Nullable String via, Priority priority, List<Value> values, long bytes) {
    static Waiting of(String from, @Nullable String via, Priority priority, List<Value> values) {
      long bytes = 0;
      for (Value value : values) {
        bytes += ValueMemory.bytes(value);
      }
      return of(from, via, priority, values, bytes);
    }

    static Waiting of(
        String from, @Nullable String via, Priority priority, List<Value> values, long valueBytes) {
      return new Waiting(
          from, via, priority, values, valueBytes + MESSAGE_BYTES * (long) values.size());
    }
  }

  /** The rest of a batch, or a gap: all messages that were missed in a row. */
  static final class Entry implements FairQueue.Item {
    long number;
    final String from;
    final long atNanos = System.nanoTime();

    /** Null for a gap. */
    final @Nullable Waiting batch;

    /** The index of the next value. Changed only outside of the queue, and the rest only in it. */
    int index;

    long slow;
    long lost;

    /** Why further ones may be missing; null if the counts are complete. */
    @Nullable String doubt;

    Entry(long number, String from, @Nullable Waiting batch) {
      this.number = number;
      this.from = from;
      this.batch = batch;
    }

    /** A gap that has grown has the number of the newest entry, and comes behind it. */
    @Override
    public long place() {
      return 2 * number + (batch == null ? 1 : 0);
    }

    @Override
    public String from() {
      return from;
    }

    @Override
    public long atNanos() {
      return atNanos;
    }

    @Override
    public long bytes() {
      return batch == null ? 0 : batch.bytes();
    }

    @Override
    public int messages() {
      return batch == null ? 0 : batch.values().size() - index;
    }
  }

  SubscriberQueue(
      String topic,
      Codec<T> codec,
      Consumer<? super TopicEvent<T>> listener,
      Executor executor,
      TopicHub hub) {
    super(executor);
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
    FairQueue<Entry> rank = rankOf(batch.priority());
    if (!hasRoom(rank, batch.from(), count)) {
      gapOf(rank, batch.from()).slow += count;
      rank.handleOverflow(batch.from());
      hub.count(Cause.SLOW, count);
      return false;
    }
    rank.add(new Entry(++entries, batch.from(), batch));
    hub.freeBytes.addAndGet(-batch.bytes());
    updateContended();
    return true;
  }

  private FairQueue<Entry> rankOf(Priority priority) {
    return priority == Priority.CRITICAL ? critical : others;
  }

  /** Beyond the limits lies a reserve of the same size, for publishers that hold little. */
  private boolean hasRoom(FairQueue<Entry> rank, String from, int count) {
    long maxBytes = Math.max(OWN_BYTES, hub.freeBytes.get());
    return (rank.messages() + count <= MAX_WAITING && rank.bytes() < maxBytes)
        || (rank.messagesOf(from) + count <= (2 * MAX_WAITING - rank.messages()) / RESERVE_PARTS
            && rank.bytesOf(from) < (2 * maxBytes - rank.bytes()) / RESERVE_PARTS);
  }

  private void updateContended() {
    Waiting batch = current == null ? null : current.batch;
    contended =
        batch != null
            && critical.messages() + others.messages()
                > rankOf(batch.priority()).messagesOf(batch.from());
  }

  void lost(String from, Priority priority, long count) {
    synchronized (this) {
      if (!closed) {
        gapOf(rankOf(priority), from).lost += count;
        hub.count(Cause.LOST, count);
      }
    }
    wake();
  }

  void mayHaveMissed(String why) {
    synchronized (this) {
      if (!closed) {
        commonGap().doubt = why;
      }
    }
    wake();
  }

  private Entry gapOf(FairQueue<Entry> rank, String from) {
    Entry last = rank.last(from);
    if (last == null && ownGaps >= MAX_OWN_GAPS) {
      return commonGap();
    } else if (last == null || last.batch != null) {
      last = new Entry(++entries, from, null);
      rank.add(last);
      ownGaps++;
    } else if (last.number != entries) {
      rank.remove(last);
      last.number = entries;
      rank.add(last);
    }
    return last;
  }

  private Entry commonGap() {
    if (commonGaps.isEmpty() || commonGaps.getLast().number != entries) {
      commonGaps.add(new Entry(++entries, "", null));
    }
    return commonGaps.getLast();
  }

  synchronized void close() {
    closed = true;
    hub.freeBytes.addAndGet(critical.bytes() + others.bytes());
    critical.clear();
    others.clear();
    commonGaps.clear();
    ownGaps = 0;
  }

  /** Adds the publishers that flood to a set, and lets them yield. Call this periodically. */
  synchronized void findFlooders(long nowNanos, Set<String> flooders) {
    checkNanos = nowNanos;
    critical.addFlooders(nowNanos, flooders);
    others.addFlooders(nowNanos, flooders);
  }

  /** Returns the messages that have arrived until now. */
  Unfinished unfinished() {
    return unfinished(0);
  }

  /** Same, but a last one that is being handled does not count. */
  Unfinished backlog() {
    return unfinished(1);
  }

  /** Returns the message that is being handled. */
  synchronized Unfinished running() {
    Entry entry = current;
    long left = entry == null ? 0 : entry.messages();
    return unfinishedWhile(
        () -> entry != null && entry.equals(current) && entry.messages() == left);
  }

  private synchronized Unfinished unfinished(int leastInBatch) {
    long upTo = entries;
    Predicate<Entry> isOwed = entry -> entry.number <= upTo;
    return unfinishedWhile(() ->
        (current != null && isOwed.test(current) && current.messages() >= leastInBatch)
            || critical.peek(isOwed) != null
            || others.peek(isOwed) != null);
  }

  @Override
  protected boolean hasNext() {
    return commonGaps.size() + ownGaps + critical.messages() + others.messages() > 0;
  }

  @Override
  protected @Nullable Entry next() {
    if (!closed && current != null && current.batch != null && current.messages() > 0) {
      rankOf(current.batch.priority()).putBack(current);
      hub.freeBytes.addAndGet(-current.bytes());
    }
    if (checkNanos != null) {
      critical.checkOverload(checkNanos, any -> true);
      others.checkOverload(checkNanos, any -> true);
      checkNanos = null;
    }
    oldestPlace = 0;
    Entry first = critical.peek(isReady);
    Entry other = first == null || criticalInRow >= CRITICAL_TURNS ? others.peek(isReady) : null;
    if (other != null
        && (first == null || other.place() < first.place() || critical.yields(first.from))) {
      current = take(others, other);
    } else {
      current = first == null ? commonGaps.poll() : take(critical, first);
    }
    updateContended();
    return current;
  }

  private boolean isReady(Entry entry) {
    if (!commonGaps.isEmpty() && entry.number >= commonGaps.element().number) {
      return false;
    }
    if (entry.batch == null && oldestPlace == 0) {
      oldestPlace =
          Math.min(critical.leastOfFirst(Entry::place), others.leastOfFirst(Entry::place));
    }
    return entry.batch != null || entry.place() == oldestPlace;
  }

  private Entry take(FairQueue<Entry> rank, Entry entry) {
    ownGaps -= entry.batch == null ? 1 : 0;
    criticalInRow =
        rank.equals(critical) && others.messages() + ownGaps > 0 ? criticalInRow + 1 : 0;
    rank.take(entry);
    hub.freeBytes.addAndGet(entry.bytes());
    return entry;
  }

  @Override
  protected void handle(Entry entry) {
    Waiting batch = entry.batch;
    if (batch == null) {
      miss(entry.lost, Cause.LOST, "dropped by their publisher's node, or lost on the way");
      miss(entry.slow, Cause.SLOW, "the subscriber is too slow, and its queue was full");
      if (entry.doubt != null) {
        report(0, Cause.LOST, entry.doubt);
      }
      return;
    }
    for (boolean goesOn = true; goesOn && entry.messages() > 0; goesOn = !closed && !contended) {
      deliver(batch, batch.values().get(entry.index++));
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
    TopicEvent.Message<T> event =
        new TopicEvent.Message<>(batch.from(), batch.priority(), value, batch.via());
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
      hub.failures.logFailure("a subscriber of the topic " + topic + " threw an exception", t);
    }
  }
}
