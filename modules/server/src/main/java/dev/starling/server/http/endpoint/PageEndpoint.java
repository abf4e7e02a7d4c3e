package dev.starling.server.http.endpoint;

import dev.starling.erldist.support.Sha256;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.MediaTypes;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the static files of the dashboard. They contain no data of the swarm, so they need no
 * token; the scripts use the token when they request data. The content security policy allows
 * connections to this node only, and forbids inline scripts and the conversion of text to markup.
 */
record PageEndpoint(String path) implements Endpoint {
  private static final String START = "/";
  private static final String FOLDER = "/ui/";
  private static final String START_FILE = "index.html";
  private static final String RESOURCES = "/dev/starling/server/web/";

  /** No slashes and a single dot, which prevents path traversal. */
  private static final Pattern FILE = Pattern.compile("[a-z][a-z0-9-]*\\.([a-z]+)");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  private static final String POLICY =
      String.join(
          "; ",
          "default-src 'none'",
          "script-src 'self'",
          "style-src 'self'",
          "img-src 'self'",
          "connect-src 'self'",
          "base-uri 'none'",
          "form-action 'none'",
          "frame-ancestors 'none'",
          "require-trusted-types-for 'script'",
          "trusted-types 'none'");

  static List<Endpoint> all() {
    return List.of(new PageEndpoint(START), new PageEndpoint(FOLDER + "{file}"));
  }

  @Override
  public boolean open() {
    return true;
  }

  /** The type depends on the file. */
  @Override
  public String produces() {
    return MediaTypes.ANY;
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    String file = path.equals(START) ? START_FILE : exchange.path().substring(FOLDER.length());
    String type = type(file);
    byte[] content = type == null ? null : read(file);
    if (type == null || content == null) {
      throw new ApiError(
          HttpStatus.NOT_FOUND, "The dashboard has no such file; it begins at " + START);
    }
    exchange
        .header("Content-Security-Policy", POLICY)
        .header("X-Content-Type-Options", "nosniff")
        .header("Referrer-Policy", "no-referrer")
        .header("Cross-Origin-Opener-Policy", "same-origin")
        .header("Cache-Control", "no-cache");
    String tag = tag(content);
    exchange.header("ETag", tag);
    if (tag.equals(exchange.header("If-None-Match"))) {
      exchange.status(HttpStatus.NOT_MODIFIED);
    } else {
      exchange.contentType(type).result(content);
    }
  }

  private static @Nullable String type(String file) {
    var matcher = FILE.matcher(file);
    return matcher.matches() ? TYPES.get(matcher.group(1)) : null;
  }

  private static byte @Nullable [] read(String file) throws IOException {
    try (InputStream in = PageEndpoint.class.getResourceAsStream(RESOURCES + file)) {
      return in == null ? null : in.readAllBytes();
    }
  }

  private static String tag(byte[] content) {
    return '"' + HexFormat.of().formatHex(Sha256.of(content), 0, 16) + '"';
  }
}
