package dev.starling.server.http;

import dev.starling.server.http.endpoint.Endpoints;
import dev.starling.server.http.endpoint.EventsEndpoint;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.HttpSocket;
import dev.starling.server.http.transport.LimitCounters;
import dev.starling.server.http.transport.Owner;
import dev.starling.server.http.transport.Tokens;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.FakeSwarm;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** An HTTP server with a {@link FakeSwarm} on a free port, and methods to query it. */
public final class Api implements AutoCloseable {
  /** Allows reading if there is another token. */
  static final String READ_TOKEN = "r3ad-token";

  /** Reads responses, independent of how they were written. */
  static final JsonMapper MAPPER = JsonMapper.builder().build();

  final FakeSwarm swarm = new FakeSwarm();
  final NodeHandle handle;
  private final HttpSocket socket;
  private final ApiServer server;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private Api(NodeHandle handle, @Nullable String token, Duration idleTimeout) throws IOException {
    this.handle = handle;
    socket = HttpSocket.bind("127.0.0.1", 0);
    Tokens tokens = token == null ? null : Tokens.of(token);
    Tokens readTokens = token == null ? null : Tokens.of(READ_TOKEN);
    server =
        ApiServer.start(
            socket,
            new ApiServer.Settings(
                tokens, readTokens, token == null ? Owner.of(socket) : null, null, idleTimeout),
            handle);
  }

  public static Api started() throws IOException {
    return started(null);
  }

  static Api started(@Nullable String token) throws IOException {
    return started(token, ApiServer.Settings.DEFAULT_IDLE_TIMEOUT);
  }

  public static Api started(@Nullable String token, Duration idleTimeout) throws IOException {
    Api api = new Api(new NodeHandle(NodeHandle.Receiver.SERVER), token, idleTimeout);
    api.handle.started(api.swarm);
    return api;
  }

  /** Creates a server for a real node. */
  static Api of(Swarm node, @Nullable String token) throws IOException {
    Api api =
        new Api(
            new NodeHandle(NodeHandle.Receiver.SERVER),
            token,
            ApiServer.Settings.DEFAULT_IDLE_TIMEOUT);
    api.handle.started(node);
    return api;
  }

  /** Creates a server whose node has not started. Requests wait for it up to {@code patience}. */
  static Api starting(Duration patience) throws IOException {
    return new Api(
        new NodeHandle(NodeHandle.Receiver.SERVER, patience),
        null,
        ApiServer.Settings.DEFAULT_IDLE_TIMEOUT);
  }

  public URI url() {
    return URI.create(server.url());
  }

  HttpResponse<String> get(String path, String... headers)
      throws IOException, InterruptedException {
    return send("GET", path, "", headers);
  }

  CompletableFuture<HttpResponse<String>> getLater(String path) {
    return client.sendAsync(
        HttpRequest.newBuilder(url().resolve(path)).build(), BodyHandlers.ofString());
  }

  HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
    return send(method, path, "");
  }

  HttpResponse<String> send(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  /** Sends these lines, and returns the response until the server closes the connection. */
  public String raw(String... lines) throws IOException {
    try (Socket connection = connect()) {
      String request = String.join("\r\n", lines) + "\r\nConnection: close\r\n\r\n";
      connection.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      InputStream in = connection.getInputStream();
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  Socket connect() throws IOException {
    return new Socket("127.0.0.1", socket.port());
  }

  static Endpoints endpoints(NodeHandle node) {
    LimitCounters limits = new LimitCounters();
    return new Endpoints(node, new EventsEndpoint(node, Duration.ofSeconds(1), limits), limits);
  }

  /** Returns how often a limit was exceeded, according to {@code /metrics}. */
  public double timesExceeded(String limit) throws IOException, InterruptedException {
    String name = "starling_http_limit_exceeded_total{limit=\"" + limit + "\"} ";
    String line =
        get("/metrics")
            .body()
            .lines()
            .filter(each -> each.startsWith(name))
            .findAny()
            .orElseThrow();
    return Double.parseDouble(line.substring(name.length()));
  }

  public int openStreams() {
    return server.openStreams();
  }

  @Override
  public void close() {
    handle.leaving();
    server.close();
  }
}
