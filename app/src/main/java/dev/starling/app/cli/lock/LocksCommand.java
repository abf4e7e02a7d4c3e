package dev.starling.app.cli.lock;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.server.json.PathId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(
    name = "locks",
    description = "Lists the locks that are taken, and when each is free unless it is renewed.",
    subcommands = LocksCommand.Release.class)
public final class LocksCommand extends AppCommand {
  /** The option that a {@code --token} in the form of a fencing token stands for. */
  public static final String FENCING_TOKEN = "--fencing-token";

  private static final String WARNING =
      "Release a lock only if its holder has ended. One that still runs works at the same time as"
          + " the next holder.";

  @Mixin private final ClientOptions client = new ClientOptions();
  @Mixin private final JsonOption json = new JsonOption();

  @Override
  public Integer call() throws NotReachableException, ApiException {
    JsonNode locks = client.client().get(RemoteLease.PATH);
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
    TextTable table = new TextTable(ansi(), "LOCK", "STATE", "FREE IN", "NODE", "OWNER", "TOKEN");
    for (JsonNode lock : locks) {
      table.row(
          lock.path("name").asString(),
          lock.path("released").asBoolean() ? "at minimum" : "held",
          (lock.path("remainingMs").asLong() + 999) / 1_000 + " s",
          lock.path("node").asString(),
          lock.path("owner").asString(),
          lock.path("token").asString());
    }
    table.print(out());
  }

  @Command(
      name = "release",
      customSynopsis = "starling locks release [OPTIONS] NAME --token TERM.BIRTH.NODE",
      description = {
        "Frees the lock of a holder that is gone, whatever its holding times.",
        WARNING
      })
  static final class Release extends AppCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the lock.")
    private String name = "";

    @Option(
        names = FENCING_TOKEN,
        required = true,
        paramLabel = "TERM.BIRTH.NODE",
        description =
            "The holder's token, as \"starling locks\" lists it. A --token of this form means the"
                + " same.")
    private String token = "";

    @Mixin private final ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      err().println("warning: " + WARNING);
      err().flush();
      String path = RemoteLease.PATH + "/" + PathId.encode(name) + "?token=" + PathId.encode(token);
      client.client().send("DELETE", path, new byte[0]);
      out().println("the lock was released");
      out().flush();
      return ExitCode.DONE;
    }
  }
}
