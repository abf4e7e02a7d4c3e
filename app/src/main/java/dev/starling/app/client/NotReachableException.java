package dev.starling.app.client;

/** A node cannot be reached. The message contains the address and the reason. */
public final class NotReachableException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String reason;
  private final boolean mayHaveArrived;

  public NotReachableException(String message, Throwable cause) {
    this(message, message, cause, true);
  }

  /** Creates an exception with a short reason, for callers that show the address themselves. */
  NotReachableException(String message, String why, Throwable cause, boolean mayHaveArrived) {
    super(message, cause);
    this.reason = why;
    this.mayHaveArrived = mayHaveArrived;
  }

  /** Returns false if there never was a connection, so that the request has had no effect. */
  public boolean mayHaveArrived() {
    return mayHaveArrived;
  }

  /** Returns the reason without the address. */
  public String reason() {
    return reason;
  }
}
