package dev.starling.app.client;

import dev.starling.server.json.PathId;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The path and query of a request, split before the first name or key that a proxy may change.
 *
 * @param start the path before that segment
 * @param fragile that segment and all after it, encoded by {@link PathId}
 * @param query without the question mark
 */
record ApiPath(String start, List<String> fragile, String query) {
  /** Empty segments, dots, slashes, backslashes and control characters. */
  private static final Pattern FRAGILE = Pattern.compile("|(%2E){1,2}|.*%(2F|5C|[01].).*");

  static ApiPath parse(String target) {
    String[] parts = target.split("\\?", 2);
    List<String> segments = List.of(parts[0].split("/", -1));
    int first = 1;
    while (first < segments.size() && !FRAGILE.matcher(segments.get(first)).matches()) {
      first++;
    }
    return new ApiPath(
        String.join("/", segments.subList(0, first)),
        segments.subList(first, segments.size()),
        parts.length == 1 ? "" : parts[1]);
  }

  /** Returns the target with the fragile segments in the query, which proxies leave alone. */
  String safe() {
    StringJoiner all = new StringJoiner("&", start + "?", "").setEmptyValue(start);
    fragile.forEach(segment -> all.add("segment=" + segment));
    return (query.isEmpty() ? all : all.add(query)).toString();
  }
}
