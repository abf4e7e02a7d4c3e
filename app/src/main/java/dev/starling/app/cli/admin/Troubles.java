package dev.starling.app.cli.admin;

import dev.starling.app.cli.text.Colors;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lists the nodes that need the attention of an operator. */
final class Troubles {
  private static final String BLOCKED = "outbox-blocked";

  private Troubles() {}

  /**
   * Selects the nodes in trouble, those with problems first. A stored message that blocks counts as
   * a problem of its receiver.
   *
   * @param nodes the answer of {@code /nodes}
   * @param asked the answer of {@code /node}
   * @param withAbsent whether receivers that are no members follow
   */
  static ArrayNode of(JsonNode nodes, JsonNode asked, boolean withAbsent) {
    List<JsonNode> all = new ArrayList<>();
    nodes.forEach(node -> all.add(row(node, asked)));
    if (withAbsent) {
      asked.path("outbox").path("absent").forEach(node -> all.add(row(node, asked)));
    }
    all.removeIf(node -> node.path("problems").isEmpty() && status(node).equals("healthy"));
    all.sort(Comparator.comparingInt(Troubles::rank));
    return JsonNodeFactory.instance.arrayNode().addAll(all);
  }

  /** Other kinds, such as a base that cannot be reached, can affect the whole fleet at once. */
  private static int rank(JsonNode node) {
    List<String> kinds = node.path("problems").findValuesAsString("kind");
    return kinds.contains("process") || kinds.contains("disk") ? 0 : kinds.isEmpty() ? 2 : 1;
  }

  private static JsonNode row(JsonNode node, JsonNode asked) {
    String name = node.path("node").asString();
    ObjectNode row =
        JsonNodeFactory.instance
            .objectNode()
            .put("node", name)
            .put("status", status(node))
            .put("pending", node.path("pending").asLong(0));
    ArrayNode problems = row.putArray("problems");
    String subject = name + " [" + BLOCKED + "]";
    asked
        .path("problems")
        .valueStream()
        .filter(own -> own.path("subject").asString().equals(subject))
        .forEach(problems::add);
    node.path("problems").forEach(problems::add);
    return row.put("moreProblems", node.path("moreProblems").asInt(0));
  }

  private static String status(JsonNode node) {
    return node.has("status") ? node.path("status").asString() : "absent";
  }

  /** Prints a line for each problem, and one for each node without any. */
  static void print(JsonNode troubles, Ansi ansi, PrintWriter out) {
    if (troubles.isEmpty()) {
      out.println("no other node is in trouble");
      return;
    }
    TextTable table = new TextTable(ansi, "NODE", "STATUS", "PENDING", "PROBLEM");
    for (JsonNode node : troubles) {
      for (String text : texts(node)) {
        table.row(
            node.path("node").asString(), status(node), node.path("pending").asString(), text);
        table.paint(1, Colors.of(status(node)));
      }
    }
    table.print(out);
  }

  /** Says which nodes keep their problems to themselves, and how to ask them. */
  static void printUnasked(JsonNode nodes, PrintWriter err) {
    List<String> names =
        nodes
            .valueStream()
            .filter(node -> node.path("kind").asString("").equals("starling"))
            .filter(node -> !node.path("leaf").asBoolean(false))
            .map(node -> Printable.of(node.path("node").asString()))
            .toList();
    if (!names.isEmpty()) {
      err.println(
          ("only leaves pass their problems on, so those of %s%s are not listed; ask each ordinary"
                  + " node itself with \"starling nodes --url URL\", or read its log")
              .formatted(
                  names.get(0), names.size() == 1 ? "" : " and " + (names.size() - 1) + " more"));
    }
  }

  private static List<String> texts(JsonNode node) {
    List<String> texts = new ArrayList<>();
    for (JsonNode problem : node.path("problems")) {
      texts.add(problem.path("subject").asString() + ": " + problem.path("text").asString());
    }
    int more = node.path("moreProblems").asInt();
    if (more > 0) {
      texts.add(more + " more; see its log");
    }
    return texts.isEmpty() ? List.of("-") : texts;
  }
}
