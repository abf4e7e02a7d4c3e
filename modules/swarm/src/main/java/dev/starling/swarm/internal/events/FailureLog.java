package dev.starling.swarm.internal.events;

import dev.starling.erldist.internal.Throttle;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts exceptions and errors of one kind, such as those of listeners. Logs at most one every ten
 * seconds, since the same code may fail again and again. Thread-safe.
 */
public final class FailureLog {
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

  private final Logger logger;
  private final Level level;
  private final LongAdder count = new LongAdder();
  private final Throttle throttle;

  public FailureLog(Logger logger, Level level, LongSupplier nanoClock) {
    this.logger = logger;
    this.level = level;
    this.throttle = new Throttle(1, LOG_INTERVAL, nanoClock);
  }

  public long count() {
    return count.sum();
  }

  /**
   * Counts and logs a failure. Never throws: logging may fail for the same reason, such as a lack
   * of memory.
   */
  public void record(String message, Throwable thrown) {
    count.increment();
    if (!throttle.take()) {
      return;
    }
    try {
      logger.log(level, message + " (" + count() + " failures so far)", thrown);
    } catch (Throwable t) {
      // The failure is counted.
    }
  }
}
