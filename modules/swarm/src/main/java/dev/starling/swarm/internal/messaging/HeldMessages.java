package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.port.StateJournal.Entry;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.host.ClientInbox;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link ClientInbox}.
 *
 * <p>The core bounds the critical messages. They expire as they do without a handler, and stored
 * ones, those of outboxes, with their lifetime. Of other messages, the oldest make room.
 */
final class HeldMessages implements ClientInbox {
  private static final long MAX_READ_BYTES = 4 << 20;
  static final Duration STALL = Duration.ofSeconds(30);

  /** A client that outlives this node must not delete a message of the next run by an old id. */
  private final String run = Long.toHexString(new SecureRandom().nextLong());

  private final Shelf critical = new Shelf();
  private final Shelf stored = new Shelf();
  private final Shelf others = new Shelf();
  private final List<CompletableFuture<Void>> waiters = new ArrayList<>();
  private final long maxBytes;
  private final MessageInbox.Outcomes outcomes;
  private final LongSupplier nanoClock;
  private final LongAdder unhandled;
  private final Consumer<Boolean> stalls;

  /** Stored messages take turns with the others, also for a client that reads one at a time. */
  private boolean storedWasDeletedLast;

  private long added;
  private long lastStoredNumber = Long.MIN_VALUE;
  private boolean reportedStall;

  private static final class Held {
    final String id;
    final MessageReceived message;
    final StoredMessages.@Nullable Delivery delivery;
    final long bytes;
    final long atNanos;
    boolean wasRead;

    /** When it arrived, and later when it was first read. The deadline counts from here. */
    long sinceNanos;

    Held(
        String id,
        MessageReceived message,
        StoredMessages.@Nullable Delivery delivery,
        long atNanos) {
      this.id = id;
      this.message = message;
      this.delivery = delivery;
      this.bytes = BufferMemory.bytes(message);
      this.atNanos = atNanos;
      this.sinceNanos = atNanos;
    }

    Entry toEntry() {
      return new Entry(id, message, wasRead, delivery == null ? null : delivery.remaining());
    }

    boolean isOver() {
      return delivery != null && delivery.isOver();
    }

    /** Returns whether a client may act on it. From then on, a cancel cannot be confirmed. */
    boolean read(long nowNanos) {
      if (!wasRead) {
        wasRead = true;
        sinceNanos = nowNanos;
      }
      return delivery == null || delivery.begin();
    }
  }

  /** Messages of one rank, the oldest first. */
  private final class Shelf {
    private final Map<String, Held> byId = new LinkedHashMap<>();
    private long bytes;

    void add(Held held) {
      byId.put(held.id, held);
      bytes += held.bytes;
    }

    @Nullable Held remove(String id) {
      Held held = byId.remove(id);
      bytes -= held == null ? 0 : held.bytes;
      return held;
    }

    List<Held> removeIf(Predicate<Held> condition) {
      List<Held> removed = byId.values().stream().filter(condition).toList();
      removed.forEach(held -> remove(held.id));
      return removed;
    }

    Held oldest() {
      return byId.values().iterator().next();
    }

    boolean hasWaited(long nanos) {
      return !byId.isEmpty() && nanoClock.getAsLong() - oldest().atNanos >= nanos;
    }

    boolean isOverfull() {
      return byId.size() > MessageInbox.MAX_WAITING || (byId.size() > 1 && bytes > maxBytes);
    }
  }

  /**
   * Creates an empty inbox.
   *
   * @param unhandled counts the messages that are given up
   * @param stalls told when a critical message has waited for {@link #STALL}, and when none has
   */
  HeldMessages(
      long maxBytes,
      MessageInbox.Outcomes outcomes,
      LongSupplier nanoClock,
      LongAdder unhandled,
      Consumer<Boolean> stalls) {
    this.maxBytes = maxBytes;
    this.outcomes = outcomes;
    this.nanoClock = nanoClock;
    this.unhandled = unhandled;
    this.stalls = stalls;
  }

  synchronized void add(MessageReceived message) {
    put(message.priority() == Priority.CRITICAL ? critical : others, message, null);
    while (others.isOverfull()) {
      others.remove(others.oldest().id);
      unhandled.increment();
    }
  }

  /** Ignores a repetition: a message that arrives while this inbox opens is passed twice. */
  synchronized void add(StoredMessages.Delivery delivery) {
    if (delivery.message().number() > lastStoredNumber) {
      lastStoredNumber = delivery.message().number();
      put(stored, delivery.message(), delivery);
    }
  }

  private void put(
      Shelf shelf, MessageReceived message, StoredMessages.@Nullable Delivery delivery) {
    added++;
    shelf.add(new Held(run + "-" + added, message, delivery, nanoClock.getAsLong()));
    waiters.forEach(waiter -> waiter.complete(null));
    waiters.clear();
  }

  /** Drops what is too old, and reports a stall. Call this periodically. */
  synchronized void expire(long deadlineNanos) {
    stored.removeIf(Held::isOver);
    long nowNanos = nanoClock.getAsLong();
    List<Long> expired =
        critical.removeIf(held -> nowNanos - held.sinceNanos >= deadlineNanos).stream()
            .map(held -> held.message.number())
            .toList();
    if (!expired.isEmpty()) {
      unhandled.add(expired.size());
      outcomes.expired(expired);
    }
    boolean stalled = critical.hasWaited(STALL.toNanos()) || stored.hasWaited(STALL.toNanos());
    if (stalled != reportedStall) {
      reportedStall = stalled;
      stalls.accept(stalled);
    }
  }

  @Override
  public List<Entry> read(int limit) {
    return list(limit, held -> held.read(nanoClock.getAsLong()));
  }

  @Override
  public List<Entry> peek(int limit) {
    return list(limit, held -> !held.isOver());
  }

  private synchronized List<Entry> list(int limit, Predicate<Held> shown) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    Iterator<Held> first = critical.byId.values().iterator();
    Iterator<Held> backlog = stored.byId.values().iterator();
    Iterator<Held> fresh = others.byId.values().iterator();
    boolean freshTurn = storedWasDeletedLast;
    while (entries.size() < limit
        && bytes < MAX_READ_BYTES
        && (first.hasNext() || backlog.hasNext() || fresh.hasNext())) {
      Held held;
      if (first.hasNext()) {
        held = first.next();
      } else {
        held = !backlog.hasNext() || (freshTurn && fresh.hasNext()) ? fresh.next() : backlog.next();
        freshTurn = !freshTurn;
      }
      Entry entry = held.toEntry();
      if (shown.test(held)) {
        entries.add(entry);
        bytes += held.bytes;
      }
    }
    return entries;
  }

  @Override
  public synchronized CompletableFuture<Void> filled() {
    if (!peek(1).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> waiter = new CompletableFuture<>();
    waiters.removeIf(CompletableFuture::isDone);
    waiters.add(waiter);
    return waiter;
  }

  @Override
  public synchronized boolean delete(String id) {
    Held held = critical.remove(id);
    if (held != null) {
      outcomes.handled(List.of(held.message.number()));
      return true;
    }
    held = stored.remove(id);
    storedWasDeletedLast = held != null;
    if (held != null && held.delivery != null) {
      return held.delivery.handled();
    }
    return others.remove(id) != null;
  }
}
