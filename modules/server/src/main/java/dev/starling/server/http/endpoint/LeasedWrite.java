package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.guard.Client;
import dev.starling.swarm.internal.guard.LeaseScope;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the parameter "lease" to an endpoint that writes.
 *
 * @param leases returns the open lease with an id, or null
 */
record LeasedWrite(Endpoint write, Function<String, @Nullable Lease> leases) implements Endpoint {
  static final String LEASE = "lease";

  /** The parameter with the lease that owns what a request writes. */
  static final String OWNED_BY = "ownedBy";

  @Override
  public HttpMethod method() {
    return write.method();
  }

  @Override
  public String path() {
    return write.path();
  }

  @Override
  public List<String> parameters() {
    return Stream.concat(write.parameters().stream(), Stream.of(LEASE)).toList();
  }

  @Override
  public boolean ignoresTrailingSlash() {
    return write.ignoresTrailingSlash();
  }

  @Override
  public boolean takesConditions() {
    return write.takesConditions();
  }

  @Override
  public void handle(Exchange exchange) throws Exception {
    if (method() == HttpMethod.DELETE) {
      WriteRequests.ignoreBody(exchange);
    }
    Lease lease = named(exchange, LEASE, leases);
    if (lease == null) {
      Client.ANONYMOUS
          .scope()
          .call(() -> {
            write.handle(exchange);
            return true;
          });
      return;
    }
    LeaseScope scope = LeaseScope.enter(lease);
    try {
      write.handle(exchange);
    } finally {
      scope.close();
    }
  }

  /**
   * Returns the lease whose id a parameter has; null without that parameter.
   *
   * @throws ApiError if it has ended
   */
  static @Nullable Lease named(
      Exchange exchange, String parameter, Function<String, @Nullable Lease> leases) {
    String id = exchange.queryParam(parameter);
    if (id == null) {
      return null;
    }
    Lease lease = leases.apply(id);
    if (lease == null || !lease.isCurrent()) {
      throw ended();
    }
    // An atomic write waits for its key, and the lease can end meanwhile.
    exchange.explainErrors(e ->
        exchange.isAtomicChange() && e.status() == HttpStatus.FORBIDDEN && !lease.isCurrent()
            ? ended()
            : e);
    return lease;
  }

  private static ApiError ended() {
    return new ApiError(
        HttpStatus.CONFLICT,
        "Nothing was written: this lease has ended, or another node has granted it.");
  }
}
