package dev.starling.server.http.endpoint;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Guarantees;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.json.PathId;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.guard.Client;
import dev.starling.swarm.internal.host.LockAdvice;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lists, acquires, renews and releases named locks.
 *
 * <p>Each lease has a maximum holding time, which only a request of its client prolongs. So it ends
 * if the client vanishes, and lasts as long as the client was told, even if this node ends.
 */
final class LocksEndpoint {
  private static final String PATH = "/api/v1/locks";
  private static final int DEFAULT_TTL_MILLIS = 30_000;
  private static final int MAX_MILLIS = (int) Duration.ofDays(7).toMillis();

  /** Shorter than the time that commands and proxies wait for an answer. */
  private static final int MAX_WAIT_MILLIS = 15_000;

  private final NodeHandle node;

  /** The open leases, whose number the node limits. Unlike a token, an id is never listed. */
  private final Map<String, Held> byId = new ConcurrentHashMap<>();

  /** What a lock guards, besides the resources of its holder. */
  private enum Data {
    SHARED,
    NONE
  }

  private record Held(Lease lease, Duration ttl, long minimumEndNanos) {}

  private record LeaseJson(String name, String lease, String token, long validMs) {}

  private record LockJson(
      String name, String node, String owner, String token, boolean released, long remainingMs) {}

  private interface Handler {
    void handle(Exchange exchange) throws InterruptedException;
  }

  private record Call(HttpMethod method, String path, Handler handler) implements Endpoint {
    @Override
    public List<String> parameters() {
      return switch (method) {
        case POST -> List.of("waitMs", "ttlMs", "atLeastMs", "owner", "data");
        case PUT -> List.of("ttlMs");
        case DELETE -> path.endsWith("{name}") ? List.of("token") : List.of();
        case GET -> List.of();
      };
    }

    @Override
    public void handle(Exchange exchange) throws IOException, InterruptedException {
      if (exchange.body().read() >= 0) {
        throw new ApiError(
            HttpStatus.BAD_REQUEST,
            "Requests for locks have no body. Put parameters into the query string,"
                + " as in POST /api/v1/locks/job?ttlMs=2000&owner=me.");
      }
      handler.handle(exchange);
    }
  }

  LocksEndpoint(NodeHandle node) {
    this.node = node;
  }

  /** Returns these endpoints, of which those that write accept the id of a lease. */
  List<Endpoint> guarding(List<Endpoint> endpoints) {
    return endpoints.stream()
        .map(each -> each.method() == HttpMethod.GET ? each : new LeasedWrite(each, this::lease))
        .toList();
  }

  /** Returns what gives a map the owner that a request names, if it names one. */
  UnaryOperator<SharedMap<String, Value>> owning(Exchange exchange) {
    Lease owner = LeasedWrite.named(exchange, LeasedWrite.OWNED_BY, this::lease);
    return map -> owner == null ? map : map.ownedBy(owner);
  }

  private @Nullable Lease lease(String id) {
    Held held = byId.get(id);
    return held == null ? null : held.lease;
  }

  List<Endpoint> all() {
    return List.of(
        new Call(HttpMethod.GET, PATH, this::list),
        new Call(HttpMethod.POST, PATH + "/{name}", this::acquire),
        new Call(HttpMethod.DELETE, PATH + "/{name}", this::force),
        new Call(HttpMethod.PUT, PATH + "/{name}/{lease}", this::renew),
        new Call(HttpMethod.DELETE, PATH + "/{name}/{lease}", this::release));
  }

  private void list(Exchange exchange) throws InterruptedException {
    exchange.json(read(node.swarm().locks()).stream().map(LocksEndpoint::json).toList());
  }

  private static LockJson json(HeldLock lock) {
    return new LockJson(
        lock.name(),
        lock.node(),
        lock.owner(),
        lock.token().toString(),
        lock.released(),
        lock.remaining().toMillis());
  }

  private void acquire(Exchange exchange) {
    Query query = new Query(exchange);
    Duration wait = Duration.ofMillis(query.number("waitMs", 0, MAX_MILLIS, 0));
    Duration ttl = Duration.ofMillis(query.number("ttlMs", MAX_MILLIS, DEFAULT_TTL_MILLIS));
    Duration minimum = Duration.ofMillis(query.number("atLeastMs", 0, MAX_MILLIS, 0));
    NamedLock lock =
        WriteRequests.checked(() ->
            node.swarm()
                .lock(segment(exchange, 0))
                .ownedBy(query.text("owner"))
                .atLeast(minimum)
                .atMost(longer(ttl, minimum)));
    boolean alone = query.choice("data", Data.SHARED) == Data.NONE;
    CompletableFuture<Lease> granted =
        Client.ANONYMOUS
            .scope()
            .call(() -> (alone ? lock.withoutSharedData() : lock).acquireAsync(wait));
    exchange.answerAfter(granted, () -> hold(exchange, await(granted), ttl, minimum));
  }

