package dev.starling.core.api;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of sending a message.
 *
 * @param kind what happened to the message
 * @param reason why the message was dropped or rejected; null for other outcomes
 */
public record SendOutcome(Kind kind, @Nullable Reason reason) {
  public static final SendOutcome SENT = new SendOutcome(Kind.SENT, null);
  public static final SendOutcome QUEUED = new SendOutcome(Kind.QUEUED, null);
  public static final SendOutcome DELIVERED = new SendOutcome(Kind.DELIVERED, null);

  /** What happened to a message. */
  public enum Kind {
    /** It was written to the connection. Final, except for critical messages. */
    SENT,
    /** It waits to be sent. Never final. */
    QUEUED,
    /** All handlers of the receiver have returned. Reported for critical messages only. */
    DELIVERED,
    /** It was given up. The reason says why. */
    DROPPED,
    /** It was not accepted for sending. The reason says why. */
    REJECTED
  }

  /** Why a message was dropped or rejected. */
  public enum Reason {
    /** The quality of the link is too low for the message's priority. */
    LINK_POOR,
    /** There is no connection, and messages of this priority do not wait for one. */
    NOT_CONNECTED,
    /** Its deadline has passed. A critical message may have been delivered nevertheless. */
    EXPIRED,
    /** Too many messages wait to be sent already. */
    QUEUE_FULL,
    /** It is too large or nested too deeply. */
    TOO_LARGE,
    /** It contains text that is not valid Unicode. */
    BAD_VALUE,
    /** The node is not in the list of members. */
    UNKNOWN_NODE,
    /** This node is leaving the swarm, or has left it. */
    CLOSED,
    /** This node has no right to send, see {@link Rights}. */
    NOT_ALLOWED,
    /** The node no longer subscribes to the topic, or the queue of a subscriber there was full. */
    NOT_TAKEN,
    /**
     * A critical message has arrived, but a handler has thrown an exception. It does not come
     * again. It may have had a part of its effect, and other handlers have had it, too.
     */
    HANDLER_FAILED
  }

  /** Returns the outcome of a message that was dropped. */
  public static SendOutcome dropped(Reason reason) {
    return new SendOutcome(Kind.DROPPED, reason);
  }

  /** Returns the outcome of a message that was rejected. */
  public static SendOutcome rejected(Reason reason) {
    return new SendOutcome(Kind.REJECTED, reason);
  }

  /** Returns whether this is the final outcome of a message of that priority. */
  public boolean isLast(Priority priority) {
    return kind != Kind.QUEUED && (kind != Kind.SENT || priority != Priority.CRITICAL);
  }
}
