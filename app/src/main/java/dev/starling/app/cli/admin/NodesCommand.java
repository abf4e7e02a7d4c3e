package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.Colors;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

@Command(
    name = "nodes",
    description = "Lists the other nodes of a running node's swarm with their health and tags.")
public final class NodesCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();

  @Mixin private final JsonOption json = new JsonOption();

  @Mixin private final TagFilter filter = new TagFilter();

  @Option(
      names = "--problems",
      description =
          "List the nodes in trouble instead: leaves with problems, nodes that are not healthy, and blocked or absent receivers of stored messages. Only leaves pass their problems on; ask each other node with --url.")
  private boolean troubles;

  @Override
  public Integer call() throws NotReachableException, ApiException {
    if (troubles) {
      printTroubles();
      return ExitCode.DONE;
    }
    JsonNode nodes = matching();
    PrintWriter out = out();
    if (json.isSet()) {
      out.println(nodes);
    } else if (nodes.isEmpty()) {
      out.println(filter.isSet() ? "no other node has these tags" : "no other nodes yet");
    } else {
      print(nodes, out);
    }
    out.flush();
    if (!json.isSet()) {
      JsonNode asked = client.client().get("/api/v1/node");
      printOwnCommit(asked, nodes);
      if (nodes.valueStream().anyMatch(node -> !node.path("problems").isEmpty())) {
        err().println("some leaves are in trouble; list them with --problems");
      }
      printProblems(asked.path("problems"));
    }
    return ExitCode.DONE;
  }

  private void printTroubles() throws NotReachableException, ApiException {
    JsonNode asked = client.client().get("/api/v1/node");
    JsonNode nodes = matching();
    JsonNode found = Troubles.of(nodes, asked, !filter.isSet());
    if (json.isSet()) {
      out().println(found);
      out().flush();
      return;
    }
    Troubles.print(found, ansi(), out());
    out().flush();
    // Scripts read the standard output, so it gets no further lines.
    Troubles.printUnasked(nodes, err());
    printProblems(asked.path("problems"));
  }

  private JsonNode matching() throws NotReachableException, ApiException {
    JsonNode all = client.client().get("/api/v1/nodes");
    return JsonNodeFactory.instance
        .arrayNode()
        .addAll(all.valueStream().filter(node -> filter.matches(node.path("tags"))).toList());
  }

  /** The table lacks the node that was asked, which an upgrade could therefore overlook. */
  private void printOwnCommit(JsonNode asked, JsonNode nodes) {
    JsonNode own = asked.path("commit");
    if (own.isString()
        && nodes
            .valueStream()
            .anyMatch(node -> node.hasNonNull("commit") && !own.equals(node.get("commit")))) {
      err()
          .println(
              Printable.of("builds differ: the node that was asked runs commit " + own.asString()));
    }
  }

  /** Prints problems to standard error, so that standard output has only the table. */
  private void printProblems(JsonNode problems) {
    PrintWriter err = err();
    long now = System.currentTimeMillis();
    for (JsonNode problem : problems) {
      err.println(
          Printable.of(
              "problem (%s, began %s): %s: %s"
                  .formatted(
                      problem.path("kind").asString(),
                      ago(now - problem.path("since").asLong()),
                      problem.path("subject").asString(),
                      problem.path("text").asString())));
    }
    err.flush();
  }

  private void print(JsonNode nodes, PrintWriter out) {
    List<String> headings =
        new ArrayList<>(
            List.of("NODE", "KIND", "STATUS", "LAST", "AVG", "P50", "P99", "LOSS", "SEEN"));
    boolean hasCommits = nodes.valueStream().anyMatch(node -> node.hasNonNull("commit"));
    if (hasCommits) {
      headings.add("COMMIT");
    }
    if (nodes.valueStream().anyMatch(node -> !node.path("tags").isEmpty())) {
      headings.add("TAGS");
    }
    TextTable table = new TextTable(ansi(), headings.toArray(String[]::new));
    long now = System.currentTimeMillis();
    for (JsonNode node : nodes) {
      String status = node.path("status").asString();
      List<String> cells =
          new ArrayList<>(
              List.of(
                  node.path("node").asString(),
                  node.path("leaf").asBoolean(false) ? "leaf" : node.path("kind").asString(),
                  status,
                  millis(node.path("lastRttMs")),
                  millis(node.path("avgRttMs")),
                  millis(node.path("p50RttMs")),
                  millis(node.path("p99RttMs")),
                  "%.0f %%".formatted(node.path("loss").asDouble() * 100),
                  ago(now - node.path("lastSeenMs").asLong())));
      if (hasCommits) {
        cells.add(node.hasNonNull("commit") ? node.path("commit").asString() : "-");
      }
      cells.add(TagFilter.text(node.path("tags")));
      table.row(cells.toArray(String[]::new));
      table.paint(2, Colors.of(status));
    }
    table.print(out);
  }

  private static String millis(JsonNode figure) {
    return figure.isNumber() ? String.format(Locale.ROOT, "%.2f ms", figure.asDouble()) : "-";
  }

  private static String ago(long millis) {
    return Math.max(0, Duration.ofMillis(millis).toSeconds()) + " s ago";
  }
}
