package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.PageOptions;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.server.json.PathId;
import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Base class of commands for the named maps, sets and counters of a running node. */
abstract class SharedCommand extends AppCommand {
  static final int MAX_VALUE_CHARS = 100;

  @Mixin private final ClientOptions client = new ClientOptions();

  /** Returns the path of a collection or an entry. */
  static String path(String kind, String... segments) {
    StringBuilder path = new StringBuilder("/api/v1/").append(kind);
    for (String segment : segments) {
      path.append('/').append(PathId.encode(segment));
    }
    return path.toString();
  }

  static String entries(long count) {
    return count + (count == 1 ? " entry" : " entries");
  }

  final ApiClient api() {
    return client.client();
  }

  final JsonNode get(String path) throws NotReachableException, ApiException {
    return client.client().get(path);
  }

  final JsonNode send(AckOptions ack, String method, String path, byte[] json)
      throws NotReachableException, ApiException {
    return ack.send(client, method, path, json);
  }

  /** Prints each element of the array at {@code path} in a line of its own. */
  final void printLines(String path, PageOptions pages) throws NotReachableException, ApiException {
    PrintWriter out = out();
    pages.read(
        client.client(),
        path,
        err(),
        array -> {
          array.forEach(element -> out.println(Printable.of(element.asString(""))));
          out.flush();
          return array.size();
        });
  }

  /** Prints the object at {@code path} as a table, or as JSON. */
  final void printEntries(String path, PageOptions pages, String key, boolean isJson)
      throws NotReachableException, ApiException {
    PrintWriter out = out();
    TextTable table = new TextTable(ansi(), key, "VALUE");
    String[] before = {"{"};
    pages.read(
        client.client(),
        path,
        err(),
        object -> {
          if (!isJson) {
            object.forEachEntry((name, value) ->
                table.row(name, Printable.shorten(value.toString(), MAX_VALUE_CHARS)));
            table.printNewRows(out);
          } else if (!object.isEmpty()) {
            String json = object.toString();
            out.print(before[0] + json.substring(1, json.length() - 1));
            before[0] = ",";
          }
          return object.size();
        });
    if (isJson) {
      out.println(before[0].equals("{") ? "{}" : "}");
    }
    out.flush();
  }

  /** The option that makes an entry expire. */
  static final class TtlOption {
    @Option(
        names = "--ttl",
        paramLabel = "DURATION",
        converter = DurationText.class,
        description = "Remove it on all nodes after this time, such as 5m.")
    private @Nullable Duration ttl;

    String query() {
      return ttl == null ? "" : "?ttlMs=" + ttl.toMillis();
    }
  }
}
