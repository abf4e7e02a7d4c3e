package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Query;
import dev.starling.server.http.view.FleetQuery;
import dev.starling.server.http.view.RegisterView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the parameters that keep answers small in a fleet. */
final class FleetParameters {
  static final String LEAVES = "leaves";
  static final List<String> OF_NODE =
      List.of(
          "rows",
          "search",
          "sort",
          "reverse",
          "include",
          "topics",
          "registered",
          "silentForMs",
          "expiresWithinMs");

  private static final int MAX_ROWS = 1_000;

  /** As many as a store has keys. */
  private static final int MAX_REGISTERED = 1_000_000;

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
    warnOfIdle("rows", List.of("search", "sort", "reverse", "include"));
    return null;
  }

  /** Returns null if no rows of the register are wanted. */
  RegisterView.@Nullable Selection registered() {
    RegisterView.Selection selection =
        new RegisterView.Selection(
            query.number("registered", MAX_REGISTERED, 0),
            query.whole("silentForMs", 0, Long.MAX_VALUE),
            query.whole("expiresWithinMs", 0, Long.MAX_VALUE));
    if (selection.rows() > 0) {
      return selection;
    }
    warnOfIdle("registered", List.of("silentForMs", "expiresWithinMs"));
    return null;
  }

  private void warnOfIdle(String missing, List<String> names) {
    for (String name : names) {
      if (!query.text(name).isEmpty()) {
        query.exchange().warn("The parameter " + name + " has no effect without " + missing + ".");
      }
    }
  }
}
