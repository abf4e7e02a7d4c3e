package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Query;
import dev.starling.server.http.transport.Target;
import dev.starling.server.json.PathId;
import dev.starling.swarm.PageQuery;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request for one page of a list.
 *
 * @param after where the page begins; null for the first page
 * @param prefix text that the keys begin with
 * @param search text that the key or the value contains, in any case
 */
record Paging(int limit, @Nullable String after, String prefix, String search) {
  static final List<String> PARAMETERS = List.of("limit", "after", "prefix", "search");

  private static final int DEFAULT_LIMIT = 1_000;

  /** Returns whether a request asks for a page instead of the whole list. */
  static boolean isWanted(Exchange exchange) {
    return PARAMETERS.stream().anyMatch(name -> exchange.queryParam(name) != null);
  }

  static Paging of(Exchange exchange) {
    Query query = new Query(exchange);
    return new Paging(
        query.number("limit", PageQuery.MAX_LIMIT, DEFAULT_LIMIT),
        exchange.queryParam("after"),
        query.text("prefix"),
        query.text("search").toLowerCase(Locale.ROOT));
  }

  /** Returns the parameters for a part of a whole list. */
  static Paging part(@Nullable String after) {
    return new Paging(PageQuery.MAX_LIMIT, after, "", "");
  }

  boolean matches(String text) {
    return text.toLowerCase(Locale.ROOT).contains(search);
  }

  /**
   * Sets the header {@code Link} (RFC 8288). The links are relative, since a proxy may change the
   * path.
   *
   * @param next the value of {@code after} for the next page; null on the last one
   * @param more the parameters of the endpoint that select entries, besides those of all lists
   */
  void link(Exchange exchange, @Nullable String next, String... more) {
    StringBuilder first = new StringBuilder("?limit=").append(limit);
    for (String segment : exchange.target().addedSegments()) {
      first
          .append('&')
          .append(Target.SEGMENT)
          .append('=')
          .append(PathId.encode(PathId.decode(segment)));
    }
    for (String name : Stream.concat(Stream.of(more), Stream.of("prefix", "search")).toList()) {
      String value = exchange.queryParam(name);
      if (value != null) {
        first.append('&').append(name).append('=').append(PathId.encode(value));
      }
    }
    String following =
        next == null ? "" : ", <" + first + "&after=" + PathId.encode(next) + ">; rel=\"next\"";
    exchange.header("Link", "<" + first + ">; rel=\"first\"" + following);
  }
}
