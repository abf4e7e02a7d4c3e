package dev.starling.app.cli.lock;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.server.json.PathId;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(
    name = "shards",
    description = "Lists the groups of shards, the owners in one group, or the owner of a key.")
public final class ShardsCommand extends AppCommand {
  private static final String PATH = "/api/v1/shards";

  @Mixin private final ClientOptions client = new ClientOptions();
  @Mixin private final JsonOption json = new JsonOption();

  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "Name of the group.")
  private @Nullable String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KEY",
      description = "Print the node that owns this key; exit with 1 if none does at the moment.")
  private @Nullable String key;

  @Override
  public Integer call() throws NotReachableException, ApiException {
    JsonNode answer = client.client().get(PATH + segment(name) + segment(key));
    if (key != null && !answer.hasNonNull("owner")) {
      throw new ApiException(
          "shard %s has no owner at the moment; try again".formatted(answer.path("shard")));
    }
    if (json.isSet()) {
      out().println(answer);
    } else if (key != null) {
      out().println(Printable.of(answer.path("owner").asString()));
    } else if (name != null) {
      printOwners(answer);
    } else if (answer.isEmpty()) {
      out().println("no node takes part in a group of shards");
    } else {
      printGroups(answer);
    }
    out().flush();
    return ExitCode.DONE;
  }

  private static String segment(@Nullable String text) {
    return text == null ? "" : "/" + PathId.encode(text);
  }

  private void printGroups(JsonNode groups) {
    TextTable table = new TextTable(ansi(), "GROUP", "SHARDS", "UNOWNED", "OWNERS");
    for (JsonNode group : groups) {
      StringJoiner owners = new StringJoiner(", ");
      group
          .path("participants")
          .forEachEntry((node, shards) -> owners.add(node + " (" + shards.size() + ")"));
      table.row(
          group.path("name").asString(),
          group.path("count").toString(),
          Integer.toString(group.path("unowned").size()),
          owners.toString());
    }
    table.print(out());
  }

  private void printOwners(JsonNode group) {
    TextTable table = new TextTable(ansi(), "NODE", "OWNS", "SHARDS");
    group.path("participants").forEachEntry((node, shards) -> row(table, node, shards));
    if (!group.path("unowned").isEmpty()) {
      row(table, "no owner", group.path("unowned"));
    }
    table.print(out());
  }

  /** Writes consecutive shards as a range. */
  private static void row(TextTable table, String node, JsonNode shards) {
    StringJoiner ranges = new StringJoiner(",").setEmptyValue("-");
    int first = 0;
    for (int i = 0; i < shards.size(); i++) {
      if (shards.path(i + 1).asInt(-1) != shards.path(i).asInt() + 1) {
        ranges.add((first == i ? "" : shards.path(first) + "-") + shards.path(i));
        first = i + 1;
      }
    }
    table.row(node, Integer.toString(shards.size()), ranges.toString());
  }
}
