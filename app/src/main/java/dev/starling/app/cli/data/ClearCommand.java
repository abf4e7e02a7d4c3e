package dev.starling.app.cli.data;

import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.app.client.Pages;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * Removes the entries of a map or set one by one. No route removes a whole collection, because an
 * empty variable in place of a key would then erase it.
 */
abstract class ClearCommand extends SharedCommand {
  static final String DETAILS =
      "This is not atomic: readers see them go one by one, and what is written meanwhile may stay."
          + " After an interruption, run the command again.";

  @Option(
      names = "--yes",
      description =
          "Remove them on all nodes. Otherwise the command only prints their number, and exits with"
              + " 1 if there are any.")
  private boolean yes;

  private final AtomicLong removed = new AtomicLong();
  private long total;

  /** The last key at the start. A program that keeps adding keys must not keep the command busy. */
  private String lastKey = "";

  /**
   * Runs the command.
   *
   * @param kind "map" or "set"
   */
  final int clear(String kind, String name) throws NotReachableException, ApiException {
    ProgressLine progress = new ProgressLine(err(), System::nanoTime);
    String collection = "the " + kind + " " + Printable.of(name);
    count(kind + "s", name, progress);
    if (total == 0 || !yes) {
      out().println(collection + " has " + entries(total));
      out().flush();
      if (total > 0) {
        err().println("nothing was removed; add --yes to remove them on all nodes");
      }
      return total == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }
    try {
      removeAll(kind + "s", name, progress);
    } catch (NotReachableException | ApiException e) {
      err().println("stopped after " + removed + " of " + entries(total) + " of " + collection);
      throw e;
    }
    out().println("removed " + entries(removed.get()) + " of " + collection);
    out().flush();
    return ExitCode.DONE;
  }

  private void count(String kinds, String name, ProgressLine progress)
      throws NotReachableException, ApiException {
    Pages.read(
        api(),
        path(kinds, name),
        page -> {
          List<String> keys = keys(page);
          total += keys.size();
          lastKey = keys.isEmpty() ? lastKey : keys.get(keys.size() - 1);
          progress.report(() -> "counting: " + entries(total));
          return true;
        });
  }

  private void removeAll(String kinds, String name, ProgressLine progress)
      throws NotReachableException, ApiException {
    ApiClient api = api();
    Pages.read(
        api,
        path(kinds, name),
        page -> {
          List<String> keys = keys(page);
          ParallelRequests.send(
              keys,
              (key, connection) -> {
                remove(api.over(connection), path(kinds, name, key));
                progress.report(() -> "removing: " + removed + " of " + entries(total));
              });
          return keys.isEmpty() || keys.get(keys.size() - 1).compareTo(lastKey) < 0;
        });
  }

  private void remove(ApiClient api, String path) throws NotReachableException, ApiException {
    try {
      api.send("DELETE", path, new byte[0]);
      removed.incrementAndGet();
    } catch (ApiException e) {
      // An entry that has expired or was removed since it was listed is no failure.
      if (e.status() != HttpURLConnection.HTTP_NOT_FOUND) {
        throw e;
      }
    }
  }

  private static List<String> keys(JsonNode page) {
    return page.isArray()
        ? page.valueStream().map(element -> element.asString("")).toList()
        : List.copyOf(page.propertyNames());
  }
}
