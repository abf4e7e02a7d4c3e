package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(
    name = "leaves",
    description = {
      "Lists the leaves in the register of a base, also those that are switched off.",
      "Those that were silent longest come first. The base needs --register."
    })
public final class LeavesCommand extends AppCommand {
  private static final String NODE = "/api/v1/node";

  /** As many as a store has keys. */
  private static final int ALL_ROWS = 1_000_000;

  @Mixin private final ClientOptions client = new ClientOptions();

  @Mixin private final JsonOption json = new JsonOption();

  @Option(
      names = "--silent-for",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "Only leaves that have had no contact for this time, such as 3d.")
  private @Nullable Duration silentFor;

  @Option(
      names = "--expires-within",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "Only leaves whose certificate expires within this time, such as 60d, or has expired.")
  private @Nullable Duration expiresWithin;

  @Override
  public Integer call() throws NotReachableException, ApiException {
    JsonNode asked = client.client().get(query());
    JsonNode register = asked.get("register");
    if (register == null) {
      throw new ApiException(
          asked.path("leaf").asBoolean(false)
              ? "the node is a leaf; ask a base that was started with --register MAP"
              : "the node keeps no register; start the bases with --register MAP, such as"
                  + " --register vehicles");
    }
    JsonNode rows = register.path("rows");
    PrintWriter out = out();
    if (json.isSet()) {
      out.println(rows);
    } else if (!rows.isEmpty()) {
      print(rows, out);
    } else {
      int count = register.path("count").asInt();
      out.println(count == 0 ? "no leaf is registered yet" : "no leaf matches, of " + count);
    }
    out.flush();
    return ExitCode.DONE;
  }

  private String query() {
    return (NODE + "?registered=" + ALL_ROWS)
        + (silentFor == null ? "" : "&silentForMs=" + silentFor.toMillis())
        + (expiresWithin == null ? "" : "&expiresWithinMs=" + expiresWithin.toMillis());
  }

  private void print(JsonNode rows, PrintWriter out) {
    TextTable table =
        new TextTable(
            ansi(), "LEAF", "STATUS", "CONTACT", "BASE", "COMMIT", "EXPIRES", "PROBLEMS", "TAGS");
    for (JsonNode row : rows) {
      boolean isSuspended = row.path("suspended").asBoolean(false);
      boolean isConnected = !isSuspended && row.path("connected").asBoolean();
      JsonNode certificate = row.path("certificate");
      String problems =
          row.path("problems")
              .valueStream()
              .map(JsonNode::asString)
              .collect(Collectors.joining(","));
      long moreTags = row.path("moreTags").asLong();
      table.row(
          row.path("node").asString(),
          isSuspended ? "suspended" : isConnected ? "connected" : "absent",
          time(row.path("lastContactAt")),
          row.path("base").asString(),
          row.path(row.has("commit") ? "commit" : "version").asString(),
          time(
              certificate.path(certificate.has("chainExpiresAt") ? "chainExpiresAt" : "expiresAt")),
          problems.isEmpty() ? "-" : problems,
          TagFilter.text(row.path("tags")) + (moreTags > 0 ? " (" + moreTags + " more)" : ""));
      if (isConnected) {
        table.paint(1, "green");
      }
    }
    table.print(out);
  }

  private static String time(JsonNode millis) {
    return millis.isNumber()
        ? Instant.ofEpochMilli(millis.asLong()).truncatedTo(ChronoUnit.SECONDS).toString()
        : "-";
  }
}
