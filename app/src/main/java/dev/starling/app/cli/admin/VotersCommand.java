package dev.starling.app.cli.admin;

import dev.starling.app.cli.node.TopologyOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.topology.VoterAdmin;
import java.io.Console;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(
    name = "voters",
    description =
        "Shows which nodes elect the commander, which of them are missing, and what to do, as a"
            + " running node sees it.",
    subcommands = {VotersCommand.Resize.class, VotersCommand.Reset.class})
public final class VotersCommand extends AppCommand {
  private static final String PATH = "/api/v1/voters";
  private static final String WARNING =
      "Reset the voters only if the missing ones have ended for good, and only on one node. If they"
          + " are merely cut off, there will be two commanders. "
          + VoterAdmin.RESET_LOSES
          + ".";

  @Mixin private final ClientOptions client = new ClientOptions();
  @Mixin private final JsonOption json = new JsonOption();

  @Override
  public Integer call() throws NotReachableException, ApiException {
    JsonNode voters = send(client, "GET", PATH, "");
    if (json.isSet()) {
      out().println(voters);
      out().flush();
    } else {
      print(this, voters);
    }
    return ExitCode.DONE;
  }

  @Command(
      name = "set",
      description = {
        "Changes the number of voters while the swarm runs. The commander then fills or removes"
            + " seats, one at a time.",
        "An odd number is best: 3 voters survive the loss of one, 5 of two."
      })
  static final class Resize extends AppCommand {
    @Parameters(
        paramLabel = "NUMBER",
        converter = TopologyOptions.VoterCount.class,
        description = "The wanted number of voters.")
    private int voters;

    @Mixin private final ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      print(this, send(client, "PUT", PATH, "{\"voters\":" + voters + "}"));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "reset",
      description = {
        "Recovers from the loss of a majority: makes the node at --url the only voter, so that it"
            + " commands and gives seats to the others.",
        WARNING
      })
  static final class Reset extends AppCommand {
    @Option(names = "--yes", description = "Do not ask for a confirmation on a terminal.")
    private boolean confirmed;

    @Mixin private final ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      err().println("warning: " + WARNING);
      err().flush();
      Console terminal = confirmed ? null : System.console();
      if (terminal != null && terminal.isTerminal()) {
        print(this, send(client, "GET", PATH, ""));
        String answer = terminal.readLine("Have the missing voters ended? Type yes to reset: ");
        if (answer == null || !answer.strip().equalsIgnoreCase("yes")) {
          throw new ApiException("not confirmed; nothing was changed");
        }
      }
      JsonNode voters = send(client, "POST", PATH + "/reset", "");
      out().println("the voters were reset; \"starling voters\" shows how the seats are filled");
      printSeats(this, voters);
      return ExitCode.DONE;
    }
  }

  private static JsonNode send(ClientOptions client, String method, String path, String body)
      throws NotReachableException, ApiException {
    return client.client().send(method, path, body.getBytes(StandardCharsets.UTF_8));
  }

  private static void print(AppCommand command, JsonNode voters) {
    PrintWriter out = command.out();
    JsonNode seats = voters.path("seats");
    long present =
        seats
            .valueStream()
            .filter(seat -> seat.path("state").asString("").equals("present"))
            .count();
    JsonNode commander = voters.path("commander");
    out.println(
        "commander  " + (commander.isString() ? Printable.of(commander.asString()) : "none"));
    out.println(
        "voters     "
            + (voters.path("wanted").asInt(0) == 0
                ? "none; the node was started without --voters"
                : present
                    + " of "
                    + seats.size()
                    + " present, "
                    + voters.get("wanted")
                    + " wanted"));
    printSeats(command, voters);
    if (voters.path("advice").isString()) {
      out.println();
      out.println(Printable.of(voters.path("advice").asString()));
    }
    out.flush();
  }

  private static void printSeats(AppCommand command, JsonNode voters) {
    TextTable table = new TextTable(command.ansi(), "VOTER", "STATE");
    for (JsonNode seat : voters.path("seats")) {
      String state = seat.path("state").asString("");
      table.row(seat.path("node").asString(""), state);
      table.paint(1, state.equals("present") ? "green" : "red");
    }
    if (!table.isEmpty()) {
      command.out().println();
      table.print(command.out());
    }
    command.out().flush();
  }
}
