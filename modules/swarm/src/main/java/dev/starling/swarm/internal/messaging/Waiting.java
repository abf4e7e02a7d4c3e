package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.events.FairQueue;
import org.jspecify.annotations.Nullable;

/** A received message that the program has not handled yet. Guarded by its {@link MessageInbox}. */
final class Waiting implements FairQueue.Item {
  final MessageReceived message;

  /** Null unless it comes from an outbox. */
  final StoredMessages.@Nullable Delivery stored;

  private final long bytes;
  private final long atNanos;

  /** When it arrived, and later when a client first read it. The deadline counts from here. */
  long sinceNanos;

  /** How often handlers have failed on it, or clients have read it. */
  long attempts;

  /** Whether it waits for its next attempt, and with it the later ones of its sender and rank. */
  boolean pauses;

  /** Whether a client has read it as the first message of an answer. */
  boolean wasFirst;

  Waiting(MessageReceived message, StoredMessages.@Nullable Delivery stored, long atNanos) {
    this.message = message;
    this.stored = stored;
    this.bytes = isCritical() ? 0 : BufferMemory.bytes(message);
    this.atNanos = atNanos;
    this.sinceNanos = atNanos;
  }

  /** Returns whether it has waited for half of its lifetime, or of the deadline if it is fresh. */
  boolean isHalfOver(long nowNanos, long deadlineNanos) {
    return nowNanos - atNanos
        >= (stored == null ? deadlineNanos / 2 : stored.remaining().toNanos());
  }

  /** Stored messages are critical, too. */
  boolean isCritical() {
    return message.priority() == Priority.CRITICAL;
  }

  /** Returns whether it is a stored message that the program must not get any more. */
  boolean isOver() {
    return stored != null && stored.isOver();
  }

  /** Returns the message, with a mark if this is not its first attempt. */
  MessageReceived forHandlers() {
    if (attempts == 0) {
      return message;
    }
    return new MessageReceived(
        message.atMillis(),
        message.number(),
        from(),
        message.priority(),
        true,
        message.body(),
        message.via(),
        message.storedId());
  }

  @Override
  public String from() {
    return message.from();
  }

  @Override
  public long place() {
    return message.number();
  }

  /** Returns 0 for a critical message, whose memory the core bounds. */
  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public long atNanos() {
    return atNanos;
  }
}
