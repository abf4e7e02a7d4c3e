package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.CommandGroup;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
    name = "waypoint",
    description = "Adds or removes a waypoint through a running node.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {WaypointCommand.Add.class, WaypointCommand.Remove.class})
public final class WaypointCommand extends CommandGroup {
  @Command(
      name = "add",
      description = {
        "Adds a waypoint, and prints its id.",
        "The field \"id\" of the object is its id; without this field, an id is generated. Replaces"
            + " the waypoint that has this id."
      })
  static final class Add extends AppCommand {
    @Mixin private final ClientOptions client = new ClientOptions();
    @Mixin private final AckOptions ack = new AckOptions();

    @Mixin private final JsonArgument value = new JsonArgument();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      JsonNode added = OverlayChanges.add(this, client, ack, value);
      out().println(Printable.of(added.path("id").asString()));
      out().flush();
      return ExitCode.DONE;
    }
  }

  @Command(name = "rm", description = "Removes a waypoint.")
  static final class Remove extends OverlayRemoveCommand {
    Remove() {
      super("waypoints");
    }
  }
}
