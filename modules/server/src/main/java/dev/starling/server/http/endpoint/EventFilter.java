package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Exchange;
import dev.starling.server.json.Json;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Selects the changes of maps for an event stream. The {@link EventLog} keeps only text, in which
 * the type, the name and the key come before any value.
 */
final class EventFilter {
  static final String MAP = "map";
  static final String PREFIX = "prefix";

  private static final String ANY_NAME = "\"(?:[^\"\\\\]|\\\\.)*+\"";

  private EventFilter() {}

  /** Returns the test of an event's text. A reset always passes. */
  static Predicate<String> of(Exchange exchange) {
    String map = exchange.queryParam(MAP);
    String prefix = exchange.queryParam(PREFIX);
    if (map == null && prefix == null) {
      return _ -> true;
    }
    String key = Json.text(prefix == null ? "" : prefix);
    Pattern start =
        Pattern.compile(
            "event: reset|data: \\{\"at\":-?\\d+,\"type\":\"map_\\w+\",\"name\":%s,\"key\":%s"
                .formatted(
                    map == null ? ANY_NAME : Pattern.quote(Json.text(map)),
                    Pattern.quote(key.substring(0, key.length() - 1))));
    return fields -> start.matcher(fields).lookingAt();
  }
}
