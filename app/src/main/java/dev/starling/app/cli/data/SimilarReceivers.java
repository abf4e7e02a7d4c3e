package dev.starling.app.cli.data;

import dev.starling.app.cli.options.PageOptions;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.outbox.SimilarNames;
import dev.starling.server.json.PathId;
import java.io.PrintWriter;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Names the receivers of pending messages that a name without any may have been meant for. */
final class SimilarReceivers {
  private static final int MAX_NAMED = 5;

  /** The node cannot search for a typing error, and a whole outbox takes too long to read. */
  private static final int MAX_COMPARED = 1_000;

  private SimilarReceivers() {}

  /** Finds those with the same part before the {@code @}, in any case, or else a similar one. */
  static void warn(ApiClient node, String outbox, String typed, PrintWriter err)
      throws NotReachableException, ApiException {
    String name = withoutHost(typed);
    Set<String> similar = new TreeSet<>();
    new PageOptions()
        .read(
            node,
            outbox + "?outcome=pending&search=" + PathId.encode(name),
            err,
            messages -> {
              for (JsonNode message : messages) {
                String to = message.path("to").asString();
                if (!to.equals(typed) && withoutHost(to).equalsIgnoreCase(name)) {
                  similar.add(to);
                }
              }
              return messages.size();
            });
    if (similar.isEmpty()) {
      Set<String> first = new TreeSet<>();
      node.get(outbox + "?outcome=pending&limit=" + MAX_COMPARED)
          .forEach(message -> first.add(message.path("to").asString()));
      first.remove(typed);
      new SimilarNames("", first).meantBy(typed).filter(first::contains).ifPresent(similar::add);
    }
    if (!similar.isEmpty()) {
      err.println(
          Printable.of(
              "warning: no message is pending for exactly %s, but some are for %s%s"
                  .formatted(
                      typed,
                      String.join(", ", similar.stream().limit(MAX_NAMED).toList()),
                      similar.size() > MAX_NAMED ? " and others" : "")));
      err.flush();
    }
  }

  private static String withoutHost(String node) {
    return node.split("@", -1)[0].strip();
  }
}
