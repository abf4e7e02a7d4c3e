package dev.starling.server.http.transport;

import dev.starling.erldist.support.Daemons;
import dev.starling.server.http.transport.LimitCounters.Limit;
import dev.starling.swarm.internal.host.FairPlaces;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads that handle requests. A slow client can occupy a thread or the memory of a response
 * for long. So the number of requests whose response was not received yet is limited, further ones
 * are refused. Health checks are never refused. Each request has a thread: the first are platform
 * threads, and further ones are virtual.
 *
 * <p>An upload is a request whose body is not {@linkplain SmallBody small}, so that its thread
 * waits for the client. Uploads have places of their own, and delay no other request.
 */
public final class RequestWorkers {
  private static final int PLATFORM_THREADS = 64;

  /**
   * Each kind of request that may wait for long has places of its own. So it cannot crowd out the
   * request that it waits for, such as a read of the inbox.
   */
  private static final int MAX_WAITING_OF_A_KIND = 64;

  /**
   * Atomic calls and requests for locks wait without a thread. They need one only to read their
   * body.
   */
  private static final int PLACES_OF_CALLS = 1_024;

  /** Further calls with a large body wait for their turn to send it. */
  private static final int UPLOADS_OF_CALLS = 64;

  /** A longer body holds no larger value. */
  private static final int MAX_VALUE_BYTES = 1 << 16;

  private static final String MAPS = "/api/v1/maps/";
  private static final String BUSY = "Too many concurrent requests; try again.";
  private static final String CROWDED =
      "Too many requests wait for this key or lock, or on this node; try again.";
  private static final int IDLE_SECONDS = 30;
  private static final int MAX_END_SECONDS = 1;

  private final LimitCounters limits;
  private final Function<Exchange, ChannelFuture> handler;
  private final Places places;
  private final Places uploadPlaces;
  private final Places outcomePlaces = new Places(MAX_WAITING_OF_A_KIND);
  private final Places inboxPlaces = new Places(MAX_WAITING_OF_A_KIND);
  private final Places latestListPlaces = new Places(MAX_WAITING_OF_A_KIND);
  private final FairPlaces<String> lockCalls = new FairPlaces<>(PLACES_OF_CALLS);
  private final FairPlaces<String> keyCalls = new FairPlaces<>(PLACES_OF_CALLS);

  /** For reads that may come with the token for reading, which must not lock out the program. */
  private final FairPlaces<String> readCalls = new FairPlaces<>(PLACES_OF_CALLS);

  private final FairPlaces<String> uploadCalls = new FairPlaces<>(PLACES_OF_CALLS);

  private final Semaphore uploadTurns = new Semaphore(UPLOADS_OF_CALLS, true);
  private final AtomicBoolean repetitionRuns = new AtomicBoolean();

