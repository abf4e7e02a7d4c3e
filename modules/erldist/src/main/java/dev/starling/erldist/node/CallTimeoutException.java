package dev.starling.erldist.node;

/** Thrown when a call gets no reply before its timeout. A later reply is dropped. */
public final class CallTimeoutException extends CallException {
  private static final long serialVersionUID = 1L;

  CallTimeoutException(String message) {
    super(message);
  }
}
