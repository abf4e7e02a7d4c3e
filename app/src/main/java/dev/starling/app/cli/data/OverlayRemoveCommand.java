package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Base class of commands that remove the value with an id. */
abstract class OverlayRemoveCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();
  @Mixin private final AckOptions ack = new AckOptions();

  @Parameters(
      paramLabel = "ID",
      converter = JsonArgument.Id.class,
      description = "Id, 1 to 255 bytes in UTF-8.")
  private String id = "";

  private final String collection;

  /**
   * Creates a command.
   *
   * @param collection name in the path of the HTTP request
   */
  OverlayRemoveCommand(String collection) {
    this.collection = collection;
  }

  @Override
  public Integer call() throws NotReachableException, ApiException {
    OverlayChanges.remove(client, ack, collection, id);
    return ExitCode.DONE;
  }
}
