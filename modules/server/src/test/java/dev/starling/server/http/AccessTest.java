package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.server.http.transport.Tokens;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessTest {
  private static final String TOKEN = "s3cret-token";

  private static Api api;
  private static Api guarded;

  @BeforeAll
  static void start() throws Exception {
    api = Api.started();
    guarded = Api.started(TOKEN);
  }

  @AfterAll
  static void stop() {
    api.close();
    guarded.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "LOCALHOST:9", "127.0.0.1:4040", "127.9.9.9", "[::1]:80"})
  void acceptsLoopbackHosts(String host) throws Exception {
    assertEquals(200, status(api.raw("GET /api/v1/node HTTP/1.1", "Host: " + host)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "evil.example",
        "evil.example:4040",
        "localhost.evil.example",
        "127.0.0.1.evil.example",
        "10.0.0.1:4040",
        "evil.example#localhost",
      })
  void rejectsOtherHosts(String host) throws Exception {
    String response = api.raw("GET /api/v1/node HTTP/1.1", "Host: " + host);

    assertTrue(status(response) == 403 || status(response) == 400, response);
    assertTrue(!response.contains("app@127.0.0.1"), "the response contains no data");
  }

  @Test
  void healthChecksMayNameAnyHost() throws Exception {
    assertEquals(200, status(api.raw("GET /health/live HTTP/1.1", "Host: balancer.example")));
  }

  @Test
  void rejectsRequestsWithoutHost() throws Exception {
    assertEquals(403, status(api.raw("GET /api/v1/node HTTP/1.0")));
  }

  @Test
  void rejectsOtherOrigins() throws Exception {
    String own = api.url().toString();

    assertEquals(200, api.get("/api/v1/node", "Origin", own).statusCode());
    assertEquals(403, api.get("/api/v1/node", "Origin", "http://evil.example").statusCode());
    assertEquals(403, api.get("/api/v1/node", "Origin", "http://127.0.0.1:1").statusCode());
    assertEquals(403, api.get("/api/v1/node", "Origin", "null").statusCode());
    assertEquals(403, api.get("/health/live", "Origin", "http://evil.example").statusCode());
    HttpResponse<String> withToken =
        guarded.get(
            "/api/v1/node", "Origin", "http://evil.example", "Authorization", "Bearer " + TOKEN);
    assertEquals(403, withToken.statusCode());
  }

  @ParameterizedTest
  @ValueSource(strings = {"cross-site", "same-site"})
  void rejectsForeignPagesThatSendNoOrigin(String site) throws Exception {
    assertEquals(403, api.get("/api/v1/node", "Sec-Fetch-Site", site).statusCode());
    assertEquals(403, api.get("/api/v1/no/such/path", "Sec-Fetch-Site", site).statusCode());
    assertEquals(200, api.get("/", "Sec-Fetch-Site", site).statusCode(), "a link to the dashboard");
    HttpResponse<String> typed = api.get("/api/v1/node", "Sec-Fetch-Site", "none");
    assertEquals(200, typed.statusCode());
    assertEquals(List.of("same-origin"), typed.headers().allValues("Cross-Origin-Resource-Policy"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "${shop.admin-token}", "$(HTTP_TOKEN)"})
  void aTokenMustBeASecret(String text, @TempDir Path directory) throws Exception {
    assertThrows(IllegalArgumentException.class, () -> Tokens.of(text));
    Path file = Files.writeString(directory.resolve("tokens"), "old\n");
    Tokens running = Tokens.inFile(file);
    Files.writeString(file, text + "\n");
    running.refresh();
    assertTrue(running.contain("old") && !running.contain(text));
    assertThrows(IOException.class, () -> Tokens.inFile(file));
  }

  @Test
  void requiresTheToken() throws Exception {
    HttpResponse<String> without = guarded.get("/api/v1/node");

    assertEquals(401, without.statusCode());
    assertEquals("Bearer", without.headers().firstValue("WWW-Authenticate").orElse("none"));
    assertTrue(without.body().contains("--http-token"), without.body());
    assertEquals(401, guarded.get("/metrics").statusCode());
    assertEquals(401, guarded.get("/api/v1/events").statusCode());
    assertEquals(401, guarded.get("/no/such/path").statusCode());
    assertEquals(200, guarded.get("/health/live").statusCode());
    assertEquals(200, guarded.get("/health/ready").statusCode());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Bearer s3cret-toke", "Bearer s3cret-token2", "Basic s3cret-token", "Bearer"})
  void rejectsOtherTokens(String header) throws Exception {
    assertEquals(401, guarded.get("/api/v1/node", "Authorization", header).statusCode());
  }

  @Test
  void readTokenOnlyAllowsReading() throws Exception {
    String header = "Authorization: Bearer " + Api.READ_TOKEN;
    for (String path : List.of("/api/v1/node", "/api/v1/overlay", "/metrics")) {
      String response = guarded.raw("GET " + path + " HTTP/1.1", "Host: h", header);
      assertEquals(200, status(response), path);
    }
    for (String request :
        List.of(
            "PUT /api/v1/overlay/entities/x",
            "DELETE /api/v1/overlay/entities/x",
            "POST /api/v1/messages",
            "POST /api/v1/connect",
            "POST /api/v1/topology/promote")) {
      String response = guarded.raw(request + " HTTP/1.1", "Host: h", header, "Content-Length: 0");
      assertEquals(403, status(response), request);
      assertTrue(response.contains("only allows reading"), response);
    }
  }

  @Test
  void acceptsAnyHostWithTheToken() throws Exception {
    String response =
        guarded.raw(
            "GET /api/v1/node HTTP/1.1",
            "Host: starling.example",
            "Authorization: bearer " + TOKEN);

    assertEquals(200, status(response));
    assertEquals(200, guarded.get("/metrics", "Authorization", "Bearer " + TOKEN).statusCode());
  }

  private static int status(String response) {
    return Integer.parseInt(response.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
  }

  @Test
  void aTokenCanBeReplacedInItsFile(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("tokens"), "old\n");
    Tokens tokens = Tokens.inFile(file);
    assertTrue(tokens.contain("old") && !tokens.contain("new") && !tokens.contain(""));

    Files.writeString(file, "old\nnew\n");
    tokens.refresh();
    assertTrue(tokens.contain("old") && tokens.contain("new") && !tokens.contain("old\nnew"));

    Files.writeString(file, "\n");
    tokens.refresh();
    assertTrue(tokens.contain("old"), "an empty file admits nobody, and is a mistake");
    Files.writeString(file, "new");
    tokens.refresh();
    assertTrue(tokens.contain("new") && !tokens.contain("old"));
    assertThrows(IOException.class, () -> Tokens.inFile(directory.resolve("none")));
  }
}
