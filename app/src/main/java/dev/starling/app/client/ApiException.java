package dev.starling.app.client;

/** A node has refused a request, or a proxy or another server has answered in its place. */
public final class ApiException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;

  public ApiException(String message) {
    this(message, 0);
  }

  /** Creates an exception for a response with this HTTP status. */
  ApiException(String message, int status) {
    super(message);
    this.status = status;
  }

  /** Returns the HTTP status of the response; 0 if the status does not explain the failure. */
  public int status() {
    return status;
  }

  /**
   * Returns whether the node is starting, leaving or busy, so that the request may succeed later.
   */
  public boolean isTemporary() {
    // Reverse proxies answer 502 or 504 while the node restarts.
    return status >= 502 && status <= 504;
  }
}
