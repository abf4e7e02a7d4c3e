package dev.starling.core.api;

/**
 * Too few nodes have confirmed a write in time, see {@link Ack}. The write was not undone: it
 * spreads as usual, and is lost only if all nodes that have it lose their data first. A repeated
 * {@code put} or removal is a new write, which replaces what others have written in between. A
 * repeated addition to a counter may count twice.
 *
 * <p>{@code SharedMap.update} throws it if its write may or may not count. That write can still
 * appear after a read has shown the old value, so repeat only an update that recognizes its own
 * earlier result, for example by the id of a request in the value.
 */
public final class OutcomeUnknownException extends StarlingException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message says what was missing. */
  public OutcomeUnknownException(String message) {
    super(message);
  }
}
