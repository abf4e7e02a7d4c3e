package dev.starling.app.cli.data;

import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.client.AnyJson;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.app.client.Pages;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * Removes the entries of a map or set in batches. No route removes a whole collection, because an
 * empty variable in place of a key would then erase it.
 */
abstract class ClearCommand extends SharedCommand {
  static final String DETAILS =
      "This is not atomic: readers see them go one by one, and what is written meanwhile may stay."
          + " After an interruption, run the command again.";

  /** However its keys are escaped, such a request is below the 1 MiB that proxies accept. */
  private static final int BATCH_KEYS = 500;

  @Option(
      names = "--yes",
      description =
          "Remove them on all nodes. Otherwise the command only prints their number, and exits with"
              + " 1 if there are any.")
  private boolean yes;

  private final AtomicLong removed = new AtomicLong();
  private long total;

  /** Becomes false behind a proxy that refuses the size of a batch. */
  private boolean takesBatches = true;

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
    ApiClient api = api().keepingConnections();
    Runnable report = () -> progress.report(() -> "removing: " + removed + " of " + entries(total));
    Pages.read(
        api,
        path(kinds, name),
        page -> {
          List<String> keys = keys(page);
          int done = removeBatches(api, path(kinds, name), keys, report);
          ParallelRequests.send(
              keys.subList(done, keys.size()),
              key -> {
                remove(api, path(kinds, name, key));
                report.run();
              });
          return keys.isEmpty() || keys.get(keys.size() - 1).compareTo(lastKey) < 0;
        });
  }

  /** Returns how many of the keys it has sent, which is all unless a proxy refuses batches. */
  private int removeBatches(ApiClient api, String path, List<String> keys, Runnable report)
      throws NotReachableException, ApiException {
    int done = 0;
    try {
      while (takesBatches && done < keys.size()) {
        List<String> batch = keys.subList(done, Math.min(done + BATCH_KEYS, keys.size()));
        byte[] body = AnyJson.MAPPER.writeValueAsBytes(Map.of("remove", batch));
        removed.addAndGet(api.send("POST", path, body).asLong(0));
        done += batch.size();
        report.run();
      }
    } catch (ApiException e) {
      // A proxy with a small limit for bodies also lets single keys pass.
      if (e.status() != HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
        throw e;
      }
      takesBatches = false;
    }
    return done;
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
