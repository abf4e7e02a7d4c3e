package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.CommandGroup;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.options.PageOptions;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.server.json.PathId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(
    name = "map",
    description = "Reads and changes the named maps that programs share.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      MapCommand.List.class,
      MapCommand.Get.class,
      MapCommand.Put.class,
      MapCommand.Remove.class,
      MapCommand.Clear.class
    })
public final class MapCommand extends CommandGroup {
  private static final String MAPS = "maps";
  private static final String NAME = "Name of the map.";

  @Command(name = "ls", description = "Lists the names of all maps that have an entry.")
  static final class List extends SharedCommand {
    @Mixin private final PageOptions pages = new PageOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      printLines(path(MAPS), pages);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "get",
      description = {
        "Prints all entries of a map, or the value of a key as JSON.",
        "The table truncates long values, --json does not. The table also names the lease that owns an"
            + " entry; for one key, standard error does."
      })
  static final class Get extends SharedCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private String name = "";

    @Parameters(
        index = "1",
        paramLabel = "KEY",
        arity = "0..1",
        description = "Print only this value.")
    private @Nullable String key;

    @Mixin private final JsonOption json = new JsonOption();

    @Mixin private final PageOptions pages = new PageOptions();

    private TextTable table = new TextTable(Ansi.OFF, "KEY", "VALUE");
    private boolean hasOwners;

    @Override
    public Integer call() throws NotReachableException, ApiException {
      if (key != null) {
        printValue(api().request("GET", path(MAPS, name, key), new byte[0]));
      } else if (json.isSet()) {
        printEntries(path(MAPS, name), pages, "KEY", true);
      } else {
        pages.readAnswers(api(), path(MAPS, name) + "?owners=true", err(), this::printRows);
      }
      return ExitCode.DONE;
    }

    private void printValue(ApiClient.Response answer) {
      out().println(answer.body());
      out().flush();
      String token = PathId.decode(answer.header("Starling-Owner-Token"));
      if (!token.isEmpty()) {
        String lock = PathId.decode(answer.header("Starling-Owner-Lock"));
        err().println(Printable.of("owned by the lock " + owner(lock, token)));
        err().flush();
      }
    }

    /** The column of owners begins with the first page that has one. */
    private int printRows(ApiClient.Response page) {
      if (!hasOwners && page.body().valueStream().anyMatch(it -> it.has("owner"))) {
        hasOwners = true;
        table = new TextTable(ansi(), "KEY", "VALUE", "OWNER");
      }
      page.body()
          .forEachEntry((each, entry) -> {
            JsonNode value = entry.path("value");
            JsonNode owner = entry.path("owner");
            table.row(
                each,
                Printable.shorten(value.toString(), MAX_VALUE_CHARS),
                owner.isMissingNode()
                    ? "-"
                    : owner(owner.path("lock").asString(""), owner.path("token").asString("")));
          });
      table.printNewRows(out());
      return page.body().size();
    }

    private static String owner(String lock, String token) {
      return lock + " (token " + token + ")";
    }
  }

  @Command(name = "put", description = "Writes an entry. Replaces the value of this key.")
  static final class Put extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Parameters(paramLabel = "KEY", description = "Key, up to 188 bytes in UTF-8.")
    private String key = "";

    @Parameters(paramLabel = "JSON", description = JsonArgument.ANY_VALUE)
    private String value = "";

    @Mixin private final TtlOption ttl = new TtlOption();

    @Mixin private final AckOptions ack = new AckOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      byte[] json;
      try {
        json = JsonArgument.readAny(value);
      } catch (IllegalArgumentException e) {
        throw usageError(e);
      }
      send(ack, "PUT", path(MAPS, name, key) + ttl.query(), json);
      return ExitCode.DONE;
    }
  }

  @Command(name = "rm", description = "Removes an entry.")
  static final class Remove extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Parameters(paramLabel = "KEY", description = "Key of the entry.")
    private String key = "";

    @Mixin private final AckOptions ack = new AckOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      send(ack, "DELETE", path(MAPS, name, key), new byte[0]);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "clear",
      description = {"Removes all entries of a map.", ClearCommand.DETAILS})
  static final class Clear extends ClearCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Override
    public Integer call() throws NotReachableException, ApiException {
      return clear("map", name);
    }
  }
}
