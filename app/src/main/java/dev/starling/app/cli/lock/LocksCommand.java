package dev.starling.app.cli.lock;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
    name = "locks",
    description = "Lists the locks that are taken, and when each is free unless it is renewed.")
public final class LocksCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();
  @Mixin private final JsonOption json = new JsonOption();

  @Override
  public Integer call() throws NotReachableException, ApiException {
    JsonNode locks;
    try {
      locks = client.client().get(RemoteLease.PATH);
    } catch (ApiException e) {
      throw client.client().explained(e, RemoteLease.PATH, RemoteLease.FEATURE);
    }
    if (json.isSet()) {
      out().println(locks);
    } else if (locks.isEmpty()) {
      out().println("no lock is taken");
    } else {
      print(locks);
    }
    out().flush();
    return ExitCode.DONE;
  }

  private void print(JsonNode locks) {
    TextTable table = new TextTable(ansi(), "LOCK", "STATE", "FREE IN", "NODE", "OWNER");
    for (JsonNode lock : locks) {
      table.row(
          lock.path("name").asString(),
          lock.path("released").asBoolean() ? "at minimum" : "held",
          (lock.path("remainingMs").asLong() + 999) / 1_000 + " s",
          lock.path("node").asString(),
          lock.path("owner").asString());
    }
    table.print(out());
  }
}
