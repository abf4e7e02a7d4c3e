package dev.starling.erldist.epmd;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.support.Daemons;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Resolves host names. The system's resolver blocks, so it runs on separate threads. Literal
 * addresses are returned at once. Must be used on the event loop.
 */
final class HostResolver {
  /** The system's resolver, or a replacement in tests. */
  @FunctionalInterface
  interface Lookup {
    InetAddress[] addressesOf(String host) throws UnknownHostException;
  }

  static final int THREADS = 16;
  static final int MAX_WAITING = 256;
  static final int MAX_SUGGESTED = 1_024;

  private static final long IDLE_SECONDS = 10;

  /**
   * How long the system may take if there is a suggested address. With a name server that does not
   * answer, it takes up to 20 s.
   */
  private static final Duration PATIENCE_WITH_SUGGESTION = Duration.ofMillis(300);

  private final EventLoop loop;
  private final Duration timeout;
  private final Lookup lookup;
  private final ThreadPoolExecutor executor;

  /** Addresses from which hosts were seen, by host name. */
  private final Map<String, InetAddress> suggested = new BoundedMap<>(MAX_SUGGESTED, false);

  /** Lookups that the system has not answered yet. Later requests for the same host share them. */
  private final Map<String, CompletableFuture<List<InetAddress>>> running = new HashMap<>();

  HostResolver(EventLoop loop, Duration timeout, Lookup lookup) {
    this.loop = loop;
    this.timeout = timeout;
    this.lookup = lookup;
    this.executor =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            Daemons.named("starling-host-names"));
    executor.allowCoreThreadTimeOut(true);
  }

  /**
   * Adds {@code address} after the addresses to which {@code host} resolves, and uses it alone if
   * the system does not resolve {@code host} soon.
   */
  void suggest(String host, InetAddress address) {
    suggested.put(host, address);
  }

  /**
   * Returns at least one address of {@code host}. IPv4 addresses come first, because nodes listen
   * on IPv4 by default.
   *
   * @return completes on the event loop, exceptionally with {@link UnknownHostException} or {@link
   *     TimeoutException}
   */
  CompletionStage<List<InetAddress>> resolve(String host) {
    InetAddress literal = Addresses.literal(host);
    if (literal != null) {
      return CompletableFuture.completedFuture(List.of(literal));
    }
    CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
    lookUp(host)
        .whenComplete((resolved, failure) -> {
          InetAddress suggestion = suggested.get(host);
          if (suggestion != null) {
            Set<InetAddress> all = new LinkedHashSet<>(failure == null ? resolved : List.of());
            all.add(suggestion);
            result.complete(List.copyOf(all));
          } else if (failure == null) {
            result.complete(resolved);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  /** Same, with a port. A failure is wrapped in a {@code CompletionException}. */
  CompletionStage<List<InetSocketAddress>> resolve(String host, int port) {
    return resolve(host)
        .thenApply(all -> all.stream().map(each -> new InetSocketAddress(each, port)).toList());
  }

  private CompletionStage<List<InetAddress>> lookUp(String host) {
    CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
    Duration patience =
        suggested.containsKey(host) && timeout.compareTo(PATIENCE_WITH_SUGGESTION) > 0
            ? PATIENCE_WITH_SUGGESTION
            : timeout;
    Future<?> timer =
        loop.schedule(
            () ->
                result.completeExceptionally(
                    new TimeoutException(
                        "no address of host " + host + " within " + patience.toMillis() + " ms")),
            patience.toNanos(),
            TimeUnit.NANOSECONDS);
    CompletionStage<List<InetAddress>> lookup = running.computeIfAbsent(host, this::startLookup);
    lookup.whenComplete((addresses, failure) -> {
      timer.cancel(false);
      if (failure == null) {
        result.complete(addresses);
      } else {
        result.completeExceptionally(failure);
      }
    });
    return result;
  }

  private CompletableFuture<List<InetAddress>> startLookup(String host) {
    CompletableFuture<List<InetAddress>> lookup = new CompletableFuture<>();
    try {
      executor.execute(() -> ask(host, lookup));
    } catch (RejectedExecutionException e) {
      end(
          host,
          () ->
              lookup.completeExceptionally(
                  new UnknownHostException(
                      executor.isShutdown()
                          ? "closed before " + host + " was resolved"
                          : MAX_WAITING + " host names are already queued, no room for " + host)));
    }
    return lookup;
  }

  private void ask(String host, CompletableFuture<List<InetAddress>> result) {
    try {
      InetAddress[] addresses = lookup.addressesOf(host);
      Arrays.sort(addresses, Comparator.comparing(a -> a instanceof Inet4Address ? 0 : 1));
      end(host, () -> result.complete(List.of(addresses)));
    } catch (UnknownHostException | RuntimeException e) {
      end(host, () -> result.completeExceptionally(e));
    }
  }

  private void end(String host, Runnable completion) {
    try {
      loop.execute(() -> {
        running.remove(host);
        completion.run();
      });
    } catch (RejectedExecutionException e) {
      // The event loop has shut down, so nobody waits for the result.
    }
  }

  void close() {
    executor.shutdownNow();
  }
}
