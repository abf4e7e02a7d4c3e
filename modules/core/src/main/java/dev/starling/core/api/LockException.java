package dev.starling.core.api;

/** A request about a named lock has failed. The message gives the cause. */
public final class LockException extends StarlingException {
  private static final long serialVersionUID = 1L;

  /** Why a request has failed. */
  public enum Reason {
    /** Another lease holds the lock, its minimum holding time runs, or others wait for it. */
    TAKEN,
    /** No commander has answered, the majority is out of reach, or this node leaves. */
    UNAVAILABLE,
    /** The table of locks is full, or too many requests wait. */
    FULL,
    /**
     * This node lacks {@link Right#WRITE}, or the swarm has no voters and no quorum was chosen. Or
     * its settings cannot make an update of a map atomic, or the commander lacks that right for
     * one.
     */
    NOT_ALLOWED
  }

  private final Reason reason;

  /** Creates an exception whose message gives the cause in one line. */
  public LockException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** Returns why the request has failed. */
  public Reason reason() {
    return reason;
  }
}
