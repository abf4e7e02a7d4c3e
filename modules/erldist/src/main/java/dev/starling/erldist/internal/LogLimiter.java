package dev.starling.erldist.internal;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Writes at most one log line of each kind per interval, so that a peer cannot flood the log. The
 * next line of a kind reports how many were suppressed. Kinds are enum constants, so their number
 * is bounded. Not thread-safe.
 */
public final class LogLimiter {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private final System.Logger logger;
  private final LongSupplier nanoTime;
  private final Map<Enum<?>, Throttle> throttles = new HashMap<>();

  public LogLimiter(System.Logger logger, LongSupplier nanoTime) {
    this.logger = logger;
    this.nanoTime = nanoTime;
  }

  /** Writes the line, or counts it if a line of this kind was written in the last interval. */
  public void log(Enum<?> kind, Level level, String message) {
    if (!logger.isLoggable(level)) {
      return;
    }
    Throttle throttle =
        throttles.computeIfAbsent(kind, first -> new Throttle(1, INTERVAL, nanoTime));
    if (!throttle.take()) {
      return;
    }
    long suppressed = throttle.takeSuppressed();
    logger.log(
        level, suppressed == 0 ? message : message + " (and " + suppressed + " like it before)");
  }
}
