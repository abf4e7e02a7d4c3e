package dev.starling.swarm;

import dev.starling.core.api.StarlingException;

/** A {@link Topic} has refused a message or a subscription. The message gives the cause. */
public final class TopicException extends StarlingException {
  private static final long serialVersionUID = 1L;

  /** Why a request was refused. */
  public enum Reason {
    /** The value is too large or nested too deeply. */
    TOO_LARGE,
    /** The value contains text that is not valid Unicode. */
    BAD_VALUE,
    /** This node lacks {@link dev.starling.core.api.Right#SEND}. */
    NOT_ALLOWED,
    /** This node subscribes to too many topics, or has too many subscriptions. */
    FULL
  }

  private final Reason reason;

  /** Creates an exception whose message gives the cause in one line. */
  public TopicException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** Returns why the request was refused. */
  public Reason reason() {
    return reason;
  }
}
