package dev.starling.server.http.transport;

import dev.starling.server.http.transport.LimitCounters.Limit;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The threads that handle requests. A slow client can occupy a thread or the memory of a response
 * for long. So the number of requests whose response was not received yet is limited, further ones
 * are refused, and some threads are reserved for health checks.
 */
public final class RequestWorkers {
  private static final int RESERVED_THREADS = 16;

  /**
   * Each kind of request that may wait for long has places of its own. So it cannot crowd out the
   * request that it waits for, such as the release of a lock or a read of the inbox.
   */
  private static final int MAX_WAITING_OF_A_KIND = 64;

  private static final int WAITING_KINDS = 3;

  private static final int IDLE_SECONDS = 30;
  private static final int MAX_END_SECONDS = 1;

  private final LimitCounters limits;
  private final Function<Exchange, ChannelFuture> handler;
  private final Places places;
  private final Places lockPlaces = new Places(MAX_WAITING_OF_A_KIND);
  private final Places outcomePlaces = new Places(MAX_WAITING_OF_A_KIND);
  private final Places inboxPlaces = new Places(MAX_WAITING_OF_A_KIND);
  private final ThreadPoolExecutor threads;

  /**
   * Creates the threads when they are needed.
   *
   * @param maxRequests maximum number of concurrent requests other than health checks and those
   *     that wait
   * @param handler handles a request; the result is completed when the response was sent
   */
  public RequestWorkers(
      int maxRequests, LimitCounters limits, Function<Exchange, ChannelFuture> handler) {
    this.limits = limits;
    this.handler = handler;
    this.places = new Places(maxRequests);
    this.threads =
        new ThreadPoolExecutor(
            0,
            maxRequests
                + WAITING_KINDS * MAX_WAITING_OF_A_KIND
                + (1 + WAITING_KINDS) * Places.RESERVED
                + RESERVED_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("http", true));
  }

  /** Handles a request on a worker thread, or refuses it. Does not block. */
  public void handle(Exchange exchange) {
    handle(exchange, placesFor(exchange));
  }

  private void handle(Exchange exchange, Places free) {
    boolean limited = !exchange.isHealthCheck();
    if (limited && !free.tryTake(exchange)) {
      if (free.equals(outcomePlaces)) {
        // Those who wait for an absent node must not keep messages from the others.
        exchange.forbidWaiting();
        handle(exchange, places);
      } else {
        refuse(exchange);
      }
      return;
    }
    Runnable release = limited ? () -> free.release(exchange) : () -> {};
    try {
      threads.execute(
          () -> handler.apply(exchange).addListener((ChannelFuture sent) -> release.run()));
    } catch (RejectedExecutionException e) {
      release.run();
      refuse(exchange);
    }
  }

  private Places placesFor(Exchange exchange) {
    String path = exchange.path();
    if (exchange.method().equals("POST") && path.startsWith("/api/v1/locks/")) {
      return lockPlaces;
    }
    if (exchange.method().equals("PUT")
        && path.startsWith("/api/v1/maps/")
        && exchange.isConditional()) {
      return lockPlaces;
    }
    if (path.equals("/api/v1/messages") && exchange.mentions("waitMs")) {
      return outcomePlaces;
    }
    return path.equals("/api/v1/inbox") ? inboxPlaces : places;
  }

  private void refuse(Exchange exchange) {
    limits.increment(Limit.REQUESTS);
    ApiError busy =
        new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "Too many concurrent requests; try again.");
    var unused = exchange.header("Retry-After", "1").fail(busy);
  }

  /** Runs a task that is repeated anyway, unless all threads are busy. */
  public void runIfFree(Runnable task) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException e) {
      // An exception would end the repetition.
    }
  }

  /** Interrupts all requests, and waits until their threads have ended. */
  public void close() {
    threads.shutdownNow();
    try {
      var unused = threads.awaitTermination(MAX_END_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
