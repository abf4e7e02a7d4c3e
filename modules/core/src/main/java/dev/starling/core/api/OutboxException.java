package dev.starling.core.api;

/** An outbox has refused a request. The message gives the cause. */
public final class OutboxException extends StarlingException {
  private static final long serialVersionUID = 1L;

  /** Why a request was refused. */
  public enum Reason {
    /** The node has no data directory. */
    NO_DIRECTORY,
    /** The outbox has reached its limit. */
    FULL,
    /** The disk is full, or fails. */
    DISK,
    /** The disk has failed in the last step. After a crash, the message may be found and sent. */
    UNCERTAIN,
    /** The body is too large or nested too deeply. */
    TOO_LARGE,
    /**
     * The body contains text that is not valid Unicode, or the idempotency key belongs to a message
     * with another receiver or body.
     */
    BAD_VALUE,
    /** This node lacks {@link Right#SEND}. */
    NOT_ALLOWED,
    /** This node is leaving the swarm, or has left it. */
    CLOSED
  }

  private final Reason reason;

  /** Creates an exception whose message gives the cause in one line. */
  public OutboxException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** Returns why the request was refused. */
  public Reason reason() {
    return reason;
  }
}
