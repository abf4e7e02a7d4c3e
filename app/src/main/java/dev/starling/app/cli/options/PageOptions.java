package dev.starling.app.cli.options;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.app.client.Pages;
import dev.starling.erldist.input.ShellWord;
import dev.starling.server.json.PathId;
import java.io.PrintWriter;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Options that select a part of a list. The node filters, and sends the list in pages. */
public final class PageOptions {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Only keys, ids or names that begin with this text.")
  private String prefix = "";

  @Option(
      names = "--search",
      paramLabel = "TEXT",
      description = "Only entries whose key or value contains this text, in any case.")
  private String search = "";

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      converter = Count.class,
      description = "Print at most this many, and how to continue (default: all).")
  private @Nullable Integer limit;

  @Option(
      names = "--after",
      paramLabel = "KEY",
      description = "Continue after this key, as a run with --limit has printed it.")
  private @Nullable String after;

  /** Returns whether the user has asked for less than the whole list. */
  public boolean selectsAPart() {
    return skipsEntries() || limit != null;
  }

  /** Returns whether the user has asked for something else than the first entries. */
  public boolean skipsEntries() {
    return !prefix.isEmpty() || !search.isEmpty() || after != null;
  }

  /** Returns the most entries that the user wants. */
  public int limit() {
    return limit == null ? Integer.MAX_VALUE : limit;
  }

  /**
   * Reads the list at {@code path} one page at a time.
   *
   * @param pages prints a page, and returns the number of its entries
   */
  public void read(ApiClient api, String path, PrintWriter err, ToIntFunction<JsonNode> pages)
      throws NotReachableException, ApiException {
    readAnswers(api, path, err, page -> pages.applyAsInt(page.body()));
  }

  /** Same as {@link #read}, with the headers of each page. */
  public void readAnswers(
      ApiClient api, String path, PrintWriter err, ToIntFunction<ApiClient.Response> pages)
      throws NotReachableException, ApiException {
    int left = limit();
    String position = after;
    do {
      String target = path + (path.contains("?") ? "&" : "?") + query(left, position);
      ApiClient.Response page = api.request("GET", target, new byte[0]);
      left -= pages.applyAsInt(page);
      position = Pages.next(page, position);
    } while (position != null && left > 0);
    if (position != null) {
      err.println("there may be more; continue with --after=" + ShellWord.of(position));
      err.flush();
    }
  }

  private String query(int left, @Nullable String position) {
    return "limit="
        + Math.min(left, Pages.MAX_SIZE)
        + (prefix.isEmpty() ? "" : "&prefix=" + PathId.encode(prefix))
        + (search.isEmpty() ? "" : "&search=" + PathId.encode(search))
        + (position == null ? "" : "&after=" + PathId.encode(position));
  }
}
