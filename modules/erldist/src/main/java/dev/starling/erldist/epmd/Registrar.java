package dev.starling.erldist.epmd;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.epmd.EpmdException.Kind;
import dev.starling.erldist.internal.Causes;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one node registered in the EPMD of its host. If there is no EPMD and this process may serve
 * one, it tries to bind the port. If several processes try at once, the operating system gives the
 * port to one of them, and the others register with that one. Must be used on the event loop.
 */
final class Registrar {
  private static final Logger LOG = BackgroundLogger.of(Registrar.class.getName());

  /** Delay before the first retry, with jitter so that not all nodes retry at the same time. */
  private static final long FIRST_DELAY_MS = 20;

  private static final long MAX_DELAY_MS = 1_000;

  /**
   * Delays the new registration, so that leader failover runs first: the leader often serves EPMD.
   */
  private static final long AFTER_LOSS_MS = 150;

  /** How long the first registration is retried while no EPMD can be reached or served. */
  private static final long NO_EPMD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * How long a refused name is retried. An EPMD may need this long to notice that the previous
   * holder of the name has closed its socket.
   */
  private static final long NAME_REFUSED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * Number of attempts without a response after which the first registration fails. A busy EPMD
   * responds late, and a newly started JVM on a busy machine reads the response late. A server that
   * is not an EPMD never responds. Each attempt waits twice as long as the one before.
   */
  private static final int MAX_TIMEOUTS = 3;

  /** Only this retry is logged if it fails: earlier ones may have lost the race for the port. */
  private static final int QUIET_RETRIES = 3;

  private final EventLoop loop;
  private final EpmdClient client;
  private final InetSocketAddress epmd;
  private final @Nullable EmbeddedEpmd local;
  private final NodeEntry entry;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Void> first = new CompletableFuture<>();

  private @Nullable EpmdRegistration registration;
  private @Nullable Future<?> nextAttempt;
  private int failures;
  private int timeouts;
  private @Nullable Long firstRefusalNanos;
  private boolean closed;

  /**
   * @param local serves an EPMD if no other process does; null to rely on another process
   */
  Registrar(
      EventLoop loop,
      EpmdClient client,
      InetSocketAddress epmd,
      @Nullable EmbeddedEpmd local,
      NodeEntry entry) {
    this.loop = loop;
    this.client = client;
    this.epmd = epmd;
    this.local = local;
    this.entry = entry;
  }

  /** Starts to register. The result is that of the first registration, after its retries. */
  CompletionStage<Void> start() {
    attempt();
    return first;
  }

  private void attempt() {
    nextAttempt = null;
    client
        .withLongerTimeout(1 << timeouts)
        .register(epmd, entry)
        .whenComplete((granted, failure) -> {
          if (failure != null) {
            failed(failure);
          } else if (closed) {
            granted.close();
          } else {
            registered(granted);
          }
        });
  }

  private void registered(EpmdRegistration granted) {
    registration = granted;
    if (first.isDone()) {
      // If the node that served the EPMD has ended, all others register again within milliseconds.
      // The first entry of a log takes longer than that, and would delay the election of a leader.
      Level level = failures > QUIET_RETRIES ? Level.INFO : Level.DEBUG;
      LOG.log(level, "{0} is registered in EPMD again", entry.name());
    }
    failures = 0;
    if (local == null) {
      first.complete(null);
    } else {
      // A node that has started can be found by others.
      local.claimOwnAddresses().whenComplete((claimed, failure) -> first.complete(null));
    }
    granted.ended().thenRun(this::registrationEnded);
  }

  private void registrationEnded() {
    registration = null;
    if (!closed) {
      LOG.log(Level.DEBUG, "the connection to the EPMD at {0} has ended", Addresses.text(epmd));
      nextAttempt = loop.schedule(this::retry, AFTER_LOSS_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void failed(Throwable failure) {
    if (closed) {
      return;
    }
    EmbeddedEpmd server = local;
    if (server == null || !isKind(failure, Kind.REFUSED)) {
      notRegistered(failure);
      return;
    }
    server
        .becomeHostEpmd()
        .whenComplete((taken, bindFailure) -> {
          if (bindFailure == null) {
            attempt();
          } else {
            notRegistered(
                new EpmdException(
                    Kind.REFUSED,
                    "no EPMD answers at "
                        + Addresses.text(epmd)
                        + ", and this process cannot serve there: "
                        + Causes.describe(bindFailure)));
          }
        });
  }

  private void notRegistered(Throwable failure) {
    if (closed) {
      return;
    }
    if (!first.isDone() && !isTransient(failure)) {
      first.completeExceptionally(withAdvice(failure));
      return;
    }
    if (first.isDone() && failures == QUIET_RETRIES) {
      LOG.log(
          Level.WARNING,
          "{0} is not registered in EPMD, trying again: {1}",
          entry.name(),
          Causes.describe(failure));
    }
    retry();
  }

  private boolean isTransient(Throwable failure) {
    if (isKind(failure, Kind.NAME_REFUSED)) {
      // Counted from the first refusal. An earlier attempt that timed out may still hold the name.
      long nowNanos = System.nanoTime();
      if (firstRefusalNanos == null) {
        firstRefusalNanos = nowNanos;
      }
      return nowNanos - firstRefusalNanos < (timeouts == 0 ? NAME_REFUSED_NANOS : NO_EPMD_NANOS);
    }
    if (isKind(failure, Kind.TIMEOUT)) {
      return ++timeouts < MAX_TIMEOUTS;
    }
    // Another process may have won the race for the port, or the EPMD may be shutting down. The
    // user has to fix all other failures.
    boolean mayRecover =
        isKind(failure, Kind.CLOSED) || (local != null && isKind(failure, Kind.REFUSED));
    return mayRecover && System.nanoTime() - startNanos < NO_EPMD_NANOS;
  }

  private static Throwable withAdvice(Throwable failure) {
    boolean isOtherProgram =
        isKind(failure, Kind.TIMEOUT)
            || isKind(failure, Kind.CLOSED)
            || isKind(failure, Kind.MALFORMED);
    return isOtherProgram
        ? new EpmdException(
            ((EpmdException) failure).kind(),
            Causes.describe(failure)
                + "; if another program uses this port, set ERL_EPMD_PORT to another one on all"
                + " nodes")
        : failure;
  }

  private void retry() {
    long delay = Math.min(FIRST_DELAY_MS << Math.min(failures, 10), MAX_DELAY_MS);
    long jittered = ThreadLocalRandom.current().nextLong(delay / 2, delay + delay / 2);
    failures++;
    nextAttempt = loop.schedule(this::attempt, jittered, TimeUnit.MILLISECONDS);
  }

  void close() {
    closed = true;
    if (nextAttempt != null) {
      nextAttempt.cancel(false);
    }
    if (registration != null) {
      registration.close();
    }
    first.completeExceptionally(
        new EpmdException(Kind.CLOSED, "closed before " + entry.name() + " was registered"));
  }

  private static boolean isKind(Throwable failure, Kind kind) {
    return failure instanceof EpmdException epmd && epmd.kind() == kind;
  }
}
