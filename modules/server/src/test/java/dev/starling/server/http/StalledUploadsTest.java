package dev.starling.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that stop in the middle of a body. */
@Tag("slow")
@Timeout(25) // Less than the idle timeout, which would end a stall.
class StalledUploadsTest {
  private static final String TOKEN = "Bearer t0ken";
  private static final String LARGE = "\"" + "x".repeat(30_000) + "\"";

  private final Swarm node =
      Swarm.builder()
          .name("stalled@127.0.0.1")
          .cookie("x")
          .epmd(EpmdMode.NONE)
          .quorum(Quorum.ONE)
          .discoveryGrace(ofMillis(1))
          .start();
  private final Api api;
  private final List<Socket> stalled = new ArrayList<>();

  StalledUploadsTest() throws IOException {
    api = Api.of(node, "t0ken");
  }

  @AfterEach
  void close() throws IOException {
    for (Socket socket : stalled) {
      socket.close();
    }
    api.close();
    node.close();
  }

  /** Sends a PUT up to the first byte of its body. The node has read the head when this returns. */
  private void stall(String... headers) throws IOException {
    Socket socket = api.connect();
    stalled.add(socket);
    send(
        socket,
        "PUT /api/v1/maps/m/stalled%s HTTP/1.1\r\nHost: h\r\nAuthorization: %s\r\nExpect: 100-continue\r\n%s\r\n\r\n1"
            .formatted(stalled.size(), TOKEN, String.join("\r\n", headers)));
    byte[] interim = "HTTP/1.1 100 Continue\r\n\r\n".getBytes(UTF_8);
    assertArrayEquals(interim, socket.getInputStream().readNBytes(interim.length));
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  private static String status(Socket socket) throws IOException {
    return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
  }

  private int put(String key, String value, boolean conditional)
      throws IOException, InterruptedException {
    String header = conditional ? "If-None-Match" : "Accept";
    return api.send(
            "PUT",
            "/api/v1/maps/m/" + key,
            value,
            "Authorization",
            TOKEN,
            header,
            conditional ? "*" : "*/*")
        .statusCode();
  }

  private void assertSmallRequestsPass() throws IOException, InterruptedException {
    String small = "\"" + "x".repeat(4_000) + "\"";
    assertEquals(204, put("plain", small, false));
    assertEquals(2, put("conditional", small, true) / 100);
    assertEquals(200, api.get("/api/v1/maps/m/plain", "Authorization", TOKEN).statusCode());
  }

  @ParameterizedTest
  @CsvSource({
    "Content-Length: 2, If-None-Match: *",
    "Content-Length: 2, Accept: */*",
    "Transfer-Encoding: chunked, If-None-Match: *"
  })
  void aSmallBodyTakesNoThreadOrPlaceUntilItHasArrived(String length, String header)
      throws Exception {
    for (int i = 0; i < 150; i++) {
      stall(length, header);
    }
    assertSmallRequestsPass();

    send(stalled.getFirst(), length.startsWith("Content") ? "7" : "\r\n1\r\n1\r\n7\r\n0\r\n\r\n");
    assertTrue(status(stalled.getFirst()).startsWith("HTTP/1.1 20"));
    assertEquals(Optional.of(17), node.map("m", String.class, Integer.class).get("stalled1"));
  }

  @Test
  void aSmallBodyMayComeInThousandsOfChunksAndAMalformedOneIsRefused() throws Exception {
    stall("Transfer-Encoding: chunked");
    send(stalled.getFirst(), "\r\n7\r\n" + "1\r\n \r\n".repeat(20_000) + "0\r\n\r\n");
    assertEquals("HTTP/1.1 204", status(stalled.getFirst()));

    stall("Transfer-Encoding: chunked");
    send(stalled.getLast(), "\r\n7\r\nno size\r\n");
    assertEquals("HTTP/1.1 400", status(stalled.getLast()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void aLargeBodyThatStallsDelaysNoSmallRequestAndGivesWayToOthers(boolean conditional)
      throws Exception {
    for (int i = 0; i < 64; i++) {
      stall("Content-Length: 30000", conditional ? "If-None-Match: *" : "Accept: */*");
    }
    assertSmallRequestsPass();

    Await.until("an upload passes", () -> put("large", LARGE, conditional) / 100 == 2);
    List<String> statuses = new ArrayList<>();
    Await.until(
        "a stalled client has given way",
        () -> {
          for (Socket socket : answered()) {
            statuses.add(status(socket));
          }
          return statuses.contains("HTTP/1.1 408");
        });
  }

  private List<Socket> answered() throws IOException {
    List<Socket> ready = new ArrayList<>();
    for (Socket socket : stalled) {
      if (socket.getInputStream().available() >= "HTTP/1.1 200".length()) {
        ready.add(socket);
      }
    }
    return ready;
  }

  @Test
  @Tag("full")
  void aClientMayPauseWhileNobodyWaits() throws Exception {
    stall("Content-Length: 30000");
    Thread.sleep(2_500); // Longer than the patience of the node.
    send(stalled.getFirst(), " ".repeat(29_999));
    assertEquals("HTTP/1.1 204", status(stalled.getFirst()));
  }
}
