package dev.starling.core.comms;

import dev.starling.core.message.CommsMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The receiving side of critical messages from one node: accepts them in order, and without
 * duplicates.
 */
final class CriticalReceiver {
  /** An acknowledgement lists no more. */
  private static final int MAX_REFUSED = 1_024;

  static final long MAX_OPEN_BYTES = 64L << 20;

  private long session = Long.MIN_VALUE;
  private long receiver;
  private long expected = 1;

  /** Numbers of messages that were accepted and not handled yet, in the order of both. */
  private final Deque<Long> open = new ArrayDeque<>(0);

  /** Those of them that will never be handled. They block the acknowledgement of later ones. */
  private final TreeSet<Long> abandoned = new TreeSet<>();

  /**
   * Messages that a topic has refused, or on which a handler has failed. Each acknowledgement lists
   * them, as one may be lost.
   */
  private final TreeSet<Long> refused = new TreeSet<>();

  private long openBytes;

  /** The same including earlier sessions, so that a restart gives a flood no new share. */
  private long heldBytes;

  /** The lowest number that the sender has named as unconfirmed. */
  private long senderFloor;

  /** A moving average of the heap of a message. */
  private long typicalBytes;

  /** The number of the probe that the next acknowledgement answers; 0 if there is none. */
  private long probe;

  /** The incarnation of the sender. */
  long session() {
    return session;
  }

  /**
   * Switches to the session of a received message. Returns false if that session has ended.
   *
   * @param floor the lowest number that the sender has not given up
   */
  boolean enter(long sender, long self, long floor) {
    if (sender < session) {
      return false;
    }
    if (sender > session || self != receiver) {
      session = sender;
      receiver = self;
      expected = 1;
      open.clear();
      abandoned.clear();
      refused.clear();
      openBytes = 0;
    }
    senderFloor = floor;
    expected = Math.max(expected, floor);
    // The sender has also given these up.
    while (!abandoned.isEmpty() && abandoned.first() < floor) {
      open.remove(abandoned.pollFirst());
    }
    while (!refused.isEmpty() && refused.first() < floor) {
      refused.pollFirst();
    }
    return true;
  }

  /** An accepted message will not be handled. */
  void giveUp(long ofSession, long ofReceiver, long number, long bytes) {
    heldBytes = Math.max(0, heldBytes - bytes);
    if (ofSession == session && ofReceiver == receiver && open.contains(number)) {
      openBytes -= bytes;
      abandoned.add(number);
    }
  }

  /** Accepts a message. Returns false if it is not the next one, or if there is no room. */
  boolean take(long number, long bytes) {
    if (number != expected
        || open.size() >= maxOpen()
        || openBytes + bytes > MAX_OPEN_BYTES
        || refused.size() >= CriticalWindow.MAX_MESSAGES) {
      return false;
    }
    expected = Math.max(expected, number + 1);
    open.add(number);
    openBytes += bytes;
    heldBytes += bytes;
    noteSize(bytes);
    return true;
  }

  /** A handler that has let messages expire gains nothing from a longer queue. */
  private int maxOpen() {
    return open.isEmpty() || open.element() >= senderFloor
        ? CriticalWindow.MAX_MESSAGES
        : CriticalWindow.BASE_MESSAGES;
  }

  long heldBytes() {
    return heldBytes;
  }

  long openBytes() {
    return openBytes;
  }

  /** Takes the heap of a received message as a sample for those that will follow. */
  void noteSize(long bytes) {
    typicalBytes = typicalBytes == 0 ? bytes : (7 * typicalBytes + bytes) / 8;
  }

  /**
   * Accepts a message and handles it at once, unless it is not the next one.
   *
   * @param handler returns false to refuse the message
   */
  void handleAtOnce(long number, BooleanSupplier handler) {
    if (number == expected && refused.size() < MAX_REFUSED) {
      expected++;
      if (!handler.getAsBoolean()) {
        refused.add(number);
      }
    }
  }

  /** The handlers have had a message. Returns false if its session has ended. */
  boolean handled(long ofSession, long ofReceiver, long number, long bytes, boolean failed) {
    heldBytes = Math.max(0, heldBytes - bytes);
    if (ofSession != session || ofReceiver != receiver || !open.remove(number)) {
      return false;
    }
    openBytes -= bytes;
    if (failed) {
      refused.add(number);
    }
    return true;
  }

  void probed(long number) {
    probe = number;
  }

  /** Returns how many messages fit; 0 for a sender that hardly uses the base window. */
  private long offer(long roomBytes) {
    long each = Math.max(typicalBytes, CriticalWindow.MESSAGE_BYTES);
    return expected - senderFloor < CriticalWindow.BASE_BYTES / 4 / each
        ? 0
        : Math.max(1, Math.min(Math.min(roomBytes, MAX_OPEN_BYTES) / each, maxOpen()));
  }

  /** Returns the state, and offers the sender so much heap for its unhandled messages. */
  CommsMessage.CriticalAck ack(long roomBytes) {
    long answered = probe;
    probe = 0;
    long handled = open.isEmpty() ? expected - 1 : open.element() - 1;
    // The sender tells a failure from an expiry by whether its number is above "handled".
    Set<Long> listed = new HashSet<>();
    for (long number : refused.headSet(handled, true)) {
      if (listed.size() == MAX_REFUSED) {
        handled = number - 1; // Otherwise the rest would count as delivered.
        break;
      }
      listed.add(number);
    }
    if (!abandoned.isEmpty()) {
      listed.addAll(abandoned.headSet(abandoned.first() + MAX_REFUSED - listed.size()));
    }
    return new CommsMessage.CriticalAck(
        session, receiver, expected - 1, handled, listed, answered, offer(roomBytes));
  }
}