  private void hold(Exchange exchange, Lease lease, Duration ttl, Duration minimum) {
    String id = Guarantees.newLeaseId();
    byId.put(id, new Held(lease, ttl, System.nanoTime() + minimum.toNanos()));
    lease.onLost(why -> byId.remove(id));
    answer(exchange.status(HttpStatus.CREATED), id, lease);
  }

  private void renew(Exchange exchange) throws InterruptedException {
    Held held = held(exchange);
    Duration minimum = Duration.ofNanos(Math.max(0, held.minimumEndNanos - System.nanoTime()));
    Duration ttl =
        Duration.ofMillis(
            new Query(exchange).number("ttlMs", MAX_MILLIS, (int) held.ttl.toMillis()));
    if (!await(held.lease.extendAsync(minimum, longer(ttl, minimum)))) {
      throw noLease();
    }
    answer(exchange, segment(exchange, 1), held.lease);
  }

  private void release(Exchange exchange) throws InterruptedException {
    Held held = held(exchange);
    byId.remove(segment(exchange, 1));
    if (!await(held.lease.closeAsync().handle((done, lost) -> lost == null))) {
      throw new ApiError(
          HttpStatus.NOT_FOUND,
          "This lease has ended before a majority had confirmed the writes under it, so they may not count.");
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private void force(Exchange exchange) throws InterruptedException {
    String name = segment(exchange, 0);
    String token = new Query(exchange).text("token");
    Supplier<CompletionStage<Boolean>> release =
        () -> node.swarm().lock(name).forceRelease(Token.parse(token));
    if (!read(WriteRequests.checked(() -> exchange.requester().asks(release)))) {
      throw new ApiError(
          HttpStatus.CONFLICT, "This lock is not taken with that token, or not any more.");
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private Held held(Exchange exchange) {
    Held held = byId.get(segment(exchange, 1));
    if (held == null
        || !held.lease.name().equals(segment(exchange, 0))
        || !held.lease.isCurrent()) {
      throw noLease();
    }
    return held;
  }

  private static ApiError noLease() {
    return new ApiError(
        HttpStatus.NOT_FOUND, "This lease has ended, or another node has granted it.");
  }

  private static void answer(Exchange exchange, String id, Lease lease) {
    exchange.json(
        new LeaseJson(lease.name(), id, lease.token().toString(), lease.remaining().toMillis()));
  }

  /** Returns a parameter of the path. */
  private static String segment(Exchange exchange, int index) {
    String[] segments = exchange.path().substring(PATH.length() + 1).split("/", -1);
    return WriteRequests.checked(() -> PathId.decode(segments[index]));
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /** Waits for an answer of the commander. The node would wait for a lease, which can be longer. */
  static <T> T read(CompletionStage<T> list) throws InterruptedException {
    CompletableFuture<T> answer = list.toCompletableFuture();
    try {
      return answer.get(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      answer.completeExceptionally(e); // An earlier failure stays.
      return await(answer);
    }
  }

  /** Waits for a request. The node ends each one by itself. */
  private static <T extends @Nullable Object> T await(CompletionStage<T> request)
      throws InterruptedException {
    try {
      return request.toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TimeoutException) {
        throw new ApiError(
            HttpStatus.SERVICE_UNAVAILABLE,
            "No commander has answered; \"starling voters\" and /api/v1/voters say why.");
      }
      if (!(e.getCause() instanceof LockException refused)) {
        throw WriteRequests.refusal(e.getCause());
      }
      throw refusal(refused, "");
    }
  }

  /** Returns the error for a lock that was not granted, with {@code more} behind its cause. */
  static ApiError refusal(LockException refused, String more) {
    return new ApiError(
        switch (refused.reason()) {
          case TAKEN -> HttpStatus.CONFLICT;
          case NOT_ALLOWED -> HttpStatus.FORBIDDEN;
          case FULL -> HttpStatus.INSUFFICIENT_STORAGE;
          case UNAVAILABLE -> HttpStatus.SERVICE_UNAVAILABLE;
        },
        WriteRequests.sentence(LockAdvice.forClient(refused)) + more);
  }
}
