package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "connect",
    description = {
      "Connects a running node to another node, which joins their swarms.",
      "Prints the reason and exits with 1 if the connection fails."
    })
public final class ConnectCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();

  @Parameters(paramLabel = "NODE", description = "Full name of the other node, such as app@host.")
  private String node = "";

  @Override
  public Integer call() throws NotReachableException, ApiException {
    client.client().send("POST", "/api/v1/connect", NodeRequest.body(node));
    return ExitCode.DONE;
  }
}
