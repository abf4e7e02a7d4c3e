package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.problem.Plural;
import dev.starling.erldist.input.TypedValues;
import dev.starling.erldist.internal.Causes;
import dev.starling.server.backup.BackupException;
import dev.starling.server.internal.KeySelection;
import dev.starling.server.json.PathId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;

@Command(
    name = "restore",
    description = {
      "Writes the data that \"starling backup\" has saved through a running node, which sends it to"
          + " the others.",
      "Values that exist are kept, unless you add --overwrite. Restoring twice has the same result"
          + " as restoring once, and nothing is counted twice if a node returns with its old disk."
          + " A damaged file changes nothing. Once the node has received the file, Ctrl-C does not"
          + " stop the restore.",
      "To get one map back and leave all other data alone, use --only."
    })
public final class RestoreCommand extends AppCommand {
  private static final String PATH = "/api/v1/restore";
  private static final int CONTENT_TOO_LARGE = 413;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description =
          "File that \"starling backup\" has written, plain or in gzip; - for standard input."
              + " Required without --none.")
  private @Nullable Path file;

  @Option(names = "--overwrite", description = "Also replaces existing values and counters.")
  private boolean overwrite;

  @Option(
      names = "--only",
      paramLabel = "KEYS",
      converter = Keys.class,
      description =
          "Restores only these keys, as new writes: maps/NAME/KEY, sets/NAME/ELEMENT, entities/ID or"
              + " waypoints/ID, with * for any characters, such as 'maps/prices/*'. Can be repeated.")
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--keep-removals",
      description = "Does not bring back what the swarm has removed since the backup.")
  private boolean keepRemovals;

  @Option(
      names = "--values-only",
      description = "Leaves out the history. Only for a new swarm that no old node or disk joins.")
  private boolean valuesOnly;

  @Option(
      names = "--none",
      description =
          "Tells a base that has lost its disk that no backup will come. Its restricted leaves then send their data again, or set them aside.")
  private boolean none;

  @Mixin private final ClientOptions client = new ClientOptions();

  static final class Keys implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      try {
        return new KeySelection(List.of(text)).toString();
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }

  @Override
  public Integer call() throws NotReachableException, ApiException {
    if (!only.isEmpty() && (none || valuesOnly || keepRemovals)) {
      throw new ParameterException(
          commandLine(), "--only excludes --none, --values-only and --keep-removals");
    }
    if (none) {
      return restoreNothing();
    } else if (file == null) {
      throw new MissingParameterException(
          commandLine(),
          commandLine().getCommandSpec().positionalParameters().get(0),
          "Missing required parameter: 'FILE'");
    }
    if (overwrite && keepRemovals) {
      throw new ParameterException(
          commandLine(), "--overwrite and --keep-removals exclude each other");
    }
    if (valuesOnly && (overwrite || keepRemovals)) {
      throw new ParameterException(
          commandLine(), "--values-only excludes --overwrite and --keep-removals");
    }
    try (BackupInput in = BackupInput.open(file)) {
      return restore(in, in.size()) ? ExitCode.DONE : ExitCode.FAILED;
    } catch (BackupException e) {
      complain(BackupInput.nameOf(file) + " " + e.getMessage());
    } catch (IOException | UncheckedIOException e) {
      complain(Causes.describe(e));
    } finally {
      out().flush();
    }
    return ExitCode.FAILED;
  }

  private int restoreNothing() throws NotReachableException, ApiException {
    if (file != null || overwrite || keepRemovals || valuesOnly) {
      throw new ParameterException(
          commandLine(), "--none excludes FILE, --overwrite, --keep-removals and --values-only");
    }
    client
        .client()
        .upload(PATH + "?mode=none", InputStream.nullInputStream(), sent -> {}, line -> {});
    out().println("the bases wait for no backup");
    out().flush();
    return ExitCode.DONE;
  }

  private boolean restore(InputStream in, long size)
      throws IOException, NotReachableException, ApiException {
    ApiClient api = client.client();
    api.requirePath(PATH); // Finds a missing token before the upload.
    try (InterruptNotice watched = InterruptNotice.watch(in, this::complain)) {
      return upload(api, watched, size);
    } catch (ApiException e) {
      throw e.status() != CONTENT_TOO_LARGE
          ? e
          : new ApiException(
              "a proxy in front of the node refuses a file of this size; raise its limit, or give"
                  + " the address of the node itself with --url");
    }
  }

  private String query() {
    String mode = overwrite ? "overwrite" : keepRemovals ? "merge" : valuesOnly ? "values" : "fill";
    StringBuilder query = new StringBuilder("?mode=" + mode + (only.isEmpty() ? "" : "_only"));
    only.forEach(keys -> query.append("&only=").append(PathId.encode(keys)));
    return query.toString();
  }

  private boolean upload(ApiClient api, InputStream in, long size)
      throws IOException, NotReachableException, ApiException {
    String ofAll = size > 0 ? " of " + TypedValues.sizeText(size) : "";
    ProgressLine progress = new ProgressLine(err(), System::nanoTime);
    AtomicReference<@Nullable JsonNode> result = new AtomicReference<>();
    api.upload(
        PATH + query(),
        in,
        bytes -> progress.report(() -> "sent " + TypedValues.sizeText(bytes) + ofAll),
        line -> {
          if (line.has("done")) {
            progress.report(
                () -> "restoring: %s of %s entries".formatted(line.get("done"), line.get("total")));
          } else {
            result.set(line);
          }
        });
    JsonNode summary = result.get();
    if (summary == null || !summary.has("values")) {
      String why = summary == null ? "" : ": " + summary.path("error").asString("");
      throw new ApiException("the restore was not completed" + why + "; it is safe to repeat it");
    }
    return print(summary);
  }

  private boolean print(JsonNode summary) {
    JsonNode values = summary.path("values");
    JsonNode counters = summary.path("counters");
    printMatches(summary);
    printCounts(values, "values");
    if (counters.valueStream().anyMatch(count -> count.asLong(0) > 0)) {
      printCounts(counters, "counters");
    }
    long removed = summary.path("removed").asLong(0);
    if (removed > 0) {
      out().println("removed " + removed + " values that were removed before the backup was made");
    }
    if (summary.path("noHistory").isString()) {
      warnWithoutHistory(summary.path("noHistory").asString(), counters.path("restored").asLong(0));
    }
    summary
        .path("unmatched")
        .forEach(keys -> complain("no key in the file matches " + keys.asString("")));
    summary.path("reasons").forEach(reason -> complain("cannot restore " + reason.asString("")));
    long refused = values.path("refused").asLong(0) + counters.path("refused").asLong(0);
    if (refused > 0) {
      complain("the node refused " + Plural.of(refused, "value"));
    }
    return summary.path("reasons").isEmpty();
  }

  /** A star in a name can match more than was meant. Scripts read the standard output. */
  private void printMatches(JsonNode summary) {
    for (JsonNode match : summary.path("matched")) {
      String collection = match.path("kind").asString("") + " " + match.path("name").asString("");
      printMatch(match.path("entries").asLong(0), "the " + Printable.of(collection));
    }
    printMatch(summary.path("matchedElsewhere").asLong(0), "further maps and sets");
  }

  private void printMatch(long entries, String where) {
    if (entries > 0) {
      err().println("matched " + SharedCommand.entries(entries) + " of " + where);
    }
  }

  private void printCounts(JsonNode counts, String what) {
    long leftOut = counts.path("leftOut").asLong(0);
    String owned =
        only.isEmpty() ? " were owned by a lease" : " had expired or were owned by a lease";
    String why = keepRemovals ? " stay removed" : owned;
    out()
        .println(
            "restored %s %s; %s were there already%s"
                .formatted(
                    counts.get("restored"),
                    what,
                    counts.get("present"),
                    leftOut > 0 ? "; " + leftOut + why : ""));
  }

  private void warnWithoutHistory(String why, long counters) {
    if (counters > 0) {
      complain(
          "restored without history, because %s: do not start a node with an old data directory, or counters count twice"
              .formatted(why));
    }
  }

  private void complain(String text) {
    err().println("starling restore: " + Printable.of(text));
    err().flush();
  }
}
