package dev.starling.erldist.connection;

import org.jspecify.annotations.Nullable;

/**
 * Describes exceptions for log lines and error messages.
 *
 * @deprecated This helper was public only for other parts of Starling.
 */
@Deprecated
public final class Causes {
  private Causes() {}

  /** Returns one line, never empty: the message, or the name of the class in words. */
  public static String describe(@Nullable Throwable error) {
    return dev.starling.erldist.internal.Causes.describe(error);
  }
}
