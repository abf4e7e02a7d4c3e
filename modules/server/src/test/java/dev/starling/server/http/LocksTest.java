package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.server.json.PathId;
import dev.starling.server.metrics.PrometheusText;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The calls for named locks, on a real node. */
class LocksTest {
  private static final String LOCKS = "/api/v1/locks";
  private static final String TOKEN = "wr1te-token";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static Swarm swarm;
  private static Api api;

  @BeforeAll
  static void start() throws Exception {
    swarm =
        Swarm.builder()
            .quorum(Quorum.ONE)
            .name("locks@127.0.0.1")
            .cookie("x")
            .epmd(EpmdMode.NONE)
            .leaveTimeout(Duration.ofSeconds(1))
            .start();
    swarm.lock("first").acquire(PATIENCE).close();
    api = Api.of(swarm, TOKEN);
  }

  @AfterAll
  static void stop() {
    api.close();
    swarm.close();
  }

  @Test
  void aFixedQuorumRefusesLocksAndNamesVoters() {
    try (ServedNode node = new ServedNode(it -> it.quorumSize(2))) {
      node.assertRefused(403, "--voters", "POST locks/crane?ttlMs=5000", "");
    }
  }

  private static JsonNode call(int status, String method, String path) throws Exception {
    HttpResponse<String> answer =
        api.send(method, LOCKS + path, "", "Authorization", "Bearer " + TOKEN);
    assertEquals(status, answer.statusCode(), answer.body());
    return Api.MAPPER.readTree(answer.body());
  }

  private static String pathOf(JsonNode lease) {
    return "/"
        + PathId.encode(lease.path("name").asString())
        + "/"
        + lease.path("lease").asString();
  }

  private static JsonNode listed(String name) throws Exception {
    return call(200, "GET", "")
        .valueStream()
        .filter(lock -> lock.path("name").asString().equals(name))
        .findAny()
        .orElse(Api.MAPPER.missingNode());
  }

  @Test
  void aLockWithAnyNameHasOneHolderUntilItIsReleased() throws Exception {
    for (String name : List.of("job", "a/b?c#d%20+ e", "..", "größe 🔒", "ü".repeat(64))) {
      String path = "/" + PathId.encode(name);
      JsonNode first = call(201, "POST", path + "?ttlMs=600000&owner=cron%201");
      assertTrue(call(409, "POST", path).path("detail").asString().contains("cron 1"));
      assertEquals("cron 1", listed(name).path("owner").asString());
      assertEquals(first.path("token"), listed(name).path("token"));
      assertEquals(first.path("token"), call(200, "PUT", pathOf(first)).path("token"));
      call(404, "DELETE", "/other/" + first.path("lease").asString());
      call(204, "DELETE", pathOf(first));
      call(404, "PUT", pathOf(first));

      JsonNode second = call(201, "POST", path + "?waitMs=0&ttlMs=600000&data=none");
      assertTrue(token(second).compareTo(token(first)) > 0);
      call(204, "DELETE", pathOf(second));
    }
  }

  @Test
  void aBodyIsRefused() throws Exception {
    JsonNode held = call(201, "POST", "/kept?ttlMs=600000");
    for (String method : List.of("POST", "PUT", "DELETE")) {
      String path = LOCKS + (method.equals("POST") ? "/with-body" : pathOf(held));
      HttpResponse<String> answer =
          api.send(method, path, "{\"ttlMs\":2000}", "Authorization", "Bearer " + TOKEN);
      assertEquals(400, answer.statusCode(), answer.body());
      assertTrue(answer.body().contains("query string"), answer.body());
    }
    assertTrue(listed("with-body").isMissingNode());
    call(204, "DELETE", pathOf(held));
  }

  private static Token token(JsonNode lease) {
    return Token.parse(lease.path("token").asString());
  }

  @Test
  void aHolderThatDoesNotRenewLosesTheLock() throws Exception {
    JsonNode vanished = call(201, "POST", "/vanishing?ttlMs=200");
    assertTrue(vanished.path("validMs").asLong() <= 200);
    call(204, "DELETE", pathOf(call(201, "POST", "/vanishing?waitMs=15000")));
    call(404, "PUT", pathOf(vanished));

    String metrics = api.get("/metrics", "Authorization", "Bearer " + TOKEN).body();
    for (String name : List.of("held", "acquired_total", "lost_total", "failed_total")) {
      assertTrue(metrics.contains("# HELP starling_locks_" + name + " Number of "), name);
    }
    assertFalse(metrics.contains("starling_locks_lost_total 0.0"));
    assertFalse(metrics.contains("starling_locks_acquired_total 0.0"));
  }

