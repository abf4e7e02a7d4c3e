package dev.starling.server.json;

/**
 * JSON that cannot be converted to a value. The message contains the position, the error and what
 * is accepted.
 */
public final class ValueJsonException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Kind of error. */
  public enum Kind {
    /** Not valid JSON (RFC 8259). */
    MALFORMED,
    /** Valid JSON, but no value, or a value of the wrong type. */
    NOT_ACCEPTED,
    /** Larger or more deeply nested than the limits allow. */
    TOO_LARGE
  }

  private final Kind kind;

  ValueJsonException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
