package dev.starling.swarm;

import dev.starling.core.api.StarlingException;
import dev.starling.core.api.Value;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when a node cannot start or a request fails. The message gives the cause. */
public final class SwarmException extends StarlingException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Value reason;

  public SwarmException(String message) {
    super(message);
    this.reason = null;
  }

  public SwarmException(String message, Throwable cause) {
    this(message, cause, null);
  }

  /** Creates an exception with a {@link #reason}. */
  public SwarmException(String message, Throwable cause, @Nullable Value reason) {
    super(message, cause);
    this.reason = reason;
  }

  /**
   * Returns what a called function has raised, or why a called process has ended. An Elixir
   * exception is its struct, which {@link Value#as} reads as a record. Empty for other failures.
   */
  public Optional<Value> reason() {
    return Optional.ofNullable(reason);
  }
}
