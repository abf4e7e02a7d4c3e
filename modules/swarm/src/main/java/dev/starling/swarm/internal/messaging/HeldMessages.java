package dev.starling.swarm.internal.messaging;

import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.events.Unfinished;
import dev.starling.swarm.internal.host.ClientInbox;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Implements {@link ClientInbox} on the messages of a {@link MessageInbox}, and with its lock. */
final class HeldMessages implements ClientInbox {
  private static final long MAX_READ_BYTES = 4 << 20;
  static final Duration STALL = Duration.ofSeconds(30);

  /** A stopping node does not wait for a client that has been idle for so long. */
  private static final long ABSENT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A client that outlives this node must not delete a message of the next run by an old id. */
  private final String prefix = Long.toHexString(new SecureRandom().nextLong()) + "-";

  private final List<CompletableFuture<Void>> waiters = new ArrayList<>();
  private final MessageInbox inbox;
  private final WaitingMessages messages;
  private final Predicate<Waiting> mayStart;
  private final MessageInbox.Outcomes outcomes;
  private final LongSupplier nanoClock;
  private final Consumer<Boolean> stalls;
  private final InboxClient client;
  private boolean reportedStall;
  private boolean wasAsked;
  private long activeNanos;

  /**
   * Creates the view.
   *
   * @param stalls told when a critical message has waited for {@link #STALL}, and when none has
   */
  HeldMessages(
      MessageInbox inbox,
      WaitingMessages messages,
      Predicate<Waiting> mayStart,
      MessageInbox.Outcomes outcomes,
      LongSupplier nanoClock,
      Consumer<Boolean> stalls,
      InboxClient client) {
    this.inbox = inbox;
    this.messages = messages;
    this.mayStart = mayStart;
    this.outcomes = outcomes;
    this.nanoClock = nanoClock;
    this.stalls = stalls;
    this.client = client;
    this.activeNanos = nanoClock.getAsLong() - ABSENT_NANOS;
  }

  /** Wakes the clients that wait, if there is a message for them. Call it with the lock. */
  void wake() {
    if (!waiters.isEmpty() && !peek(1).isEmpty()) {
      activeNanos = nanoClock.getAsLong();
      waiters.forEach(waiter -> waiter.complete(null));
      waiters.clear();
    }
  }

  /** Returns whether any client has asked for messages. Call it with the lock. */
  boolean wasAsked() {
    return wasAsked;
  }

  /** Call it with the lock. */
  void reportStall(boolean stalled) {
    if (stalled != reportedStall) {
      reportedStall = stalled;
      stalls.accept(stalled);
    }
  }

  /** Returns the fresh messages up to a number, and the stored ones that a client has read. */
  Unfinished unfinished(long last) {
    Predicate<Waiting> isOwed =
        each -> each.stored == null ? each.message.number() <= last : each.attempts > 0;
    return () -> {
      synchronized (inbox) {
        long silentNanos = nanoClock.getAsLong() - activeNanos;
        boolean works = messages.peek(each -> each.attempts > 0) != null;
        return silentNanos < (works ? STALL.toNanos() : ABSENT_NANOS)
            && messages.peek(isOwed) != null;
      }
    };
  }

  @Override
  public void noteClient() {
    client.remember();
  }

  @Override
  public List<Entry> read(int limit) {
    return list(limit, true);
  }

  /** Returns whether a client may act on a message. From then on, a cancel cannot be confirmed. */
  private boolean begin(Waiting waiting) {
    activeNanos = nanoClock.getAsLong();
    if (waiting.attempts++ == 0) {
      waiting.sinceNanos = activeNanos;
    }
    return waiting.stored == null || waiting.stored.begin();
  }

  @Override
  public List<Entry> peek(int limit) {
    return list(limit, false);
  }

  private List<Entry> list(int limit, boolean reads) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    synchronized (inbox) {
      List<Waiting> next = messages.list(limit, mayStart);
      for (Waiting each : next) {
        Entry entry =
            new Entry(
                prefix + each.message.number(),
                each.message,
                each.attempts > 0,
                each.stored == null ? null : each.stored.remaining());
        if (bytes < MAX_READ_BYTES && (!reads || begin(each))) {
          entries.add(entry);
          bytes += BufferMemory.bytes(each.message);
        }
      }
      if (reads && !next.isEmpty()) {
        noteFirst(next.get(0), next.size() == limit || bytes >= MAX_READ_BYTES);
      }
    }
    return entries;
  }

  /** The client may be failing on a message that comes first again, which must not hide others. */
  private void noteFirst(Waiting first, boolean answerIsFull) {
    if (first.wasFirst && answerIsFull) {
      messages.postpone(first);
      messages.handleReady(activeNanos);
    }
    first.wasFirst = true;
  }

  @Override
  public CompletableFuture<Void> filled() {
    synchronized (inbox) {
      wasAsked = true;
      if (!peek(1).isEmpty()) {
        return CompletableFuture.completedFuture(null);
      }
      CompletableFuture<Void> waiter = new CompletableFuture<>();
      waiters.removeIf(CompletableFuture::isDone);
      waiters.add(waiter);
      return waiter;
    }
  }

  @Override
  public boolean delete(String id) {
    synchronized (inbox) {
      Waiting waiting = find(id);
      if (waiting == null) {
        return false;
      }
      activeNanos = nanoClock.getAsLong();
      messages.take(waiting);
      messages.handleReady(activeNanos);
      if (waiting.stored != null) {
        return waiting.stored.handled();
      } else if (waiting.isCritical()) {
        outcomes.handled(List.of(waiting.message.number()));
      }
      return true;
    }
  }

  private @Nullable Waiting find(String id) {
    try {
      return id.startsWith(prefix)
          ? messages.listed(Long.parseLong(id.substring(prefix.length())))
          : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
