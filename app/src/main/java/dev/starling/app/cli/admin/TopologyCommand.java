package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
    name = "topology",
    description =
        "Shows the commander, the quorum and the role of each node, as a running node sees them.")
public final class TopologyCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();

  @Mixin private final JsonOption json = new JsonOption();

  @Override
  public Integer call() throws NotReachableException, ApiException {
    JsonNode topology = client.client().get("/api/v1/topology");
    PrintWriter out = out();
    if (json.isSet()) {
      out.println(topology);
    } else {
      print(topology, out);
    }
    out.flush();
    return ExitCode.DONE;
  }

  private void print(JsonNode topology, PrintWriter out) {
    JsonNode commander = topology.path("commander");
    JsonNode quorum = topology.path("quorum");
    out.printf(
        "commander  %s%n",
        commander.isString()
            ? Printable.of(commander.asString()) + ", term " + topology.path("term").asLong()
            : "none");
    out.printf(
        "quorum     %d of %d%s%s%n%n",
        quorum.path("have").asInt(),
        quorum.path("size").asInt(),
        quorum.path("met").asBoolean() ? "" : ", not met",
        quorum.path("safe").asBoolean() ? "" : ", two partitions can each have a commander");
    TextTable table = new TextTable(ansi(), "NODE", "ROLE", "BIRTH");
    for (JsonNode node : topology.path("nodes")) {
      JsonNode birth = node.path("birth");
      table.row(
          node.path("node").asString(),
          node.path("role").asString(),
          birth.isString() ? birth.asString() : "-");
    }
    table.print(out);
  }
}
