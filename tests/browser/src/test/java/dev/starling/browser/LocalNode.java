package dev.starling.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.support.Ports;
import dev.starling.server.http.ApiServer;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.HttpSocket;
import dev.starling.server.http.transport.Owner;
import dev.starling.server.http.transport.Tokens;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real node with an inbox in this JVM. It keeps its HTTP port through restarts. */
final class LocalNode implements AutoCloseable {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private record Run(Swarm swarm, NodeHandle handle, ApiServer server) {}

  private final Supplier<SwarmBuilder> settings;
  private final @Nullable Path tokenFile;
  private final int port = Ports.free();
  private String token = "the-first-token";
  private volatile Run run;

  LocalNode(Supplier<SwarmBuilder> settings) throws IOException {
    this(settings, null);
  }

  /** Starts a node that writes its token to a file, and requires it. */
  LocalNode(Supplier<SwarmBuilder> settings, @Nullable Path tokenFile) throws IOException {
    this.settings = settings;
    this.tokenFile = tokenFile;
    this.run = start();
  }

  /** Returns the settings of a node that finds those with the same port for EPMD. */
  static SwarmBuilder named(String name, int epmdPort) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("browser-tests")
        .epmdPort(epmdPort)
        .leaveTimeout(Duration.ofMillis(500));
  }

  private Run start() throws IOException {
    HttpSocket socket = HttpSocket.bind("127.0.0.1", port);
    Tokens tokens = tokenFile == null ? null : Tokens.inFile(Files.writeString(tokenFile, token));
    Owner owner = tokens == null ? Owner.of(socket) : null;
    Duration idleTimeout = ApiServer.Settings.DEFAULT_IDLE_TIMEOUT;
    NodeHandle handle = new NodeHandle(NodeHandle.Receiver.CLIENT);
    ApiServer server =
        ApiServer.start(
            socket, new ApiServer.Settings(tokens, null, owner, null, idleTimeout), handle);
    Swarm swarm = handle.host(settings.get()::start);
    handle.started(swarm);
    return new Run(swarm, handle, server);
  }

  Swarm swarm() {
    return run.swarm();
  }

  void connect(Swarm other) {
    swarm().connect(other.self().name()).toCompletableFuture().join();
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  String token() {
    return token;
  }

  /** Replaces the token in its file. The node reads it at once, in place of within 15 s. */
  void replaceToken() throws IOException {
    token += "x";
    Files.writeString(tokenFile, token);
    run.server().refresh();
  }

  void restart() throws IOException {
    close();
    run = start();
  }

  JsonNode get(String path) {
    return call("GET", path, "");
  }

  void put(String path, String json) {
    call("PUT", path, json);
  }

  /** Makes a request that must succeed. */
  JsonNode call(String method, String path, String json) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .header("Authorization", "Bearer " + token)
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build();
    HttpResponse<String> answer =
        CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    assertEquals(2, answer.statusCode() / 100, answer.body());
    return JsonMapper.shared().readTree(answer.body());
  }

  @Override
  public void close() {
    run.handle().leaving();
    run.swarm().close();
    run.server().close();
  }
}