  private static double metric(String name) {
    String prefix = "starling_" + name + " ";
    return new PrometheusText(swarm)
        .read()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void metricsCountWaitsThatAreGrantedRefusedOrWithdrawn() throws Exception {
    Await.until("no earlier request waits", () -> metric("locks_waiting") == 0);
    double waits = metric("lock_waits_total");
    double millis = metric("lock_wait_millis_total");
    try (Lease held = swarm.lock("busy").acquire(PATIENCE)) {
      var withdrawn = swarm.lock(held.name()).acquireAsync(PATIENCE);
      assertThrows(LockException.class, () -> swarm.lock("busy").acquire(Duration.ofMillis(50)));
      Await.until("one request waits", () -> metric("locks_waiting") == 1);
      withdrawn.cancel(false);
      Await.until("none waits", () -> metric("locks_waiting") == 0);
    }
    assertEquals(waits + 3, metric("lock_waits_total"));
    assertTrue(metric("lock_wait_millis_total") >= millis + 90);
  }

  @Test
  void metricsCountOwnedShards() throws Exception {
    Subscription task =
        swarm.shards("metered", 5).whileOwner((shard, term) -> term.sleep(PATIENCE));
    Await.until("the node owns all shards", () -> metric("shards_owned") == 5);
    task.close();
    Await.until("it owns none", () -> metric("shards_owned") == 0);
  }

  @Test
  void theMinimumSurvivesARenewalAndTheRelease() throws Exception {
    JsonNode lease = call(201, "POST", "/hourly?ttlMs=1000&atLeastMs=3600000");
    call(200, "PUT", pathOf(lease));
    call(204, "DELETE", pathOf(lease));
    call(409, "POST", "/hourly");
    assertTrue(listed("hourly").path("released").asBoolean());
    assertTrue(listed("hourly").path("remainingMs").asLong() > 3_000_000);
  }

  @Test
  void waitersLeaveRoomForRenewalsAndAreWithdrawnWhenTheyDisconnect() throws Exception {
    JsonNode held = call(201, "POST", "/busy?ttlMs=600000");
    String request =
        "POST /api/v1/locks/busy?waitMs=15000&atLeastMs=3600000 HTTP/1.1\r\nHost: h\r\n"
            + ("Authorization: Bearer " + TOKEN + "\r\nContent-Length: 0\r\n\r\n");
    List<Socket> waiters = new ArrayList<>();
    try {
      // A probe takes a place for a moment, so a waiter may be refused although there is room.
      Await.until(
          "requests are refused",
          () -> {
            for (int i = waiters.isEmpty() ? 520 : 1; i > 0; i--) {
              Socket waiter = api.connect();
              waiters.add(waiter);
              waiter.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            }
            return requestsForLocks() == 503;
          });
      call(200, "PUT", pathOf(held));
      for (Socket waiter : waiters) {
        waiter.shutdownOutput();
      }
      for (Socket waiter : waiters) {
        String answer = new String(waiter.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(answer.isEmpty() || answer.startsWith("HTTP/1.1 503"), answer);
      }
    } finally {
      for (Socket waiter : waiters) {
        waiter.close();
      }
    }
    call(204, "DELETE", pathOf(held));
    try (Lease next = swarm.lock("busy").acquire(Duration.ofSeconds(10))) {
      assertTrue(next.isCurrent());
    }
  }

  private static int requestsForLocks() throws Exception {
    return api.send("POST", LOCKS + "/busy", "", "Authorization", "Bearer " + TOKEN).statusCode();
  }

  @Test
  void badRequestsAndReadersAreRefused() throws Exception {
    for (String path :
        List.of(
            "/a%0Ab",
            "/%FF", "/" + "x".repeat(129), "/a?waitMs=604800001", "/a?ttlMs=0", "/a?owner=%00")) {
      call(422, "POST", path);
    }
    String[] reader = {"Authorization", "Bearer " + Api.READ_TOKEN};
    assertEquals(200, api.get(LOCKS, reader).statusCode());
    assertEquals(403, api.send("POST", LOCKS + "/a", "", reader).statusCode());
    assertEquals(401, api.send("POST", LOCKS + "/a").statusCode());
  }

  @Test
  void aWriteThatNamesALeaseNeedsIt() throws Exception {
    JsonNode lease = call(201, "POST", "/guard");
    String entry = "/api/v1/maps/m/k?lease=" + lease.path("lease").asString();
    assertEquals(
        204,
        api.send(
                "PUT",
                entry,
                "1",
                "Authorization",
                "Bearer " + TOKEN,
                "Content-Type",
                "application/json")
            .statusCode());
    call(204, "DELETE", pathOf(lease));
    assertEquals(
        409,
        api.send(
                "PUT",
                entry,
                "2",
                "Authorization",
                "Bearer " + TOKEN,
                "Content-Type",
                "application/json")
            .statusCode());
    assertEquals(1, swarm.map("m", String.class, Integer.class).get("k").orElseThrow());
  }
}
