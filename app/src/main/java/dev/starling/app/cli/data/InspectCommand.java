package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.AnyJson;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.input.TypedValues;
import dev.starling.erldist.internal.Causes;
import dev.starling.server.backup.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;

@Command(
    name = "inspect",
    description = {
      "Lists the maps, sets and other shared data with their entries and their memory, the largest"
          + " first. The memory is what counts against --store-memory.",
      "With FILE, it checks that backup without a node, prints its date, and exits with 1 if it is"
          + " damaged. Without FILE, it reads all data of the running node."
    })
public final class InspectCommand extends AppCommand {

  /** A table holds its rows in memory, and a store may have very many small maps. */
  private static final int ROWS_AT_ONCE = 10_000;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description =
          "File that \"starling backup\" has written, plain or in gzip; - for standard input.")
  private @Nullable Path file;

  @Mixin private final JsonOption json = new JsonOption();

  @Mixin private final ClientOptions client = new ClientOptions();

  @Override
  public Integer call() throws NotReachableException, ApiException {
    Inspection found = new Inspection(new ProgressLine(err(), System::nanoTime));
    if (file == null) {
      found.readNode(client);
    } else if (file.toString().isEmpty()) {
      throw new ParameterException(commandLine(), "FILE is empty; leave it out to inspect a node");
    } else {
      try (InputStream in = BackupInput.open(file)) {
        found.readBackup(in);
      } catch (IOException e) {
        String why =
            e instanceof BackupException
                ? BackupInput.nameOf(file) + " " + e.getMessage()
                : Causes.describe(e);
        err().println("starling inspect: " + Printable.of(why));
        return ExitCode.FAILED;
      }
    }
    if (json.isSet()) {
      printJson(found, out());
    } else {
      printText(found, out());
    }
    return ExitCode.DONE;
  }

  private void printText(Inspection found, PrintWriter out) {
    String node = found.node().isEmpty() ? "an unknown node" : Printable.of(found.node());
    if (file != null) {
      Instant at = Instant.ofEpochMilli(found.atMillis()).truncatedTo(ChronoUnit.SECONDS);
      out.println(
          "backup of " + node + ", made at " + (found.atMillis() > 0 ? at : "an unknown time"));
      out.println(
          found.hasChecksum()
              ? "the file is complete, and its checksum is correct"
              : "the file is complete, but format 1 has no checksum, so a changed value goes unnoticed");
    }
    Inventory inventory = found.inventory();
    TextTable table = new TextTable(ansi(), "KIND", "NAME", "ENTRIES", "MEMORY");
    int rows = 0;
    for (Inventory.Part part : inventory.largestFirst()) {
      table.row(
          part.kind,
          part.name.isEmpty() ? "-" : part.name,
          "" + part.entries,
          TypedValues.sizeText(part.bytes));
      if (++rows % ROWS_AT_ONCE == 0) {
        table.printNewRows(out);
      }
    }
    table.printNewRows(out);
    out.println(
        "total%s: %s in %s"
            .formatted(
                file == null ? " on " + node : "",
                SharedCommand.entries(inventory.entries()),
                TypedValues.sizeText(inventory.bytes())));
    out.flush();
  }

  private void printJson(Inspection found, PrintWriter out) {
    try (JsonGenerator document =
        AnyJson.MAPPER
            .writer()
            .without(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .createGenerator(out)) {
      document.writeStartObject().writeStringProperty("node", found.node());
      if (file != null) {
        document.writePOJOProperty("at", found.atMillis() > 0 ? found.atMillis() : null);
        document.writeNumberProperty("format", found.format());
        document.writeBooleanProperty("checksum", found.hasChecksum());
      }
      document.writeNumberProperty("entries", found.inventory().entries());
      document.writeNumberProperty("bytes", found.inventory().bytes());
      document.writeArrayPropertyStart("collections");
      for (Inventory.Part part : found.inventory().largestFirst()) {
        document
            .writeStartObject()
            .writeStringProperty("kind", part.kind)
            .writeStringProperty("name", part.name.isEmpty() ? null : part.name)
            .writeNumberProperty("entries", part.entries)
            .writeNumberProperty("bytes", part.bytes)
            .writeEndObject();
      }
      document.writeEndArray().writeEndObject();
    }
    out.println();
    out.flush();
  }
}
