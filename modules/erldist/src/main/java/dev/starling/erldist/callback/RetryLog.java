package dev.starling.erldist.callback;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Logs why something that is tried again and again fails, such as reading a changed file. The same
 * reason is logged only once in a row. Only {@link #failure} is thread-safe.
 */
public final class RetryLog {
  private final Logger log;
  private final String effect;
  private volatile String last = "";

  /**
   * @param effect the first words of each entry: what happens because of the problem
   */
  public RetryLog(Logger log, String effect) {
    this.log = log;
    this.effect = effect;
  }

  /** An attempt has failed. */
  public void failed(String reason) {
    if (!reason.equals(last)) {
      last = reason;
      log.log(Level.WARNING, "{0}: {1}", effect, reason);
    }
  }

  /** An attempt has succeeded. The next problem is logged, whatever its reason is. */
  public void succeeded() {
    last = "";
  }

  /** Returns the effect and the reason if the last attempt has failed; otherwise null. */
  public @Nullable String failure() {
    String reason = last;
    return reason.isEmpty() ? null : effect + ": " + reason;
  }
}
