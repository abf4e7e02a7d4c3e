package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.CommandGroup;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.options.TagText;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.EventStream;
import dev.starling.app.client.NotReachableException;
import dev.starling.server.json.Json;
import dev.starling.server.json.PathId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

@Command(
    name = "tag",
    description = "Finds nodes by their tags, and changes the tags of a running node.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TagCommand.List.class,
      TagCommand.Watch.class,
      TagCommand.Set.class,
      TagCommand.Remove.class
    })
public final class TagCommand extends CommandGroup {
  static final String PATH = "/api/v1/tags";

  private static String ownTag(String key) {
    return "/api/v1/node/tags/" + PathId.encode(key);
  }

  /** Base class of the commands that print the nodes that match. */
  abstract static class Finding extends AppCommand {
    @Mixin final ClientOptions client = new ClientOptions();
    @Mixin private final JsonOption json = new JsonOption();
    @Mixin private final TagFilter filter = new TagFilter();

    final JsonNode matching(JsonNode nodes) {
      ObjectNode found = JsonNodeFactory.instance.objectNode();
      nodes
          .propertyStream()
          .filter(node -> filter.matches(node.getValue()))
          .forEach(node -> found.set(node.getKey(), node.getValue()));
      return found;
    }

    final void print(JsonNode nodes) {
      if (json.isSet()) {
        out().println(nodes);
      } else if (nodes.isEmpty()) {
        out().println(filter.isSet() ? "no node has these tags" : "no node has tags");
      } else {
        TextTable table = new TextTable(ansi(), "NODE", "TAGS");
        nodes.forEachEntry((node, tags) -> table.row(node, TagFilter.text(tags)));
        table.print(out());
      }
      out().flush();
    }
  }

  @Command(name = "ls", description = "Lists the nodes that have tags, also the queried node.")
  static final class List extends Finding {
    @Override
    public Integer call() throws NotReachableException, ApiException {
      print(matching(client.client().get(PATH)));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "watch",
      description =
          "Prints the same list now and after each change. Exits with 3 if the connection ends.")
  static final class Watch extends Finding {
    @Override
    public Integer call() throws NotReachableException, ApiException, InterruptedException {
      String end = "the node has ended the stream";
      try (EventStream stream = client.client().stream(PATH + "/events", null)) {
        JsonNode printed = null;
        for (JsonNode event = stream.next(); event != null; event = stream.next()) {
          JsonNode nodes = matching(event.path("nodes"));
          if (!nodes.equals(printed)) {
            print(nodes);
          }
          printed = nodes;
        }
      } catch (IOException e) {
        end = "the connection broke: " + e.getMessage();
      }
      err().println("starling tag watch: " + Printable.of(end));
      err().flush();
      return ExitCode.NOT_REACHABLE;
    }
  }

  @Command(name = "set", description = "Sets a tag of the queried node, until that node ends.")
  static final class Set extends AppCommand {
    @Mixin private final ClientOptions client = new ClientOptions();

    @Parameters(
        index = "0",
        paramLabel = "KEY",
        description = "The key, or KEY=VALUE if no value follows.")
    private String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "Any text.")
    private @Nullable String value;

    @Override
    public Integer call() throws NotReachableException, ApiException {
      Map.Entry<String, String> tag = value == null ? parse() : Map.entry(key, value);
      byte[] body = Json.text(tag.getValue()).getBytes(StandardCharsets.UTF_8);
      client.client().send("PUT", ownTag(tag.getKey()), body);
      return ExitCode.DONE;
    }

    private Map.Entry<String, String> parse() {
      String usage = "one tag is accepted, as KEY VALUE or KEY=VALUE";
      try {
        Map<String, String> tags = new TagText().convert(key).values();
        if (tags.size() == 1) {
          return tags.entrySet().iterator().next();
        }
      } catch (TypeConversionException e) {
        throw new ParameterException(commandLine(), usage, e);
      }
      throw new ParameterException(commandLine(), usage);
    }
  }

  @Command(name = "rm", description = "Removes a tag of the queried node.")
  static final class Remove extends AppCommand {
    @Mixin private final ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Override
    public Integer call() throws NotReachableException, ApiException {
      client.client().send("DELETE", ownTag(key), new byte[0]);
      return ExitCode.DONE;
    }
  }
}
