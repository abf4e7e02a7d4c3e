package dev.starling.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.FakeSwarm;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SwarmServerTest {
  private final FakeSwarm swarm = new FakeSwarm();

  @Test
  void aPlainProgramCanBeLookedAt() throws Exception {
    try (Swarm swarm =
            Swarm.builder().name("plain@127.0.0.1").cookie("x").epmd(EpmdMode.NONE).start();
        SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start()) {
      swarm.overlay().updateEntity("truck", Value.map(Map.of())).toCompletableFuture().join();

      assertTrue(get(server, "/api/v1/overlay").contains("\"truck\""));
      assertTrue(get(server, "/api/v1/node").contains("\"heapUsed\":"));
      assertTrue(get(server, "/metrics").contains("starling_quorum_met 1.0"));
      assertTrue(get(server, "/health/live").contains("status"));
    }
  }

  @Test
  void servesARunningNodeAndLeavesItRunning() throws Exception {
    try (SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start()) {
      assertEquals("http://127.0.0.1:" + server.port(), server.url().toString());
      assertTrue(get(server, "/api/v1/node").contains("\"name\":\"app@127.0.0.1\""));
      assertTrue(get(server, "/").contains("<html"));
      assertEquals(1, swarm.listeners());
    }
    assertEquals(0, swarm.listeners());
    assertFalse(swarm.closed);
  }

  @Test
  void listsMessagesWithoutAcknowledgingThem() throws Exception {
    try (SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start()) {
      receive("seen");
      assertTrue(get(server, "/api/v1/messages").contains("\"body\":\"seen\""));
      assertEquals(0, swarm.messageHandlers());
    }
    try (SwarmServer server =
        SwarmServer.builder(swarm).http("127.0.0.1:0").handleMessages().start()) {
      assertEquals(1, swarm.messageHandlers());
      receive("handled");
      assertTrue(get(server, "/api/v1/messages").contains("\"body\":\"handled\""));
    }
    assertEquals(0, swarm.messageHandlers());
  }

  private void receive(String text) {
    swarm.emit(
        new MessageReceived(1, 1, "b@h", Priority.CRITICAL, false, Value.of(text), null, null));
  }

  @Test
  void startsAndClosesANode() throws Exception {
    Supplier<FakeSwarm> node = () -> swarm;
    try (SwarmServer server = SwarmServer.builder(node).http("127.0.0.1:0").start()) {
      assertEquals(swarm, server.swarm());
      assertFalse(swarm.closed);
    }
    assertTrue(swarm.closed);
  }

  @Test
  void doesNotStartANodeWithoutAPort() throws Exception {
    AtomicInteger starts = new AtomicInteger();
    Supplier<FakeSwarm> node =
        () -> {
          starts.incrementAndGet();
          return swarm;
        };
    try (ServerSocket taken = new ServerSocket(0)) {
      for (String address :
          List.of("127.0.0.1:" + taken.getLocalPort(), "0.0.0.0:0", "no.such.host.invalid:1")) {
        assertThrows(
            HttpAddressException.class, () -> SwarmServer.builder(node).http(address).start());
      }
    }
    assertEquals(0, starts.get());
  }

  @Test
  void releasesThePortIfTheNodeDoesNotStart() throws Exception {
    int port;
    port = Ports.free();
    Supplier<FakeSwarm> node =
        () -> {
          throw new IllegalStateException("no");
        };
    assertThrows(
        IllegalStateException.class,
        () -> SwarmServer.builder(node).http("127.0.0.1:" + port).start());
    new ServerSocket(port).close();
  }

  private static String get(SwarmServer server, String path) throws Exception {
    URI uri = server.url().resolve(path);
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }
}
