package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.problem.Plural;
import dev.starling.server.internal.SavedValues;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.LeafDirectory;
import dev.starling.swarm.internal.host.SetAside;
import dev.starling.swarm.internal.host.UnsentMessages;
import dev.starling.swarm.internal.outbox.OutboxRemains;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JsonGenerator;

@Command(
    name = "recover",
    description = {
      "Lists or restores shared state that a node has set aside in its data directory.",
      "Such state is in files whose names end in superseded-N (the other nodes continued without"
          + " it), damaged-N or torn-N (only partly readable), or stale-N (set aside by an earlier"
          + " release because it was too old). The files are never changed or deleted.",
      "It also lists the damaged files of the outbox, and the bodies in them that have no record."
          + " --restore does not send these."
    })
public final class RecoverCommand extends AppCommand {
  private static final int MAX_VALUE_CHARS = 80;

  @Option(
      names = "--data-dir",
      paramLabel = "DIRECTORY",
      required = true,
      description = "Data directory of the node. The node may be running.")
  private Path directory = Path.of("");

  @Option(
      names = "--restore",
      description =
          "Writes the values through the running node at --url. Skips ids that already have a value"
              + " there. Use it only if values are missing: keys that were removed since then return.")
  private boolean restore;

  @Option(names = "--overwrite", description = "With --restore: also replaces existing values.")
  private boolean overwrite;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description = "Only these files, named as in the list (default: all).")
  private List<String> files = List.of();

  @Mixin private final ClientOptions client = new ClientOptions();

  @Mixin private final JsonOption json = new JsonOption();

  private boolean printedOutbox;

  @Override
  public Integer call() throws NotReachableException, ApiException {
    try {
      return recover();
    } catch (SwarmException e) {
      err().println("starling recover: " + e.getMessage());
      return ExitCode.FAILED;
    }
  }

  private int recover() throws NotReachableException, ApiException {
    List<SetAside> found = SetAside.in(directory);
    List<UnsentMessages.Found> messages = UnsentMessages.in(directory);
    if (!files.isEmpty()) {
      Set<String> unknown = new HashSet<>(files);
      found.forEach(each -> each.files().forEach(unknown::remove));
      if (!unknown.isEmpty()) {
        forEachOfOutbox(each -> unknown.remove(each.file()));
      }
      if (!unknown.isEmpty()) {
        err().println("starling recover: nothing was set aside as " + String.join(", ", unknown));
        return ExitCode.FAILED;
      }
      found =
          found.stream().filter(each -> each.files().stream().anyMatch(files::contains)).toList();
      messages = messages.stream().filter(each -> files.contains(each.file())).toList();
    }
    boolean done = true;
    if (restore) {
      done = restore(found);
      if (!messages.isEmpty()) {
        err()
            .println(
                "starling recover: messages are not sent again, because they were meant for another"
                    + " swarm; --json shows their bodies");
      }
    } else if (json.isSet()) {
      printJson(found, messages);
    } else {
      print(found, messages);
      forEachOfOutbox(this::print);
      if (found.stream().anyMatch(each -> !each.values().isEmpty())) {
        out().flush();
        err()
            .println(
                "starling recover: use --restore only if values are missing, which they are not if"
                    + " other nodes have them; keys that were removed since then return, too");
      }
      if (found.isEmpty() && !printedOutbox) {
        out().println("nothing was set aside in " + directory);
      }
    }
    out().flush();
    return done ? ExitCode.DONE : ExitCode.FAILED;
  }

  private void forEachOfOutbox(Consumer<OutboxRemains> action) {
    OutboxRemains.in(
        directory,
        each -> {
          if (files.isEmpty() || files.contains(each.file())) {
            action.accept(each);
          }
        });
  }

  private void print(OutboxRemains remains) {
    printedOutbox = true;
    String state = "kept after damage";
    if (remains.lostRecords() > 0) {
      state = "has lost at least " + remains.lostRecords() + " of its records";
    } else if (!remains.bodies().isEmpty()) {
      TextTable table = new TextTable(ansi(), "FILE", "BODY");
      for (Value body : remains.bodies()) {
        table.row(remains.file(), Printable.shorten(JsonValueWriter.write(body), MAX_VALUE_CHARS));
      }
      table.print(out());
      state = remains.bodies().size() + " bodies of messages that are lost or had already ended";
    }
    out().println(remains.file() + ": " + state);
  }

  private void print(List<SetAside> found, List<UnsentMessages.Found> messages) {
    TextTable table = new TextTable(ansi(), "FILE", "KIND", "ID", "VALUE");
    for (SetAside each : found) {
      String file = each.files().get(0);
      Restoration.sorted(each.values())
          .forEach((key, value) ->
              table.row(
                  file,
                  Restoration.kind(key),
                  Restoration.id(key),
                  Printable.shorten(JsonValueWriter.write(value), MAX_VALUE_CHARS)));
    }
    for (UnsentMessages.Found each : messages) {
      String body = Printable.shorten(JsonValueWriter.write(each.body()), MAX_VALUE_CHARS);
      table.row(each.file(), "message", each.to() + ", " + each.id(), body);
    }
    if (!table.isEmpty()) {
      table.print(out());
    }
    for (SetAside each : found) {
      long unsent = messages.stream().filter(it -> each.files().contains(it.file())).count();
      String content =
          unsent > 0 ? Plural.of(unsent, "message") : Plural.of(each.values().size(), "value");
      String state =
          each.isComplete()
              ? "complete"
              : each.values().isEmpty() && unsent == 0 ? "nothing readable" : "damaged";
      out().println(String.join(", ", each.files()) + ": " + content + ", " + state);
    }
  }

  private void printJson(List<SetAside> found, List<UnsentMessages.Found> messages) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator generator = JsonValueWriter.generator(bytes)) {
      generator.writeStartArray();
      for (SetAside each : found) {
        for (Map.Entry<OverlayKey, Value.Dictionary> entry :
            Restoration.sorted(each.values()).entrySet()) {
          generator.writeStartObject();
          generator.writeStringProperty("file", each.files().get(0));
          generator.writeStringProperty("kind", Restoration.kind(entry.getKey()));
          generator.writeStringProperty("id", Restoration.id(entry.getKey()));
          generator.writeName("value");
          JsonValueWriter.write(entry.getValue(), generator);
          generator.writeEndObject();
        }
      }
      for (UnsentMessages.Found each : messages) {
        generator.writeStartObject();
        generator.writeStringProperty("file", each.file());
        generator.writeStringProperty("kind", "message");
        generator.writeStringProperty("id", each.id());
        generator.writeStringProperty("to", each.to());
        generator.writeName("value");
        JsonValueWriter.write(each.body(), generator);
        generator.writeEndObject();
      }
      if (!files.isEmpty()) {
        // Only on request, since scripts expect an id in each element of the whole list.
        forEachOfOutbox(each -> writeBodies(each, generator));
      }
      generator.writeEndArray();
    }
    out().println(bytes.toString(StandardCharsets.UTF_8));
  }

  private static void writeBodies(OutboxRemains remains, JsonGenerator generator) {
    for (Value body : remains.bodies()) {
      generator.writeStartObject();
      generator.writeStringProperty("file", remains.file());
      generator.writeStringProperty("kind", "message");
      generator.writeName("value");
      JsonValueWriter.write(body, generator);
      generator.writeEndObject();
    }
  }

  /**
   * Restores all values that the node accepts. If several files have a value for the same id, the
   * value in the latest file is restored.
   *
   * @return whether nothing is left to restore
   */
  private boolean restore(List<SetAside> found) throws NotReachableException, ApiException {
    Map<OverlayKey, Value.Dictionary> values = new HashMap<>();
    // Scripts rely on the simpler rules for the directories of other nodes.
    boolean restricted = LeafDirectory.isRestricted(directory);
    for (SetAside each : found) {
      if (restricted && files.isEmpty() && LeafDirectory.isRestored(directory, each)) {
        values.keySet().removeAll(each.values().keySet());
        err()
            .println(
                "starling recover: "
                    + each.files().get(0)
                    + " was restored before; name it to restore it again");
      } else {
        values.putAll(each.values());
      }
    }
    boolean hasCounters = values.keySet().removeIf(key -> Restoration.kind(key).equals("counter"));
    if (values.entrySet().removeIf(it -> SavedValues.isOwned(it.getKey(), it.getValue()))) {
      err()
          .println(
              "starling recover: owned entries are not restored, because they end with a lease");
    }
    Restoration restoration = new Restoration(this, client, overwrite);
    Set<OverlayKey> missing = restricted ? restoration.compareAndWrite(values) : Set.of();
    boolean mayMark = restricted || restoration.recover(values);
    if (hasCounters) {
      err()
          .println(
              "starling recover: counters are not restored, because the nodes have counted on;"
                  + " add what is missing with \"starling counter add\"");
    }
    if (!mayMark) {
      return false;
    }
    try {
      found.stream()
          .filter(each -> Collections.disjoint(missing, each.values().keySet()))
          .forEach(this::markRestored);
    } catch (SwarmException e) {
      err().println("starling recover: the node goes on reporting them: " + e.getMessage());
    }
    return missing.isEmpty();
  }

  /**
   * An empty file stands for a missing one. A mark would end its problem with the data still lost.
   */
  private void markRestored(SetAside part) {
    if (part.files().stream()
        .map(directory::resolve)
        .allMatch(file -> file.toFile().length() == 0)) {
      err()
          .println(
              "starling recover: "
                  + String.join(", ", part.files())
                  + " is empty, and stands for a missing file; save its content there, or delete it");
    } else {
      part.markRestored(directory);
    }
  }
}
