package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.HttpStatus;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the share of time that this process spends on garbage collection. A process with a full
 * heap still responds occasionally, but makes hardly any progress. Thread-safe.
 */
final class CollectorLoad {
  static final double MAX_SHARE = 0.5;

  /** Long enough that a single collection does not exceed the limit. */
  private static final long WINDOW_MILLIS = 5_000;

  private final LongSupplier clockMillis;
  private final LongSupplier collectionMillis;

  private long fromMillis;
  private long fromCollectionMillis;
  private long nextMillis;
  private long nextCollectionMillis;

  CollectorLoad() {
    this(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), CollectorLoad::collectionMillis);
  }

  /**
   * Starts measuring now.
   *
   * @param collectionMillis total time spent on garbage collection
   */
  CollectorLoad(LongSupplier clockMillis, LongSupplier collectionMillis) {
    this.clockMillis = clockMillis;
    this.collectionMillis = collectionMillis;
    this.fromMillis = clockMillis.getAsLong();
    this.fromCollectionMillis = collectionMillis.getAsLong();
    this.nextMillis = fromMillis;
    this.nextCollectionMillis = fromCollectionMillis;
  }

  private static long collectionMillis() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(collector -> Math.max(0, collector.getCollectionTime()))
        .sum();
  }

  /**
   * Checks the load since the start of the window, which is at least five seconds ago.
   *
   * @throws ApiError if garbage collection took more than half of the window
   */
  synchronized void check() {
    long millis = clockMillis.getAsLong();
    long collection = collectionMillis.getAsLong();
    if (millis - nextMillis >= WINDOW_MILLIS) {
      fromMillis = nextMillis;
      fromCollectionMillis = nextCollectionMillis;
      nextMillis = millis;
      nextCollectionMillis = collection;
    }
    long window = millis - fromMillis;
    if (window >= WINDOW_MILLIS && collection - fromCollectionMillis > MAX_SHARE * window) {
      throw new ApiError(
          HttpStatus.SERVICE_UNAVAILABLE,
          "The heap is full: %s of the last %s ms went into garbage collection. Give the process"
                  .formatted(collection - fromCollectionMillis, window)
              + " more memory (-Xmx).");
    }
  }
}
