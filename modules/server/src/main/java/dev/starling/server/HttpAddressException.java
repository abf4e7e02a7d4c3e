package dev.starling.server;

/**
 * Thrown when a {@link SwarmServer} cannot listen at its address. The message gives the cause and a
 * remedy.
 */
public final class HttpAddressException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  HttpAddressException(String message) {
    super(message);
  }

  HttpAddressException(String message, Throwable cause) {
    super(message, cause);
  }
}
