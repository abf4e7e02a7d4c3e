package dev.starling.core.api;

/**
 * Too few nodes have confirmed a write in time, see {@link Ack}. The write was not undone: it
 * spreads as usual, and is lost only if all nodes that have it lose their data first. Repeating a
 * {@code put} or a removal is harmless. Repeating an addition to a counter may count it twice.
 */
public final class OutcomeUnknownException extends StarlingException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message says what was missing. */
  public OutcomeUnknownException(String message) {
    super(message);
  }
}
