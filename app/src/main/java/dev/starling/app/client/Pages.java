package dev.starling.app.client;

import dev.starling.server.json.PathId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Follows the pages of a list. */
public final class Pages {
  /** The most entries that a node puts on one page. */
  public static final int MAX_SIZE = 10_000;

  private static final Pattern NEXT = Pattern.compile("[?&]after=([^&>]*)>; rel=\"next\"");

  /** Receives the pages of a list. */
  public interface Reader {
    /** Returns whether the next page is wanted. */
    boolean read(JsonNode page) throws NotReachableException, ApiException;
  }

  private Pages() {}

  /** Reads the list at {@code path}, which has no query. */
  public static void read(ApiClient api, String path, Reader reader)
      throws NotReachableException, ApiException {
    String position = null;
    do {
      String after = position == null ? "" : "&after=" + PathId.encode(position);
      ApiClient.Response page =
          api.request("GET", path + "?limit=" + MAX_SIZE + after, new byte[0]);
      position = reader.read(page.body()) ? next(page, position) : null;
    } while (position != null);
  }

  /**
   * Returns where the next page begins; null on the last one.
   *
   * @param former where this page began
   */
  public static @Nullable String next(ApiClient.Response page, @Nullable String former)
      throws ApiException {
    Matcher next = NEXT.matcher(page.header("Link"));
    String position = next.find() ? PathId.decode(next.group(1)) : null;
    if (position != null && position.equals(former)) {
      throw new ApiException("the server sends the same page again; is a cache in between?");
    }
    return position;
  }
}
