package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Query;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The time for which a client has asked to wait. It may exceed the idle timeout. */
record LongWait(Exchange exchange, Duration length) {
  static final String PARAMETER = "waitMs";

  private static final int MAX_MILLIS = (int) Duration.ofDays(7).toMillis();

  /** Reads the parameter, which is 0 by default. */
  static LongWait of(Exchange exchange) {
    return new LongWait(
        exchange, Duration.ofMillis(new Query(exchange).number(PARAMETER, 0, MAX_MILLIS, 0)));
  }

  /**
   * Returns whether a future completes in time, and while the client is there. Otherwise cancels
   * it.
   */
  boolean completes(CompletableFuture<?> future) throws InterruptedException, ExecutionException {
    // By now the node holds a message within its own limits. Days of waiting must not block others.
    exchange.memory().reduceTo(0);
    try {
      exchange.keepOpenFor(future);
      exchange
          .cancelledIfClientLeaves(future)
          .get(exchange.mayWait() ? length.toNanos() : 0, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | CancellationException e) {
      return false;
    } finally {
      future.cancel(false);
    }
  }
}
