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
  private int refused;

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
    put(412, "k", "5", NONE_MATCH, "W/" + tag("k"));
    put(412, "k", "5", MATCH, tag("k"), NONE_MATCH, "*");
    put(204, "k", "5", NONE_MATCH, first);
    put(204, "k", "6", MATCH, tag("k"), "If-Unmodified-Since", "Sat, 01 Jan 2000 00:00:00 GMT");
  }

  private String answer(String method, String key, String... headers) throws Exception {
    HttpResponse<String> answer = api.send(method, MAP + key, "", headers);
    return (answer.statusCode() + (answer.statusCode() < 400 ? " " + answer.body() : "")).strip();
  }

  @Test
  void aReadFollowsItsConditions() throws Exception {
    start();
    put(204, "k", "1");
    String tag = tag("k");
    for (String key : List.of("k", "k?latest=true")) {
      assertEquals("200 1", answer("GET", key, MATCH, tag, NONE_MATCH, "\"other\""));
      assertEquals("304", answer("GET", key, NONE_MATCH, "\"other\", " + tag));
      assertEquals("304", answer("HEAD", key, NONE_MATCH, "W/" + tag));
      assertEquals("412", answer("GET", key, MATCH, "\"other\"", NONE_MATCH, tag));
      assertEquals("404", answer("GET", "no" + key, MATCH, tag));
      assertEquals(List.of(tag), api.get(MAP + key, NONE_MATCH, "*").headers().allValues("ETag"));
    }
  }

  @Test
  void aTagThatAProxyHasChangedEndsTheLoop() throws Exception {
    start();
    put(204, "k", "1");
    for (String changed : List.of("W/" + tag("k"), tag("k").replaceAll("\"$", "-gzip\""))) {
      assertTrue(put(422, "k", "2", MATCH, changed).body().contains("A proxy has"));
      assertEquals("422", answer("DELETE", "k", MATCH, changed));
    }
  }

  @Test
  void aRemovalFollowsItsCondition() throws Exception {
    start();
    put(204, "k", "1");
    String tag = tag("k");
    assertEquals("412", answer("DELETE", "k", MATCH, "\"other\""));
    assertEquals("412", answer("DELETE", "k", NONE_MATCH, "*"));
    assertEquals("204", answer("DELETE", "k", MATCH, tag));
    assertEquals("404", answer("DELETE", "k", MATCH, tag));
    assertEquals("404", answer("GET", "k"));
  }

  @Test
  void oneClientTakesAValue() throws Exception {
    start();
    List<Api> servers = List.of(api, serve(startPeer()));
    for (int round = 0; round < 10; round++) {
      put(204, "k", String.valueOf(round), NONE_MATCH, "*");
      assertEquals(String.valueOf(round), servers.get(1).get(MAP + "k?latest=true").body());
      List<FutureTask<HttpResponse<String>>> takers = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        Api server = servers.get(i % 2);
        takers.add(new FutureTask<>(() -> server.send("DELETE", MAP + "k", "", MATCH, "*")));
        new Thread(takers.get(i)).start();
      }
      List<String> winners = new ArrayList<>();
      for (var taker : takers) {
        if (taker.get().statusCode() != 404) {
          winners.add(taker.get().statusCode() + " " + taker.get().body());
        }
      }
      assertEquals(List.of("200 " + round), winners);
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
    put(422, "k", "2", NONE_MATCH, "other");
    put(400, "k", "2", "Content-Range", "bytes 0-0/5");
    put(422, "k", "2", "If-Unmodified-Since", "Sun, 03 Jan 2027 00:00:00 GMT");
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
    assertEquals(
        List.of("no-store, no-transform"),
        api.get(MAP + "bolts").headers().allValues("Cache-Control"));
  }

  @Test
  void aSwarmWithoutVotersRefuses() throws Exception {
    api = serve(node("a", it -> it));
    String refusal = put(403, "k", "1", NONE_MATCH, "*").body();
    assertTrue(refusal.contains("voters") && refusal.contains("Nothing was written"), refusal);
    assertEquals("403", answer("GET", "k?latest=true"));
    assertEquals("403", answer("DELETE", "k", MATCH, "*"));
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
      assertFalse(text.contains("outcome unknown"), text);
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

  /** Holds the turn of a key until the result is completed. */
  private CompletableFuture<Integer> block(String key) {
    CompletableFuture<Boolean> held = new CompletableFuture<>();
    CompletableFuture<Integer> next = new CompletableFuture<>();
    started.add(0, () -> next.complete(0));
    new Thread(() ->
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

  /** Sends a request on a connection of its own. A PUT writes 9 if the entry exists. */
  private Socket begin(String call) throws Exception {
    Socket client = api.connect();
    started.add(0, client);
    String rest = call.startsWith("PUT") ? "If-Match: *\r\nContent-Length: 1\r\n\r\n9" : "\r\n";
    String request = call + " HTTP/1.1\r\nHost: localhost\r\n" + rest;
    client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return client;
  }

  private static String status(Socket client) throws Exception {
    return new String(client.getInputStream().readNBytes(12), StandardCharsets.US_ASCII)
        .substring(9);
  }

  /** Fills the share of one key or lock, and returns the connections that wait. */
  private List<Socket> flood(String call) throws Exception {
    List<Socket> waiters = new ArrayList<>();
    for (int i = 0; i <= 512; i++) {
      waiters.add(begin(call));
    }
    Await.until("one is refused", () -> api.timesExceeded("requests") > refused);
    refused++;
    return waiters;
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
    Socket late = begin("PUT " + MAP + "k?lease=" + lease);
    put(204, "later", "1", NONE_MATCH, "*");
    assertEquals(0, late.getInputStream().available());
    assertEquals(204, api.send("DELETE", "/api/v1/locks/job/" + lease).statusCode());
    holder.complete(7);
    assertEquals("409", status(late));
    Await.until("the update has written", () -> stock(node).get("k").orElse(0) == 7);
    put(409, "k?lease=" + lease, "2", MATCH, "*");
    assertEquals("7", api.get(MAP + "k").body());
  }

  @Test
  @Tag("full")
  void aFloodLeavesRoomForOthersAndEndsWithItsClients() throws Exception {
    start();
    put(204, "k", "1");
    CompletableFuture<Integer> holder = block("k");
    assertEquals(201, api.send("POST", "/api/v1/locks/job?wait=1m&ttl=1h").statusCode());
    List<Socket> writers = flood("PUT " + MAP + "k");
    flood("GET " + MAP + "k?latest=true");
    flood("POST /api/v1/locks/job?wait=1m");
    put(204, "free", "1", NONE_MATCH, "*");
    assertEquals("200 1", answer("GET", "free?latest=true"));
    assertEquals(201, api.send("POST", "/api/v1/locks/free").statusCode());
    put(204, "plain", "1");
    assertEquals(0, api.timesExceeded("connections"));
    for (Socket writer : writers) {
      writer.shutdownOutput();
      String answer = new String(writer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(answer.isEmpty() || answer.startsWith("HTTP/1.1 503"), answer);
    }
    put(204, "free", "2", MATCH, "*");
    holder.complete(7);
    assertEquals(8, stock(node).update("k", old -> old.orElseThrow() + 1));
    put(204, "k", "9", MATCH, "*");
  }

  private record Bolts(int count, List<String> ids) {}

  @Test
  void theScriptOfTheManualLosesNoAdditionBesideUpdate() throws Exception {
    start();
    Process probe =
        new ProcessBuilder(
                "sh",
                "-c",
                "command -v jq && [ \"$(curl -so /dev/null -w '%header{starling-api}' $0/health/live)\" = 1 ]",
                api.url().toString())
            .start();
    assumeTrue(probe.waitFor() == 0, "needs jq, and curl 7.84 or later");
    String page = Files.readString(Path.of("..", "..", "docs", "reference", "http.md"));
    int start = page.indexOf("url=", page.indexOf("## Change a value atomically"));
    String script = page.substring(start, page.indexOf("```", start));
    Swarm peer = startPeer();
    List<Process> clients = new ArrayList<>();
    // The last client's library repeats each write, and shows only the second answer.
    String repeating =
        "curl() { case $* in *PUT*) command curl \"$@\" >/dev/null; esac; command curl \"$@\"; }\n";
    for (Api server : List.of(api, serve(peer), api)) {
      String once =
          (clients.size() == 2 ? repeating : "")
              + script.replace("http://127.0.0.1:4040", server.url().toString());
      Process client =
          new ProcessBuilder("sh", "-c", "for i in 1 2 3 4; do sh -c \"$0\" || exit; done", once)
              .start();
      started.add(0, client::destroyForcibly);
      clients.add(client);
    }
    SharedMap<String, Bolts> stock = peer.map("stock", String.class, Bolts.class);
    Await.until("a script has created it", () -> stock.get("bolts").isPresent());
    for (int i = 0; i < 20; i++) {
      stock.update("bolts", old -> new Bolts(old.orElseThrow().count + 1, old.orElseThrow().ids));
    }
    for (Process client : clients) {
      assertEquals(0, client.waitFor());
    }
    assertEquals(3 * 4 + 20, stock.getLatest("bolts").orElseThrow().count);
  }
}
