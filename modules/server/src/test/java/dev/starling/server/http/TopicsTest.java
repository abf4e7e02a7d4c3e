package dev.starling.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.server.json.PathId;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Topic;
import dev.starling.testkit.support.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The calls for topics, on a real node. */
class TopicsTest {
  private static final String TOPICS = "/api/v1/topics";
  private static final String TOKEN = "wr1te-token";
  private static final String SELF = "topics@127.0.0.1";

  private static Swarm swarm;
  private static Api api;

  @BeforeAll
  static void start() throws Exception {
    swarm =
        Swarm.builder().name(SELF).cookie("x").epmd(EpmdMode.NONE).bufferMemory(48 << 20).start();
    api = Api.of(swarm, TOKEN);
  }

  @AfterAll
  static void stop() {
    api.close();
    swarm.close();
  }

  private static JsonNode call(int status, String method, String path, String body, String token)
      throws Exception {
    HttpResponse<String> answer =
        api.send(method, TOPICS + path, body, "Authorization", "Bearer " + token);
    assertEquals(status, answer.statusCode(), answer.body());
    return Api.MAPPER.readTree(answer.body());
  }

  /** A client with the token for reading. HTTP/1.0 spares it the chunks. */
  private static final class Reader implements AutoCloseable {
    private final Socket socket = api.connect();
    private final BufferedReader lines =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));

    Reader(String topic, String headers) throws IOException {
      socket.setSoTimeout(60_000);
      String request =
          "GET %s/%s HTTP/1.0\r\nAuthorization: Bearer %s\r\n%s\r\n"
              .formatted(TOPICS, PathId.encode(topic), Api.READ_TOKEN, headers);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      assertTrue(lines.readLine().contains(" 200 "));
    }

    JsonNode next() throws IOException {
      String line = "";
      while (!line.startsWith("data: ")) {
        line = lines.readLine();
        assertNotNull(line);
      }
      return Api.MAPPER.readTree(line.substring("data: ".length()));
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void aStreamGetsAnyValueAndEndsItsSubscriptionWithItsConnection() throws Exception {
    String name = "a/b ü?";
    String path = "/" + PathId.encode(name);
    assertEquals("{\"outcomes\":[]}", call(200, "POST", path, "1", TOKEN).toString());
    try (Reader reader = new Reader(name, "")) {
      assertEquals(SELF, call(200, "GET", "", "", Api.READ_TOKEN).path(name).path(0).asString());
      for (String json : List.of("null", "\"x\\n\\ndata: 1\"", "{\"a\":[1.5]}")) {
        assertEquals(
            "[{\"node\":\"" + SELF + "\",\"outcome\":\"delivered\",\"reason\":null}]",
            call(200, "POST", path + "?priority=critical", json, TOKEN).get("outcomes").toString());
        JsonNode event = reader.next();
        assertEquals(json, event.get("value").toString());
        assertEquals(SELF, event.path("from").asString());
        assertEquals("critical", event.path("priority").asString());
      }
    }
    Await.until("the subscription ends", () -> !swarm.topics().containsKey(name));
  }

  @Test
  void aSlowClientAndOneThatReconnectsLearnThatTheyMissedMessages() throws Exception {
    try (Reader reader = new Reader("large", "Last-Event-ID: 1\r\n")) {
      assertEquals("reconnected", reader.next().path("cause").asString());
      Topic<String> topic = swarm.topic("large", String.class);
      String large = "x".repeat(500_000);
      int taken = 0;
      while (topic
          .publish(large, Priority.CRITICAL)
          .toCompletableFuture()
          .join()
          .failed()
          .isEmpty()) {
        assertTrue(++taken < 1_000);
      }
      for (int i = 0; i < taken; i++) {
        assertEquals("message", reader.next().path("type").asString());
      }
      JsonNode missed = reader.next();
      assertEquals("slow", missed.path("cause").asString());
      assertEquals(1, missed.path("count").asInt());
    }
  }

  @Test
  void refusesBadRequests() throws Exception {
    call(403, "POST", "/t", "1", Api.READ_TOKEN);
    call(401, "GET", "/t", "", "wrong");
    call(400, "POST", "/t", "not json", TOKEN);
    call(422, "POST", "/t?priority=urgent", "1", TOKEN);
    call(422, "POST", "/t?ack=all", "1", TOKEN);
    call(422, "GET", "/" + "x".repeat(65), "", TOKEN);
    call(413, "POST", "/t", "\"" + "x".repeat(1_023 * 1_024) + "\"", TOKEN);
  }
}
