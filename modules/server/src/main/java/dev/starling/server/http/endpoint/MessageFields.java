package dev.starling.server.http.endpoint;

import dev.starling.core.api.Value;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.swarm.Outbox;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads what the requests that send a message have in common. Throws {@link ApiError}. */
final class MessageFields {
  static final String LIFETIME = "lifetimeMs";

  private static final long MAX_MILLIS = Outbox.MAX_LIFETIME.toMillis();

  private MessageFields() {}

  static Value body(Map<Value, Value> fields) {
    Value content = fields.get(Value.of("body"));
    if (content == null) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT, "\"body\" is missing; any JSON value is accepted.");
    }
    return content;
  }

  /** Returns the lifetime in the query; null if there is none. */
  static @Nullable Duration lifetime(Exchange exchange) {
    Long millis = new Query(exchange).whole(LIFETIME, 1, MAX_MILLIS);
    return millis == null ? null : Duration.ofMillis(millis);
  }

  /** Returns the lifetime in the fields or in the query; null if there is none. */
  static @Nullable Duration lifetime(Exchange exchange, Map<Value, Value> fields) {
    Duration ofQuery = lifetime(exchange);
    Value given = fields.getOrDefault(Value.of(LIFETIME), Value.NULL);
    if (given.equals(Value.NULL)) {
      return ofQuery;
    }
    if (!(given instanceof Value.Int millis)
        || millis.value().signum() < 1
        || millis.value().compareTo(BigInteger.valueOf(MAX_MILLIS)) > 0) {
      throw unusableLifetime();
    }
    Duration lifetime = Duration.ofMillis(millis.value().longValue());
    if (ofQuery != null && !ofQuery.equals(lifetime)) {
      throw Query.unusable(LIFETIME, "given twice, with different values");
    }
    return lifetime;
  }

  static ApiError unusableLifetime() {
    return new ApiError(
        HttpStatus.UNPROCESSABLE_CONTENT,
        "The body needs an integer \"%s\" from 1 to %s, which is %s days."
            .formatted(LIFETIME, MAX_MILLIS, Outbox.MAX_LIFETIME.toDays()));
  }
}
