package dev.starling.erldist.node;

import dev.starling.erldist.internal.Throttle;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts anomalies, and logs at most one line of each kind per ten seconds, so that a peer cannot
 * fill the disk. Counting is thread-safe; logging must happen on the event loop.
 */
final class AnomalyCounters {
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

  private final Logger logger;
  private final LongSupplier nanoClock;
  private final Map<Anomaly, LongAdder> counts = new EnumMap<>(Anomaly.class);
  private final Map<Anomaly, Throttle> throttles = new EnumMap<>(Anomaly.class);

  AnomalyCounters(Logger logger, LongSupplier nanoClock) {
    this.logger = logger;
    this.nanoClock = nanoClock;
    for (Anomaly kind : Anomaly.values()) {
      counts.put(kind, new LongAdder());
    }
  }

  void count(Anomaly kind) {
    adder(kind).increment();
  }

  /** Counts an anomaly, and logs it unless one of the same kind was logged recently. */
  void report(Anomaly kind, Supplier<String> message) {
    report(kind, null, message);
  }

  void report(Anomaly kind, @Nullable Throwable cause, Supplier<String> message) {
    count(kind);
    if (!throttles
        .computeIfAbsent(kind, first -> new Throttle(1, LOG_INTERVAL, nanoClock))
        .take()) {
      return;
    }
    String line = message.get() + " (" + kind + ", " + total(kind) + " so far)";
    if (cause == null) {
      logger.log(Level.WARNING, line);
    } else {
      logger.log(Level.WARNING, line, cause);
    }
  }

  long total(Anomaly kind) {
    return adder(kind).sum();
  }

  private LongAdder adder(Anomaly kind) {
    LongAdder adder = counts.get(kind);
    if (adder == null) {
      throw new AssertionError(kind);
    }
    return adder;
  }
}
