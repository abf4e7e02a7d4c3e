package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.http.view.FleetQuery;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the parameters that keep answers small in a fleet. An unusable value gets 400. */
final class FleetParameters {
  static final String LEAVES = "leaves";
  static final List<String> OF_NODE =
      List.of("rows", "search", "sort", "reverse", "include", "topics");

  private static final int MAX_ROWS = 1_000;

  private enum Flag {
    TRUE,
    FALSE
  }

  private final Query query;

  FleetParameters(Exchange exchange) {
    query = new Query(exchange);
  }

  boolean includesLeaves() {
    return checked(() -> query.choice(LEAVES, Flag.TRUE)) == Flag.TRUE;
  }

  /** Returns how many topics are wanted; 0 for none. */
  int topics() {
    return checked(() -> query.number("topics", MAX_ROWS, 0));
  }

  /** Returns null if no rows are wanted. */
  @Nullable FleetQuery fleet() {
    FleetQuery fleet =
        checked(
            () ->
                new FleetQuery(
                    query.number("rows", MAX_ROWS, 0),
                    query.text("search"),
                    query.choice("sort", FleetQuery.Sort.STATUS),
                    query.choice("reverse", Flag.FALSE) == Flag.TRUE,
                    query.text("include")));
    if (fleet.rows() > 0) {
      return fleet;
    }
    for (String name : List.of("search", "sort", "reverse", "include")) {
      if (!query.text(name).isEmpty()) {
        query.exchange().warn("The parameter " + name + " has no effect without rows.");
      }
    }
    return null;
  }

  private static <T> T checked(Supplier<T> value) {
    try {
      return value.get();
    } catch (ApiError e) {
      throw new ApiError(HttpStatus.BAD_REQUEST, Objects.requireNonNull(e.getMessage()));
    }
  }
}
