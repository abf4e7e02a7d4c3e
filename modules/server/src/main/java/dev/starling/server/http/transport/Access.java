package dev.starling.server.http.transport;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.callback.BackgroundLogger;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Access control for requests. Rejects requests from web pages of other origins. Without a token
 * the node serves only its {@link Owner} on the loopback interface, and {@code Host} must be a
 * loopback name, which prevents DNS rebinding. With a token any {@code Host} is accepted, since a
 * foreign page does not know the token. A second token can allow reading only.
 */
public final class Access {
  private static final Pattern PORT = Pattern.compile(":\\d{1,5}$");

  /** Origins whose host no foreign name server can point to this node. */
  private static final Pattern FIXED_ORIGIN =
      Pattern.compile("https?://(localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+])(:\\d{1,5})?");

  private static final System.Logger LOG = BackgroundLogger.of(Access.class.getName());

  private final @Nullable Tokens forAll;
  private final @Nullable Tokens forReading;
  private final @Nullable Owner owner;
  private final int port;
  private final AtomicBoolean warnedOfProxy = new AtomicBoolean();

  /** The requests in progress that a token has admitted. */
  private final Set<Exchange> admitted = new HashSet<>();

  /**
   * @param tokens allow all requests
   * @param readTokens allow only GET and HEAD requests
   * @param owner null if there are tokens
   * @param port the port at which the node listens
   */
  public Access(
      @Nullable Tokens tokens, @Nullable Tokens readTokens, @Nullable Owner owner, int port) {
    this.forAll = tokens;
    this.forReading = readTokens;
    this.owner = owner;
    this.port = port;
  }

  /**
   * Checks a request.
   *
   * @param endpoints those at the path of the request
   * @throws ApiError if the request is refused
   */
  public void check(Exchange exchange, List<Endpoint> endpoints) {
    boolean isGuarded = endpoints.stream().noneMatch(Endpoint::openToLocalUsers);
    String host = String.valueOf(exchange.host()).toLowerCase(Locale.ROOT);
    // The files of the dashboard are no secret, and browsers load them without its header.
    if (!exchange.path().startsWith("/ui/")) {
      checkOrigin(exchange, host);
    }
    if (isGuarded) {
      checkSite(exchange);
    }
    if (owner != null) {
      // Load balancers send health checks with any Host header, or without one.
      if (!exchange.isHealthCheck()) {
        checkLoopback(host);
        if (isGuarded) {
          owner.check(exchange);
          noticeProxy(exchange, host);
        }
      }
    } else if (endpoints.stream().noneMatch(Endpoint::open)) {
      checkToken(exchange);
    }
  }

  /** A page can load an address as a script, an image or a frame, which sends no {@code Origin}. */
  private static void checkSite(Exchange exchange) {
    String site = exchange.header("Sec-Fetch-Site");
    if ("cross-site".equals(site) || "same-site".equals(site)) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "A page of another origin may not ask this node; open the page from this node, or type the address.");
    }
  }

  /**
   * A proxy may replace {@code Host}. Then the browser vouches for a page: it sets {@code
   * Sec-Fetch-Site} itself, and lets only pages of the same origin add a header, because this node
   * approves no preflight. After DNS rebinding, a foreign page has the same origin. But it has a
   * domain name, no token, and no HTTPS, without which there is no {@code Sec-Fetch-Site}.
   */
  private void checkOrigin(Exchange exchange, String host) {
    String sent = exchange.header("Origin");
    if (sent == null || "same-origin".equals(exchange.header("Sec-Fetch-Site"))) {
      return;
    }
    String origin = sent.toLowerCase(Locale.ROOT);
    if (isOriginOf(host, origin)) {
      return;
    }
    String forwardedHost = exchange.header("X-Forwarded-Host");
    if (exchange.header("Starling-Page") == null
        && (forwardedHost == null || !isOriginOf(forwardedHost, origin))) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "A page of another origin (%s) may not ask this node; open the page from this node, or let the proxy forward the Host header."
              .formatted(sent));
    }
    if (owner != null && !FIXED_ORIGIN.matcher(origin).matches()) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "A page at %s needs HTTPS or a token; start the node with --http-token.".formatted(sent));
    }
  }

  private static boolean isOriginOf(String host, String origin) {
    return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
  }

  /** Only warns, because the proxy may authenticate its clients itself. */
  private void noticeProxy(Exchange exchange, String host) {
    boolean isOwnPort = host.endsWith(":" + port) || (port == 80 && !host.matches(".*:\\d+"));
    if (owner instanceof Owner.BySocket
        && (exchange.looksForwarded() || !isOwnPort)
        && !warnedOfProxy.getAndSet(true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "an HTTP request seems to come through a proxy or tunnel, and this node has no token:"
              + " everybody who can use the proxy can read and change all data; set --http-token");
    }
  }

  private static void checkLoopback(String host) {
    if (!Addresses.isLoopback(PORT.matcher(host).replaceFirst(""))) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "Without a token only localhost and loopback addresses are served; ask for one of those,"
              + " or start the node with --http-token.");
    }
  }

  /** Returns whether a request has the token for writing, on a node that also has readers. */
  public boolean outranksReaders(Exchange exchange) {
    return forReading != null && isToken(forAll, exchange.token());
  }

  /**
   * Synchronized, so that {@link #endRevoked} finds each request that a former token has passed.
   */
  private synchronized void checkToken(Exchange exchange) {
    String token = exchange.token();
    if (isToken(forAll, token)) {
      admitted.add(exchange);
      return;
    }
    if (!isToken(forReading, token)) {
      exchange.header("WWW-Authenticate", "Bearer");
      throw new ApiError(
          HttpStatus.UNAUTHORIZED,
          "Send the header \"Authorization: Bearer TOKEN\" with the token of --http-token.");
    }
    if (!exchange.onlyReads()) {
      throw new ApiError(
          HttpStatus.FORBIDDEN, "This token only allows reading; use that of --http-token.");
    }
    exchange.restrictToReading();
    admitted.add(exchange);
  }

  /** Called when a request has ended. */
  public synchronized void forget(Exchange exchange) {
    admitted.remove(exchange);
  }

  /**
   * Closes the connection of each request, such as a stream or a wait, whose token no longer allows
   * what it allowed at first. An error would claim that a waiting change has not been made.
   */
  public synchronized void endRevoked() {
    for (Exchange exchange : List.copyOf(admitted)) {
      String token = exchange.token();
      if (!isToken(forAll, token) && (exchange.mayChange() || !isToken(forReading, token))) {
        var _ = exchange.abort();
      }
    }
  }

  private static boolean isToken(@Nullable Tokens accepted, String given) {
    return accepted != null && accepted.contain(given);
  }
}
