package dev.starling.core.outbox;

/**
 * What never changes of a stored message, without its body.
 *
 * @param bytes the size of the body
 * @param deadlineMillis the age of its series at which its lifetime ends
 */
public record Letter(
    LetterId id,
    String to,
    int bytes,
    long acceptedAtMillis,
    long lifetimeMillis,
    long deadlineMillis) {
  /**
   * Leaves room for a batch around it in an ordinary message, which protocol 3 gives to a relay.
   */
  public static final int MAX_BYTES = 1_000_000;
}
