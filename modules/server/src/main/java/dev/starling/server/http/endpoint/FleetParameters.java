package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Query;
import dev.starling.server.http.view.FleetQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the parameters that keep answers small in a fleet. */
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
    return query.choice(LEAVES, Flag.TRUE) == Flag.TRUE;
  }

  /** Returns how many topics are wanted; 0 for none. */
  int topics() {
    return query.number("topics", MAX_ROWS, 0);
  }

  /** Returns null if no rows are wanted. */
  @Nullable FleetQuery fleet() {
    FleetQuery fleet =
        new FleetQuery(
            query.number("rows", MAX_ROWS, 0),
            query.text("search"),
            query.choice("sort", FleetQuery.Sort.STATUS),
            query.choice("reverse", Flag.FALSE) == Flag.TRUE,
            query.text("include"));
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
}