  private final ExecutorService virtualThreads =
      Executors.newThreadPerTaskExecutor(Daemons.virtual("http"));
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          PLATFORM_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          new DefaultThreadFactory("http", true),
          (task, _) -> virtualThreads.execute(task));

  /** The places of one call. They count for its path, until its body has named the keys. */
  private static final class CallPlaces {
    private final FairPlaces<String> free;
    private final int bytes;
    private List<String> queues = List.of();

    CallPlaces(FairPlaces<String> free, int bytes) {
      this.free = free;
      this.bytes = bytes;
    }

    synchronized boolean moveTo(List<String> next) {
      release();
      queues = free.tryTake(next, bytes) ? next : List.of();
      return !queues.isEmpty();
    }

    synchronized void release() {
      if (!queues.isEmpty()) {
        free.release(queues, bytes);
      }
    }
  }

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
    this.uploadPlaces = new Places(maxRequests);
  }

  /** Handles a request on a worker thread, or refuses it. Does not block. */
  public void handle(Exchange exchange) {
    FairPlaces<String> calls = callsFor(exchange);
    if (calls == null) {
      handle(exchange, placesFor(exchange));
    } else if (exchange.isUpload() && !exchange.onlyReads()) {
      exchange.giveWayIf(uploadTurns::hasQueuedThreads);
      handleCall(exchange, uploadCalls, this::executeUpload);
    } else {
      handleCall(exchange, calls, threads);
    }
  }

  private void executeUpload(Runnable upload) {
    threads.execute(() -> {
      try {
        uploadTurns.acquire();
      } catch (InterruptedException serverCloses) {
        return;
      }
      try {
        upload.run();
      } finally {
        uploadTurns.release();
      }
    });
  }

  private void handleCall(Exchange exchange, FairPlaces<String> free, Executor executor) {
    CallPlaces taken = new CallPlaces(free, exchange.bodyBytes(MAX_VALUE_BYTES));
    if (taken.moveTo(List.of(exchange.path()))) {
      exchange.markAsCall(keys -> {
        if (!taken.moveTo(keys)) {
          throw refusal(exchange, CROWDED);
        }
      });
      run(exchange, executor, taken::release);
    } else {
      refuse(exchange, CROWDED);
    }
  }

  private void handle(Exchange exchange, Places free) {
    boolean limited = !exchange.isHealthCheck();
    if (limited && !free.tryTake(exchange)) {
      if (free.equals(outcomePlaces)) {
        // Those who wait for an absent node must not keep messages from the others.
        exchange.forbidWaiting();
        handle(exchange, usualPlacesFor(exchange));
      } else {
        refuse(exchange, BUSY);
      }
      return;
    }
    if (exchange.isUpload()) {
      exchange.giveWayIf(free::isCrowded);
    }
    run(exchange, threads, limited ? () -> free.release(exchange) : () -> {});
  }

  private void run(Exchange exchange, Executor executor, Runnable release) {
    try {
      executor.execute(
          () -> handler.apply(exchange).addListener((ChannelFuture sent) -> release.run()));
    } catch (RejectedExecutionException e) {
      release.run();
      refuse(exchange, BUSY);
    }
  }

  /** Returns null for a request that is no atomic call, and takes no lock. */
  private @Nullable FairPlaces<String> callsFor(Exchange exchange) {
    String path = exchange.path();
    if (path.startsWith("/api/v1/locks/")) {
      return exchange.method().equals("POST") ? lockCalls : null;
    } else if (!path.startsWith(MAPS) && !path.equals("/api/v1/transactions")) {
      return null;
    } else if (!exchange.onlyReads()) {
      return exchange.isAtomicChange() ? keyCalls : null;
    } else if (exchange.mentions("latest") && path.indexOf('/', MAPS.length()) > 0) {
      return exchange.mayUseReservedPlaces() ? keyCalls : readCalls;
    }
    return null;
  }

  private Places placesFor(Exchange exchange) {
    String path = exchange.path();
    if (path.equals("/api/v1/messages") && exchange.mentions("waitMs")) {
      return outcomePlaces;
    } else if (exchange.onlyReads()
        && exchange.mentions("latest")
        && !path.equals("/api/v1/events")) {
      return latestListPlaces;
    }
    return path.equals("/api/v1/inbox") ? inboxPlaces : usualPlacesFor(exchange);
  }

  private Places usualPlacesFor(Exchange exchange) {
    return exchange.isUpload() ? uploadPlaces : places;
  }

  private void refuse(Exchange exchange, String why) {
    var unused = exchange.fail(refusal(exchange, why));
  }

  private ApiError refusal(Exchange exchange, String why) {
    limits.increment(Limit.REQUESTS);
    exchange.header("Retry-After", "1");
    return new ApiError(HttpStatus.SERVICE_UNAVAILABLE, why);
  }

  /** Runs a task that is repeated anyway, unless its last run has not ended. */
  public void runIfFree(Runnable task) {
    try {
      threads.execute(() -> {
        if (repetitionRuns.compareAndSet(false, true)) {
          try {
            task.run();
          } finally {
            repetitionRuns.set(false);
          }
        }
      });
    } catch (RejectedExecutionException serverCloses) {
      // No further run is needed.
    }
  }

  /** Interrupts all requests, and waits until their threads have ended. */
  public void close() {
    List<ExecutorService> pools = List.of(virtualThreads, threads);
    pools.forEach(ExecutorService::shutdownNow);
    try {
      for (ExecutorService pool : pools) {
        var _ = pool.awaitTermination(MAX_END_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
