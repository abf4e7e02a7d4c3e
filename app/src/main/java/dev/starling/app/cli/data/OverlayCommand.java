package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.options.PageOptions;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

@Command(
    name = "overlay",
    description = {
      "Lists the entities, waypoints and annotations in the shared state of a running node.",
      "The table truncates long values, --json does not."
    })
public final class OverlayCommand extends AppCommand {
  private static final String PATH = "/api/v1/overlay";
  private static final int MAX_VALUE_CHARS = 100;

  @Mixin private final ClientOptions client = new ClientOptions();

  @Mixin private final JsonOption json = new JsonOption();

  @Mixin private final PageOptions pages = new PageOptions();

  @Override
  public Integer call() throws NotReachableException, ApiException {
    PrintWriter out = out();
    if (json.isSet()) {
      out.println(pages.selectsAPart() ? joinPages() : client.client().get(PATH));
    } else {
      TextTable table = new TextTable(ansi(), "KIND", "ID", "VALUE");
      pages.read(client.client(), PATH, err(), page -> print(page, table));
      if (table.isEmpty()) {
        out.println(pages.selectsAPart() ? "nothing matches" : "nothing is shared yet");
      }
    }
    out.flush();
    return ExitCode.DONE;
  }

  private JsonNode joinPages() throws NotReachableException, ApiException {
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    pages.read(
        client.client(),
        PATH,
        err(),
        page -> {
          page.path("entities").forEachEntry(all.withObjectProperty("entities")::set);
          page.path("waypoints").forEach(all.withArrayProperty("waypoints")::add);
          page.path("annotations").forEachEntry(all.withObjectProperty("annotations")::set);
          return size(page);
        });
    return all;
  }

  private static int size(JsonNode page) {
    return page.valueStream().mapToInt(JsonNode::size).sum();
  }

  private int print(JsonNode overlay, TextTable table) {
    overlay.path("entities").forEachEntry((id, value) -> table.row("entity", id, shorten(value)));
    for (JsonNode waypoint : overlay.path("waypoints")) {
      table.row("waypoint", waypoint.path("id").asString(""), shorten(waypoint));
    }
    overlay
        .path("annotations")
        .forEachEntry((id, value) -> table.row("annotation", id, shorten(value)));
    table.printNewRows(out());
    return size(overlay);
  }

  private static String shorten(JsonNode value) {
    return Printable.shorten(value.toString(), MAX_VALUE_CHARS);
  }
}
