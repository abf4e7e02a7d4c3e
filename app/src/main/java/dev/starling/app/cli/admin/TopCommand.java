package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.app.top.Top;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "top",
    description = {
      "Shows a live view of a running node's swarm in the terminal: nodes, links, map, events."
          + " Press ? for help, q to quit.",
      "Without a terminal, prints the current state once, then a line for each change"
          + " except movements. It does the same if TERM is dumb. NO_COLOR turns colors off. After"
          + " SIGTERM, it exits with 143."
    })
public final class TopCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();

  @Option(names = "--once", description = "Prints the current state once, as text, and exits.")
  private boolean once;

  @Override
  public Integer call()
      throws NotReachableException, ApiException, IOException, InterruptedException {
    Top.run(client.client(), client.url(), out(), once, ansi().enabled());
    return ExitCode.DONE;
  }
}
