package dev.starling.core.api;

/**
 * A message that an outbox has accepted, and what has become of it.
 *
 * @param id unique among all messages of all outboxes; letters, digits and a hyphen
 * @param to the full name of the receiver, or the pattern that it was sent to
 * @param bytes the size of its body on the disk
 * @param acceptedAtMillis the sender's wall clock when it was accepted
 * @param lifetimeMillis for how long after that it is of use
 * @param mayHaveArrived false if no handler has been given the message. Unless it is pending, none
 *     ever will be then
 */
public record OutboxMessage(
    String id,
    String to,
    int bytes,
    long acceptedAtMillis,
    long lifetimeMillis,
    State state,
    boolean mayHaveArrived) {

  /** What has become of a message. */
  public enum State {
    /** It waits for the receiver, or for its confirmation. */
    PENDING,
    /** The handlers of the receiver have returned. */
    DELIVERED,
    /** Its lifetime has ended without a confirmation. */
    EXPIRED,
    /** It was canceled before a confirmation came. */
    CANCELED,
    /** The sender's disk has damaged its body. */
    DAMAGED
  }
}
