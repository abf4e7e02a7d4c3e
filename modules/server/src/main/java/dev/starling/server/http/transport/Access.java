package dev.starling.server.http.transport;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Access control for requests. Rejects requests from web pages of other origins, by their {@code
 * Origin} header. Without a token the node serves only the loopback interface, and {@code Host}
 * must be a loopback name, which prevents DNS rebinding. With a token any {@code Host} is accepted,
 * since a foreign page does not know the token. A second token can allow reading only.
 */
public final class Access {
  private static final String SCHEME = "Bearer ";
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

  private static final Set<String> READING = Set.of("GET", "HEAD");

  private final @Nullable Tokens forAll;
  private final @Nullable Tokens forReading;

  /**
   * @param tokens allow all requests
   * @param readTokens allow only GET and HEAD requests
   */
  public Access(@Nullable Tokens tokens, @Nullable Tokens readTokens) {
    this.forAll = tokens;
    this.forReading = readTokens;
  }

  /**
   * Checks a request.
   *
   * @param open whether the endpoint requires no token
   * @throws ApiError if the request is refused
   */
  public void check(Exchange exchange, boolean open) {
    String host = String.valueOf(exchange.host()).toLowerCase(Locale.ROOT);
    checkOrigin(exchange.header("Origin"), host);
    if (forAll == null && forReading == null) {
      // Load balancers send health checks with any Host header, or without one.
      if (!exchange.isHealthCheck()) {
        checkLoopback(host);
      }
    } else if (!open) {
      checkToken(exchange);
    }
  }

  private static void checkOrigin(@Nullable String origin, String host) {
    if (origin == null) {
      return;
    }
    String lower = origin.toLowerCase(Locale.ROOT);
    if (!lower.equals("http://" + host) && !lower.equals("https://" + host)) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "A page of another origin (%s) may not ask this node; open the page from this node."
              .formatted(origin));
    }
  }

  private static void checkLoopback(String host) {
    if (!LOOPBACK_HOST.matcher(host).matches()) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "Without a token only localhost and loopback addresses are served; ask for one of those,"
              + " or start the node with --http-token.");
    }
  }

  private void checkToken(Exchange exchange) {
    String given = String.valueOf(exchange.header("Authorization"));
    boolean bearer = given.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    String token = bearer ? given.substring(SCHEME.length()).strip() : "";
    if (isToken(forAll, token)) {
      return;
    }
    if (!isToken(forReading, token)) {
      exchange.header("WWW-Authenticate", "Bearer");
      throw new ApiError(
          HttpStatus.UNAUTHORIZED,
          "Send the header \"Authorization: Bearer TOKEN\" with the token of --http-token.");
    }
    if (!READING.contains(exchange.method())) {
      throw new ApiError(
          HttpStatus.FORBIDDEN, "This token only allows reading; use that of --http-token.");
    }
  }

  private static boolean isToken(@Nullable Tokens accepted, String given) {
    return accepted != null && accepted.contain(given);
  }
}
