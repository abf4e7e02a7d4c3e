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

  /** Warns if it finds any. A failure of the search does not fail the command. */
  static void warn(ApiClient node, String outbox, String typed, PrintWriter err) {
    String pending = outbox + "?outcome=pending";
    Set<String> similar;
    try {
      similar =
          typed.contains("@")
              ? mistyped(node, pending, typed)
              : hostless(node, pending, typed, err);
    } catch (NotReachableException | ApiException e) {
      return;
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

  /** A name without a host is a mistake for certain, so the whole outbox is searched for it. */
  private static Set<String> hostless(ApiClient node, String pending, String typed, PrintWriter err)
      throws NotReachableException, ApiException {
    Set<String> similar = new TreeSet<>();
    new PageOptions()
        .read(
            node,
            pending + search(typed),
            err,
            messages -> {
              receivers(messages).stream()
                  .filter(to -> withoutHost(to).equalsIgnoreCase(typed.strip()))
                  .forEach(similar::add);
              return messages.size();
            });
    return similar.isEmpty() ? mistyped(node, pending, typed) : similar;
  }

  /** A whole name may be right, and many nodes may share the part before its host. */
  private static Set<String> mistyped(ApiClient node, String pending, String typed)
      throws NotReachableException, ApiException {
    String first = pending + "&limit=" + MAX_COMPARED;
    Set<String> known = receivers(node.get(first));
    if (!known.isEmpty()) {
      known.addAll(receivers(node.get(first + search(typed))));
    }
    known.remove(typed);
    return new SimilarNames("", known)
        .meantBy(typed)
        .filter(known::contains)
        .map(Set::of)
        .orElse(Set.of());
  }

  private static String search(String typed) {
    return "&search=" + PathId.encode(withoutHost(typed));
  }

  private static Set<String> receivers(JsonNode messages) {
    Set<String> receivers = new TreeSet<>();
    messages.forEach(message -> receivers.add(message.path("to").asString()));
    return receivers;
  }

  private static String withoutHost(String node) {
    return node.split("@", -1)[0].strip();
  }
}
