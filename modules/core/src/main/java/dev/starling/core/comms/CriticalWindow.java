package dev.starling.core.comms;

/**
 * How many critical messages of a session may be sent and not handled.
 *
 * <p>Every receiver takes the base window. A long and wide path holds more than that, so the window
 * grows while it holds messages back although they are handled within two round trips. Later
 * acknowledgements show that messages queue at a link or a handler, and shrink it again. Beyond the
 * base, it is also limited by what the receiver has offered.
 */
final class CriticalWindow {
  static final int BASE_MESSAGES = 1_024;
  static final long BASE_BYTES = 256 << 10;
  static final int MAX_MESSAGES = 8_192;

  /** The least that a message counts for, so that the count grows with the bytes. */
  static final long MESSAGE_BYTES = BASE_BYTES / BASE_MESSAGES;

  private static final long MAX_BYTES = 16 << 20;

  /** A relay drops what exceeds its queue. */
  private static final long MAX_RELAYED_BYTES = Forwarding.MAX_BYTES * 5 / 8;

  /** Stands for the round trip through relays, which no ping measures. */
  private static final long RELAYED_ROUND_TRIP_NANOS = 200_000_000;

  private long bytes = BASE_BYTES;
  private long maxBytes = BASE_BYTES;
  private long promptNanos;
  private long offered;

  /** The last message that was under way while the window was full. */
  private long fullUpTo;

  /** Takes the present path. Its round trip is negative while it is not known. */
  void setPath(boolean relayed, long roundTripNanos) {
    maxBytes = relayed ? MAX_RELAYED_BYTES : MAX_BYTES;
    promptNanos = 2 * (relayed ? RELAYED_ROUND_TRIP_NANOS : roundTripNanos);
  }

  /** Returns whether so many messages with that total size may be under way. */
  boolean holds(int messages, long totalBytes) {
    return messages == 1
        || (messages <= BASE_MESSAGES && totalBytes <= BASE_BYTES)
        || (messages <= offered && Math.max(totalBytes, messages * MESSAGE_BYTES) <= bytes);
  }

  /** The window has no room for the message after {@code lastNumber}. */
  void handleFull(long lastNumber) {
    fullUpTo = lastNumber;
  }

  /** Takes the offer of an acknowledgement; 0 leaves the last one in force. */
  void handleOffer(long messages) {
    offered = messages == 0 ? offered : Math.min(messages, MAX_MESSAGES);
  }

  void handleConfirmed(long nowNanos, QueuedMessage message) {
    long size = Math.max(message.bytes, MESSAGE_BYTES);
    if (nowNanos - message.sentNanos > promptNanos) {
      bytes = Math.max(BASE_BYTES, bytes - size / 2);
    } else if (message.number <= fullUpTo) {
      bytes = Math.min(maxBytes, bytes + 2 * size);
    }
  }

  /** Messages were lost, or the path or the receiver is another one. */
  void reset() {
    bytes = BASE_BYTES;
    offered = 0;
  }
}
