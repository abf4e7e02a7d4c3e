package dev.starling.server.http.transport;

import dev.starling.server.http.endpoint.Endpoints;
import java.util.List;

/**
 * Handles one HTTP method on one path. By default GET, with a JSON response, and protected by the
 * token. To add an endpoint, write a class and add it to {@link Endpoints}.
 */
public interface Endpoint {
  String JSON = "application/json";

  default HttpMethod method() {
    return HttpMethod.GET;
  }

  String path();

  /**
   * Returns the names of the query parameters, in which that of a duration ends with "Ms". The
   * client is told about all others.
   */
  default List<String> parameters() {
    return List.of();
  }

  /** Returns whether a repeat with the same {@code Idempotency-Key} has no effect. */
  default boolean takesIdempotencyKey() {
    return false;
  }

  /** Returns whether this change checks the conditions of a request. Otherwise they are refused. */
  default boolean takesConditions() {
    return false;
  }

  /** Returns whether a slash after the name or key at the end of the path is ignored. */
  default boolean ignoresTrailingSlash() {
    return method() == HttpMethod.GET;
  }

  /** Returns the media type of the response. */
  default String produces() {
    return JSON;
  }

  /** Returns whether the endpoint requires no token. */
  default boolean open() {
    return false;
  }

  /** Returns whether all users of this host may ask, unless the node was given a token. */
  default boolean openToLocalUsers() {
    return open();
  }

  /** Throws an {@link ApiError} if a request with the method OPTIONS must fail. */
  default void checkOptions() {}

  void handle(Exchange exchange) throws Exception;
}
