package dev.starling.core.api;

/**
 * A write to the shared state was refused, and nothing was changed. The message says what is
 * accepted.
 */
public final class OverlayException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Why a write was refused. */
  public enum Reason {
    /**
     * The id is empty, too long, not valid Unicode, or has the same hash code as too many others.
     */
    BAD_ID,
    /** The value contains text that is not valid Unicode. */
    BAD_VALUE,
    /** The value has more than 65,536 bytes on the wire, or is nested more than 32 deep. */
    TOO_LARGE,
    /**
     * The memory or the number of ids has reached its limit. Writes that need no more memory are
     * still accepted, and so are removals.
     */
    FULL,
    /**
     * The write could not be stored: the disk is full, fails or does not answer, or the members
     * refuse this process because another one has its name.
     */
    NOT_KEPT,
    /**
     * This node has no right to write, see {@link Rights}. Or the write is under a lease that has
     * ended, and would replace a later one. Or it asks for {@link Ack#MAJORITY} in a swarm without
     * voters.
     */
    NOT_ALLOWED
  }

  private final Reason reason;

  public OverlayException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
