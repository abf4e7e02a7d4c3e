package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "forget",
    description = {
      "Makes all nodes forget a member that is down and will not return.",
      "That ends its problems and alerts. It does not change the voters, and a node that returns"
          + " all the same joins as usual."
    })
public final class ForgetCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();

  @Parameters(paramLabel = "NODE", description = "Full name of the member, such as app@host.")
  private String node = "";

  @Override
  public Integer call() throws NotReachableException, ApiException {
    String warning =
        client
            .client()
            .request("POST", "/api/v1/forget", NodeRequest.body(node))
            .header("Starling-Warning");
    if (!warning.isEmpty()) {
      err().println("starling forget: " + Printable.of(warning));
    }
    return ExitCode.DONE;
  }
}
