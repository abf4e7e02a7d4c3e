package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.testkit.support.Await;
import dev.starling.testkit.support.FakeSwarm;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests as sent by probes, proxies, browsers and faulty clients. */
class OtherClientsTest {
  @Test
  @Tag("slow")
  void headEqualsGetWithoutBody() throws Exception {
    try (Api api = Api.started();
        Api starting = Api.starting(Duration.ofMillis(10))) {
      assertEquals(503, starting.get("/health/ready").statusCode());
      for (Api any : List.of(api, starting)) {
        for (Endpoint endpoint : Api.endpoints(any.handle).all()) {
          String path = endpoint.path().replace("{file}", "app.js").replaceAll("\\{[a-z]+}", "any");
          boolean endless = path.matches(any == api ? ".*/(events|topics/any)" : ".*/v1/events");
          if (endpoint.method() == HttpMethod.GET && !(endless && any == api)) {
            HttpResponse<String> head = any.send("HEAD", path);
            HttpResponse<String> get = endless ? head : any.get(path);

            assertEquals(endless ? 200 : get.statusCode(), head.statusCode(), path);
            assertEquals("", head.body(), path);
            assertEquals(
                get.headers().firstValue("Content-Type"),
                head.headers().firstValue("Content-Type"),
                path);
          }
        }
      }
    }
  }

  @Test
  void optionsAndUnknownMethodsReturnAllowedMethods() throws Exception {
    try (Api api = Api.started()) {
      HttpResponse<String> options = api.send("OPTIONS", "/api/v1/messages");
      assertEquals(204, options.statusCode());
      assertEquals("GET, HEAD, POST", options.headers().firstValue("Allow").orElse(""));
      assertEquals(204, api.send("OPTIONS", "/").statusCode());
      for (String method : List.of("PATCH", "PROPFIND", "TRACE", "DELETE", "PUT")) {
        assertEquals(405, api.send(method, "/api/v1/nodes").statusCode(), method);
      }
    }
  }

  @Test
  void aHealthCheckWithOptionsFailsLikeOneWithGet() throws Exception {
    try (Api api = Api.started()) {
      assertEquals(204, api.send("OPTIONS", "/health/ready").statusCode());
      api.handle.leaving();
      assertEquals(503, api.send("OPTIONS", "/health/ready").statusCode());
      assertEquals(204, api.send("OPTIONS", "/health/live").statusCode());
    }
  }

  @Test
  void answersAllKindsOfProbes() throws Exception {
    try (Api api = Api.started();
        Api guarded = Api.started("t0ken")) {
      for (Api any : List.of(api, guarded)) {
        assertEquals(200, any.get("/health/live/").statusCode());
        assertEquals(200, any.get("/health/live", "Accept", "text/html").statusCode());
        assertTrue(any.raw("GET /health/live HTTP/1.0").startsWith("HTTP/1.1 200"));
        assertTrue(any.raw("HEAD /health/ready HTTP/1.0").startsWith("HTTP/1.1 200"));
      }
      String prometheus =
          "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6,"
              + "text/plain;version=1.0.0;q=0.4,*/*;q=0.1";
      assertEquals(200, api.get("/metrics", "Accept", prometheus).statusCode());
    }
  }

  @Test
  void acceptsMessagesOfOneMebibyte() throws Exception {
    try (Api api = Api.started()) {
      api.swarm.nodes = List.of(FakeSwarm.healthy("b@h"));
      for (int length : new int[] {200_000, (1 << 20) - 100}) {
        String body =
            "{\"to\":\"b@h\",\"priority\":\"high\",\"body\":\"" + "x".repeat(length) + "\"}";
        assertEquals(200, api.send("POST", "/api/v1/messages", body).statusCode());
      }
      assertEquals(
          415, api.send("POST", "/api/v1/messages", "{}", "Content-Encoding", "gzip").statusCode());
      String large =
          "{\"to\":\"b@h\",\"priority\":\"high\",\"body\":\"" + "x".repeat(3 << 20) + "\"}";
      assertEquals(413, api.send("POST", "/api/v1/messages", large).statusCode());
    }
  }

  @Test
  @Tag("slow")
  void healthChecksAreNotBlockedByOtherClients() throws Exception {
    List<Socket> slow = new ArrayList<>();
    // While its node starts, each request waits, and keeps its place.
    try (Api api = Api.starting(Duration.ofMinutes(2))) {
      for (String request :
          List.of(
              "POST /api/v1/messages HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999\r\n\r\n{",
              "GET /api/v1/nodes HTTP/1.1\r\nHost: localhost\r\n\r\n",
              "GET /api/v1/nodes HTTP/1.1\r\nHost:")) {
        for (int i = 0; i < 150; i++) {
          Socket socket = api.connect();
          socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
          slow.add(socket);
        }
      }
      assertEquals(503, api.get("/api/v1/node").statusCode());

      assertEquals(200, api.get("/health/live").statusCode());
      api.handle.started(api.swarm);
      assertEquals(200, api.get("/health/ready").statusCode());
      for (Socket socket : slow) {
        socket.close();
      }
      Await.until(
          "other clients are served again", () -> api.get("/api/v1/node").statusCode() == 200);
      assertTrue(api.timesExceeded("requests") > 0);
    } finally {
      for (Socket socket : slow) {
        socket.close();
      }
    }
  }

  @Test
  void disablesProxyBufferingOfEvents() throws Exception {
    try (Api api = Api.started();
        Socket socket = api.connect()) {
      socket
          .getOutputStream()
          .write(
              "GET /api/v1/events HTTP/1.0\r\nHost: localhost\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      assertTrue(head(socket).toLowerCase(Locale.ROOT).contains("x-accel-buffering: no"));
    }
  }

  private static String head(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) socket.getInputStream().read());
    }
    return head.toString();
  }
}
