package dev.starling.server.http;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.server.http.endpoint.Endpoints;
import dev.starling.server.http.endpoint.EventsEndpoint;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.Access;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpListener;
import dev.starling.server.http.transport.HttpSocket;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.HttpsFiles;
import dev.starling.server.http.transport.LimitCounters;
import dev.starling.server.http.transport.MediaTypes;
import dev.starling.server.http.transport.Owner;
import dev.starling.server.http.transport.RequestWorkers;
import dev.starling.server.http.transport.Target;
import dev.starling.server.http.transport.Tokens;
import dev.starling.swarm.internal.host.WatchedFile;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.exc.JacksonIOException;

/** The HTTP interface of a node. Runs on its own threads, never on the event loop of the swarm. */
public final class ApiServer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ApiServer.class.getName());
  private static final int MAX_REQUESTS = EventsEndpoint.MAX_READERS + 24;

  /**
   * Settings of an {@link ApiServer}.
   *
   * @param tokens bearer tokens of which clients must send one, null for none
   * @param readTokens bearer tokens that allow only GET requests, null for none
   * @param owner the only client if there are no tokens, and null if there are; the server closes
   *     it
   * @param tls key and certificate of the server, null for plain HTTP
   * @param idleTimeout time without traffic after which a connection is closed
   */
  public record Settings(
      @Nullable Tokens tokens,
      @Nullable Tokens readTokens,
      @Nullable Owner owner,
      @Nullable HttpsFiles tls,
      Duration idleTimeout) {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(15);
    public static final Duration DEFAULT_IDLE_TIMEOUT = Duration.ofSeconds(30);

    /** Reads changed files. */
    private void refresh(NodeHandle node) {
      if (tokens != null) {
        tokens.refresh();
        node.showFailure(WatchedFile.TOKENS, tokens.failure());
      }
      if (readTokens != null) {
        readTokens.refresh();
        node.showFailure(WatchedFile.READ_TOKENS, readTokens.failure());
      }
      if (tls != null) {
        tls.refresh();
        node.showFailure(WatchedFile.HTTPS, tls.failure());
      }
    }
  }

  private final Settings settings;
  private final NodeHandle node;
  private final EventsEndpoint events;
  private final Endpoints endpoints;
  private final @Nullable Owner owner;
  private final Access access;
  private final boolean onlyTls;
  private final RequestWorkers workers;
  private final HttpListener listener;
  private final String url;
  private final int port;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final LogLimiter warnings =
      new LogLimiter(BackgroundLogger.of(LOG.getName()), System::nanoTime);

  private ApiServer(HttpSocket socket, Settings settings, NodeHandle node) {
    this.settings = settings;
    this.node = node;
    this.owner = settings.owner();
    LimitCounters limits = new LimitCounters();
    this.events = new EventsEndpoint(node, settings.idleTimeout().dividedBy(2), limits);
    this.endpoints = new Endpoints(node, events, limits);
    this.access = new Access(settings.tokens(), settings.readTokens(), owner, socket.port());
    this.onlyTls = settings.tls() != null;
    this.url = (onlyTls ? "https://" : "http://") + socket.authority();
    this.port = socket.port();
    this.workers = new RequestWorkers(MAX_REQUESTS, limits, this::handle);
    this.listener =
        new HttpListener(socket, settings.tls(), settings.idleTimeout(), limits, this::admit);
    listener.repeat(() -> workers.runIfFree(this::refresh), Settings.REFRESH_INTERVAL);
  }

  /** Reads changed files, and ends the requests of tokens that no longer count. */
  public void refresh() {
    settings.refresh(node);
    access.endRevoked();
  }

  private void admit(Exchange exchange) {
    if (access.outranksReaders(exchange)) {
      exchange.grantReservedPlaces();
    }
    workers.handle(exchange);
  }

  /** Starts a server for {@code node}. The server takes ownership of {@code socket}. */
  public static ApiServer start(HttpSocket socket, Settings settings, NodeHandle node) {
    return new ApiServer(socket, settings, node);
  }

  /** Returns the URL of the server, such as {@code http://127.0.0.1:4040}. */
  public String url() {
    return url;
  }

  /** Returns the port at which the server listens. */
  public int port() {
    return port;
  }

  /** Returns the number of open event streams. */
  public int openStreams() {
    return events.readers();
  }

  private ChannelFuture handle(Exchange exchange) {
    return perform(exchange, () -> route(exchange)).addListener(end -> access.forget(exchange));
  }

  private ChannelFuture perform(Exchange exchange, Exchange.Step step) {
    try {
      step.run();
      return exchange.end(rest -> perform(exchange, rest));
    } catch (ApiError e) {
      return exchange.fail(e);
    } catch (InterruptedException e) {
      // The server ends.
      return exchange.abort();
    } catch (IOException | JacksonIOException e) {
      LOG.log(System.Logger.Level.DEBUG, "a client has closed its connection", e);
      return exchange.abort();
    } catch (Exception | Error e) {
      LOG.log(System.Logger.Level.ERROR, "request for " + exchange.path() + " failed", e);
      return exchange.fail(
          new ApiError(
              HttpStatus.INTERNAL_SERVER_ERROR, "Internal error of this node; see its log."));
    }
  }

  private void route(Exchange exchange) throws Exception {
    if (onlyTls && !exchange.isSecure()) {
      throw new ApiError(HttpStatus.BAD_REQUEST, "This port serves HTTPS; use https://….");
    }
    List<Endpoint> there = endpoints.at(exchange.target());
    access.check(exchange, there);
    if (there.isEmpty()) {
      throw endpoints.unknownPath(exchange.target());
    }
    // Responses to HEAD are sent without their content.
    String method = exchange.method().equals("HEAD") ? "GET" : exchange.method();
    for (Endpoint endpoint : there) {
      if (endpoint.method().name().equals(method)) {
        requireAcceptable(exchange, endpoint);
        checkTrailingSlash(exchange, endpoint);
        checkIdempotencyKey(exchange, endpoint);
        exchange.handleWith(endpoint);
        logWarnings(exchange, endpoint);
        return;
      }
    }
    List<String> methods = there.stream().map(endpoint -> endpoint.method().name()).toList();
    exchange.header("Allow", String.join(", ", methods).replace("GET", "GET, HEAD"));
    if (!method.equals("OPTIONS")) {
      throw new ApiError(
          HttpStatus.METHOD_NOT_ALLOWED,
          "%s takes %s only.".formatted(exchange.path(), String.join(" or ", methods)));
    }
    there.forEach(Endpoint::checkOptions);
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private static void checkIdempotencyKey(Exchange exchange, Endpoint endpoint) {
    if (!exchange.onlyReads()
        && exchange.header("Idempotency-Key") != null
        && !endpoint.takesIdempotencyKey()) {
      exchange.warn(
          "The header Idempotency-Key is ignored, so a repeat of this request is performed again."
              + " Only POST /api/v1/outbox takes it.");
    }
  }

  /** A proxy that decodes paths turns the key "dir/" into the key "dir" and a trailing slash. */
  private static void checkTrailingSlash(Exchange exchange, Endpoint endpoint) {
    Target target = exchange.target();
    if (!target.hasTrailingSlash()
        || !target.addedSegments().isEmpty()
        || !endpoint.path().endsWith("}")) {
      return;
    }
    String advice = " Remove it, or pass a name or key that ends with a slash as ?segment=.";
    if (!endpoint.ignoresTrailingSlash() || (exchange.looksForwarded() && !exchange.onlyReads())) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "The path ends with a slash, which may be a %2F that a proxy has decoded." + advice);
    }
    exchange.warn("The slash at the end of the path is ignored." + advice);
  }

  /** Few clients show headers, so the log also names a change that did less than it was asked. */
  private void logWarnings(Exchange exchange, Endpoint endpoint) {
    if (!exchange.onlyReads() && !exchange.warnings().isEmpty()) {
      synchronized (warnings) {
        warnings.log(
            endpoint.method(),
            System.Logger.Level.WARNING,
            endpoint.method() + " " + endpoint.path() + ": " + exchange.warnings());
      }
    }
  }

  private static void requireAcceptable(Exchange exchange, Endpoint endpoint) {
    String accept = exchange.header("Accept");
    // Load balancers send arbitrary Accept headers with health checks, and ignore the body.
    if (accept != null
        && !endpoint.open()
        && !endpoint.produces().equals(MediaTypes.ANY)
        && !MediaTypes.namesOnlyErrors(accept)
        && !MediaTypes.accepts(accept, endpoint.produces())) {
      throw new ApiError(
          HttpStatus.NOT_ACCEPTABLE,
          "%s is answered as %s only; accept that."
              .formatted(endpoint.path(), endpoint.produces()));
    }
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    if (owner != null) {
      owner.close(); // While the port is still taken, its token is not that of another node.
    }
    listener.stopAccepting();
    workers.close();
    listener.close();
  }
}
