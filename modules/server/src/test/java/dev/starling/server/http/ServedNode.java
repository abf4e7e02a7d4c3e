package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/** A real node with an inbox and both tokens. */
final class ServedNode implements AutoCloseable {
  static final String NAME = "t@127.0.0.1";
  static final String PEER = "peer@127.0.0.2";
  static final String TOKEN = "wr1te-token";

  final Swarm swarm;
  private final int port = Ports.free();
  final SwarmServer server;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  ServedNode(UnaryOperator<SwarmBuilder> settings) {
    swarm = settings.apply(builder(NAME)).start();
    server =
        SwarmServer.builder(swarm)
            .http("127.0.0.1:0")
            .token(TOKEN)
            .readToken(Api.READ_TOKEN)
            .inbox()
            .start();
  }

  SwarmBuilder builder(String name) {
    return Swarm.builder()
        .quorum(Quorum.ONE)
        .name(name)
        .cookie("x")
        .epmd(EpmdMode.NONE)
        .distPort(port)
        .leaveTimeout(Duration.ofSeconds(1));
  }

  /** Starts a second node, and connects this one to it. */
  Swarm startPeer(UnaryOperator<SwarmBuilder> settings) {
    Swarm peer = settings.apply(builder(PEER)).start();
    swarm.connect(PEER).toCompletableFuture().join();
    return peer;
  }

  /**
   * Starts a request.
   *
   * @param call the method and the path, which is below /api/v1 unless it begins with a slash
   */
  <T> CompletableFuture<HttpResponse<T>> start(
      String token, String call, String body, HttpResponse.BodyHandler<T> reader) {
    String[] parts = call.split(" ", 2);
    return client.sendAsync(
        HttpRequest.newBuilder(server.url().resolve("/api/v1/").resolve(parts[1]))
            .header("Authorization", "Bearer " + token)
            .method(parts[0], HttpRequest.BodyPublishers.ofString(body))
            .build(),
        reader);
  }

  CompletableFuture<HttpResponse<String>> start(String call, String body) {
    return start(TOKEN, call, body, HttpResponse.BodyHandlers.ofString());
  }

  JsonNode callWith(String token, int status, String call, String body) {
    HttpResponse<String> answer =
        start(token, call, body, HttpResponse.BodyHandlers.ofString()).join();
    assertEquals(status, answer.statusCode(), call + ": " + answer.body());
    return Api.MAPPER.readTree(answer.body());
  }

  JsonNode call(int status, String call, String body) {
    return callWith(TOKEN, status, call, body);
  }

  JsonNode get(String path) {
    return call(200, "GET " + path, "");
  }

  /** Returns the first message of the inbox, once there is one. */
  JsonNode next() {
    return get("inbox?wait=1m&limit=1").get(0);
  }

  void delete(JsonNode message) {
    call(204, "DELETE inbox/" + message.get("id").asString(), "");
  }

  void assertRefused(int status, String words, String call, String body) {
    String detail = call(status, call, body).get("detail").asString();
    assertTrue(detail.contains(words), detail);
  }

  /** Returns a message to this node itself. */
  static String message(String priority, int body) {
    return "{\"to\":\"%s\",\"priority\":\"%s\",\"body\":%s}".formatted(NAME, priority, body);
  }

  @Override
  public void close() {
    server.close();
    swarm.close();
  }
}
