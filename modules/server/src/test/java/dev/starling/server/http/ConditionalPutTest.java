package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Write;
import dev.starling.erldist.support.Ports;
import dev.starling.server.json.RandomValue;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ETag, If-Match and If-None-Match on real nodes. */
@Tag("slow")
class ConditionalPutTest {
  private static final String MAP = "/api/v1/maps/stock/";
  private static final String MATCH = "If-Match";
  private static final String NONE_MATCH = "If-None-Match";

  private final int epmdPort = Ports.free();
  private final List<AutoCloseable> started = new ArrayList<>();
  private Swarm node;
  private Api api;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : started) {
      each.close();
    }
  }

  private Swarm node(String name, UnaryOperator<SwarmBuilder> settings) {
    SwarmBuilder builder = Swarm.builder().name(name + "@127.0.0.1").cookie("x").epmdPort(epmdPort);
    Swarm swarm =
        settings
            .apply(
                builder.leaveTimeout(Duration.ofSeconds(1)).discoveryGrace(Duration.ofMillis(100)))
            .start();
    started.add(0, swarm);
    return swarm;
  }

  private Api serve(Swarm swarm) throws Exception {
    Api server = Api.of(swarm, null);
    started.add(0, server);
    return server;
  }

  private void start() throws Exception {
    node = node("a", it -> it.quorum(Quorum.ONE));
    api = serve(node);
    Await.until("it leads", () -> node.topology().commander().isPresent());
  }

  private Swarm startPeer() throws Exception {
    Swarm peer = node("b", it -> it.quorum(Quorum.ONE));
    peer.connect(node.self().name()).toCompletableFuture().join();
    Await.until("it follows", () -> peer.topology().commander().isPresent());
    return peer;
  }

  private static SharedMap<String, Integer> stock(Swarm swarm) {
    return swarm.map("stock", String.class, Integer.class);
  }

  private String tag(String key) throws Exception {
    return api.get(MAP + key).headers().firstValue("ETag").orElseThrow();
  }

  private HttpResponse<String> put(int status, String key, String value, String... headers)
      throws Exception {
    HttpResponse<String> answer = api.send("PUT", MAP + key, value, headers);
    assertEquals(status, answer.statusCode(), List.of(headers) + ": " + answer.body());
    return answer;
  }

  private Write<?, Value.Dictionary> stored(String key) {
    SharedKey place = new SharedKey(SharedKind.MAP, "stock", key);
    return node.overlay().snapshot().store().write(place.toOverlayKey());
  }

  @Test
  void writesOnlyIfTheConditionHolds() throws Exception {
    start();
    put(412, "k", "1", MATCH, "*");
    put(412, "k", "1", MATCH, "\"other\"");
    put(204, "k", "null", NONE_MATCH, "*");
    put(412, "k", "1", NONE_MATCH, "*");
    String first = tag("k");
    put(204, "k", "1", MATCH, first);
    put(412, "k", "2", MATCH, first);
    put(204, "k", "2", MATCH, ", \"a,b\" ,W/\"c\",, " + tag("k") + ",");
    put(204, "k", "3", MATCH, first, MATCH, tag("k"));
    put(204, "k", "4", MATCH, "*");
    assertTrue(
        put(412, "k", "5", MATCH, "W/" + tag("k")).headers().map().containsKey("Starling-Warning"));
    for (String header : List.of(MATCH, NONE_MATCH)) {
      HttpResponse<String> read =
          api.get(MAP + "k", header, header.equals(MATCH) ? first : tag("k"));
      assertEquals("200 4", read.statusCode() + " " + read.body());
    }
  }

  @Test
  void otherConditionsAndBadInputWriteNothing() throws Exception {
    start();
    put(204, "k", "1");
    String tag = tag("k");
    for (String list : List.of("", ",", tag.replace("\"", ""), tag + tag, tag + ", *", "x" + tag)) {
      put(422, "k", "2", MATCH, list);
    }
    put(422, "k", "2", NONE_MATCH, "\"other\"");
    put(422, "k", "2", MATCH, tag, NONE_MATCH, "*");
    put(422, "k", "2", "If-Unmodified-Since", "Sun, 03 Jan 2027 00:00:00 GMT");
    put(422, "k", "2", MATCH, tag, "If-Unmodified-Since", "Sun, 03 Jan 2027 00:00:00 GMT");
    put(422, "k?ttl=0", "2", MATCH, tag);
    put(422, "x".repeat(189), "2", NONE_MATCH, "*");
    put(413, "k", '"' + "x".repeat(70_000) + '"', MATCH, tag);
    assertEquals("{\"k\":1}", api.get("/api/v1/maps/stock").body());
  }

  /** A client with a cache, such as httplib2, would make its next plain PUT conditional. */
  @Test
  void noCacheMayKeepATag() throws Exception {
    start();
    stock(node).put("bolts", 1).toCompletableFuture().join();
    assertEquals(List.of("no-store"), api.get(MAP + "bolts").headers().allValues("Cache-Control"));
  }

  @Test
  void aSwarmWithoutVotersRefuses() throws Exception {
    api = serve(node("a", it -> it));
    String refusal = put(403, "k", "1", NONE_MATCH, "*").body();
    assertTrue(refusal.contains("voters") && refusal.contains("Nothing was written"), refusal);
  }

  @Test
  void onlyASuccessStartsTheTimeToLiveAnew() throws Exception {
    start();
    put(204, "k?ttl=1h", "1", NONE_MATCH, "*");
    Write<?, Value.Dictionary> first = stored("k");
    put(412, "k?ttl=2h", "2", NONE_MATCH, "*");
    put(412, "k?ttl=2h", "2", MATCH, "\"other\"");
    assertEquals(first, stored("k"));
    String tag = tag("k");
    put(204, "k", "1", MATCH, tag);
    assertTrue(stored("k").stamp() > first.stamp());
    assertEquals(3_600_000, SharedEntry.ttlMillis(stored("k").value()));
    put(204, "k?ttl=2h", "1", MATCH, tag);
    assertEquals(7_200_000, SharedEntry.ttlMillis(stored("k").value()));
  }

  @Test
  void anAckThatDoesNotComeIsAnUnknownOutcome() throws Exception {
    start();
    for (String header : List.of(NONE_MATCH, MATCH)) {
      String text = put(504, "k?ack=one&ackTimeout=50ms", "1", header, "*").body();
      assertTrue(text.contains("Outcome unknown") && text.contains("twice"), text);
      assertFalse(text.contains("harmless") || text.contains("Nothing was"), text);
    }
    Swarm peer = startPeer();
    HttpResponse<String> answer = put(204, "k?ack=all&ttl=1h", "2", MATCH, "*");
    assertEquals(List.of("all"), answer.headers().allValues("Starling-Ack"));
    Await.until("the peer shows it", () -> stock(peer).get("k").orElse(0) == 2);
  }

  @Test
  void allNodesGiveAValueTheSameTag() throws Exception {
    start();
    Swarm peer = startPeer();
    Api other = serve(peer);
    RandomValue random = new RandomValue(1);
    for (int i = 0; i < 50; i++) {
      node.map("stock", String.class, Value.class).put("k" + i, random.next(3));
    }
    Await.until("the peer has all", () -> stock(peer).size() == 50);
    for (int i = 0; i < 50; i++) {
      assertEquals(List.of(tag("k" + i)), other.get(MAP + "k" + i).headers().allValues("ETag"));
    }
  }

  /** Holds the lock of a key until the result is completed. */
  private CompletableFuture<Integer> block(String key) {
    CompletableFuture<Boolean> held = new CompletableFuture<>();
    CompletableFuture<Integer> next = new CompletableFuture<>();
    started.add(0, () -> next.complete(0));
    new Thread(
            () ->
                stock(node)
                    .update(
                        key,
                        old -> {
                          held.complete(true);
                          return next.join();
                        }))
        .start();
    held.orTimeout(1, TimeUnit.MINUTES).join();
    return next;
  }

  private void awaitWaiters(int count) throws Exception {
    Await.until(
        count + " requests wait",
        () ->
            api.get("/metrics")
                .body()
                .lines()
                .anyMatch(it -> it.matches("starling_locks_waiting " + count + "(\\.0)?")));
  }

  @Test
  void aLeaseThatEndsDuringTheWaitWritesNothing() throws Exception {
    start();
    String lease =
        Api.MAPPER
            .readTree(api.send("POST", "/api/v1/locks/job?wait=1m&ttl=1h").body())
            .get("lease")
            .asString();
    put(204, "k?lease=" + lease, "1", NONE_MATCH, "*");
    CompletableFuture<Integer> holder = block("k");
    FutureTask<?> late = new FutureTask<>(() -> put(409, "k?lease=" + lease, "2", MATCH, "*"));
    new Thread(late).start();
    awaitWaiters(1);
    assertEquals(204, api.send("DELETE", "/api/v1/locks/job/" + lease).statusCode());
    holder.complete(7);
    late.get();
    put(409, "k?lease=" + lease, "2", MATCH, "*");
    assertEquals("7", api.get(MAP + "k").body());
  }

  @Test
  @Tag("full")
  void waitersUseThePlacesOfLocksAndAreWithdrawnWhenTheyDisconnect() throws Exception {
    start();
    String request =
        "PUT " + MAP + "k HTTP/1.1\r\nHost: localhost\r\nIf-Match: *\r\nContent-Length: 1\r\n\r\n9";
    CompletableFuture<Integer> holder = block("k");
    for (int round = 0; round < 2; round++) {
      List<Socket> waiters = new ArrayList<>();
      // The place of the last round's probe may not be free yet, so a waiter can be refused.
      Await.until(
          "further conditional writes are refused",
          () -> {
            for (int i = waiters.isEmpty() ? 100 : 1; i > 0; i--) {
              Socket waiter = api.connect();
              waiters.add(waiter);
              started.add(0, waiter);
              waiter.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            }
            return api.get("/metrics").body().contains("starling_locks_waiting 64");
          });
      put(503, "free", "1", NONE_MATCH, "*");
      assertEquals(503, api.send("POST", "/api/v1/locks/free").statusCode());
      assertEquals(200, api.get("/health/live").statusCode());
      put(204, "plain", "1");
      for (Socket waiter : waiters) {
        waiter.close();
      }
      awaitWaiters(0);
    }
    holder.complete(7);
    assertEquals(8, stock(node).update("k", old -> old.orElseThrow() + 1));
  }

  @Test
  void theScriptOfTheManualLosesNoAdditionBesideUpdate() throws Exception {
    start();
    Process probe =
        new ProcessBuilder(
                "sh",
                "-c",
                "[ \"$(curl -so /dev/null -w '%header{starling-api}' $0/health/live)\" = 1 ]",
                api.url().toString())
            .start();
    assumeTrue(probe.waitFor() == 0, "needs curl 7.84 or later");
    String page = Files.readString(Path.of("..", "..", "docs", "reference", "http.md"));
    int start = page.indexOf("url=", page.indexOf("## Change a value atomically"));
    String script = page.substring(start, page.indexOf("```", start));
    Swarm peer = startPeer();
    List<Process> clients = new ArrayList<>();
    for (Api server : List.of(api, serve(peer), api)) {
      String once = script.replace("http://127.0.0.1:4040", server.url().toString());
      Process client =
          new ProcessBuilder("sh", "-c", "for i in 1 2 3 4; do sh -c \"$0\" || exit; done", once)
              .start();
      started.add(0, client::destroyForcibly);
      clients.add(client);
    }
    Await.until("a script has created it", () -> stock(peer).get("bolts").isPresent());
    for (int i = 0; i < 20; i++) {
      stock(peer).update("bolts", old -> old.orElseThrow() + 1);
    }
    for (Process client : clients) {
      assertEquals(0, client.waitFor());
    }
    assertEquals(3 * 4 + 20, stock(node).update("bolts", old -> old.orElseThrow()));
  }
}
