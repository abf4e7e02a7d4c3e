package dev.starling.core.api;

import org.jspecify.annotations.Nullable;

/**
 * A correct call has failed because of the state of the swarm: a lock is taken, a node does not
 * answer, or a token is outdated. The message gives the cause. A wrong argument throws an {@link
 * IllegalArgumentException} instead.
 */
public abstract class StarlingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message gives the cause in one line. */
  protected StarlingException(String message) {
    super(message);
  }

  /** Creates an exception that another one has caused. */
  protected StarlingException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
