package dev.starling.erldist.epmd;

/** Thrown when a request to an EPMD fails; {@link #kind()} says how. */
public final class EpmdException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The kind of failure. */
  public enum Kind {
    /** The host refused the connection. */
    REFUSED,
    /** The address cannot be reached. */
    UNREACHABLE,
    /** The socket was closed or failed before the response was complete. */
    CLOSED,
    /** The response was not complete before the timeout. */
    TIMEOUT,
    /** The response is malformed. */
    MALFORMED,
    /** The EPMD refused to register the name: another node has it, or the table is full. */
    NAME_REFUSED
  }

  private final Kind kind;

  EpmdException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
