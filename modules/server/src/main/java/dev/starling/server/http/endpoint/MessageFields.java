package dev.starling.server.http.endpoint;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.swarm.Outbox;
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

  /** Same as {@link #lifetime(Exchange, Map)}, but a critical message cannot have one. */
  static @Nullable Duration lifetime(
      Exchange exchange, Map<Value, Value> fields, Priority priority) {
    if (priority != Priority.CRITICAL) {
      return lifetime(exchange, fields);
    }
    if (exchange.queryParam(LIFETIME) != null
        || !fields.getOrDefault(Value.of(LIFETIME), Value.NULL).equals(Value.NULL)) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "A critical message has no lifetimeMs, because it is retried until --critical-deadline;"
              + " for one that must expire, use the outbox or the priority high.");
    }
    return null;
  }

  /** Returns the lifetime in the fields or in the query; null if there is none. */
  static @Nullable Duration lifetime(Exchange exchange, Map<Value, Value> fields) {
    Long ofQuery = new Query(exchange).whole(LIFETIME, 1, MAX_MILLIS);
    Value given = fields.getOrDefault(Value.of(LIFETIME), Value.NULL);
    if (given.equals(Value.NULL)) {
      return ofQuery == null ? null : Duration.ofMillis(ofQuery);
    }
    Long millis = WriteRequests.whole(given, 1, MAX_MILLIS);
    if (millis == null) {
      throw unusableLifetime();
    }
    if (ofQuery != null && !ofQuery.equals(millis)) {
      throw Query.unusable(LIFETIME, "given twice, with different values");
    }
    return Duration.ofMillis(millis);
  }

  static ApiError unusableLifetime() {
    return new ApiError(
        HttpStatus.UNPROCESSABLE_CONTENT,
        "The body needs an integer \"%s\" from 1 to %s, which is %s days."
            .formatted(LIFETIME, MAX_MILLIS, Outbox.MAX_LIFETIME.toDays()));
  }
}
