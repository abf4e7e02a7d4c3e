package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code POST /api/v1/transactions} on a real node. */
@Tag("slow")
class TransactionCallsTest {
  private static final String POST = "POST transactions";
  private static final String PUT_K = "'put':[{'map':'m','key':'k','value':1}]";

  private final ServedNode node = new ServedNode(it -> it.discoveryGrace(Duration.ofMillis(100)));

  @BeforeEach
  void awaitLeader() throws Exception {
    Await.until("it leads", () -> node.swarm.topology().commander().isPresent());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private JsonNode post(int status, String body) {
    return node.call(status, POST, json(body));
  }

  private String tag(String path) {
    return node.start("GET " + path, "").join().headers().firstValue("ETag").orElseThrow();
  }

  private static String list(String name, int size, IntFunction<String> fields) {
    return IntStream.range(0, size)
        .mapToObj(i -> "{'map':'m','key':'k" + i + "'" + fields.apply(i) + "}")
        .collect(Collectors.joining(",", "{'" + name + "':[", "]}"));
  }

  @Test
  void aRepeatWithAMarkerWritesNothingAndShowsItsOwnSuccess() {
    node.call(204, "PUT maps/stock/bolts", "5");
    node.call(204, "PUT maps/orders/7", "null");
    String before = tag("maps/stock/bolts");
    String order =
        """
        {'if':[{'map':'stock','key':'bolts','etag':%s},{'map':'done','key':'7','absent':true}],
         'get':[{'map':'stock','key':'bolts'},{'map':'none','key':'x'}],
         'put':[{'map':'stock','key':'bolts','value':4},{'map':'done','key':'7','value':true}],
         'remove':[{'map':'orders','key':'7'},{'map':'orders','key':'8'}]}
        """
            .formatted(before);

    JsonNode done = post(200, order);
    assertEquals(5, done.at("/get/0/value").asInt());
    assertEquals(before, done.at("/get/0/etag").asString());
    assertEquals(json("{'map':'none','key':'x','absent':true}"), done.at("/get/1").toString());
    assertEquals(tag("maps/stock/bolts"), done.at("/put/0/etag").asString());
    assertTrue(done.at("/remove/0/value").isNull() && done.at("/remove/1/absent").asBoolean());
    assertEquals(json("['done','stock']"), node.get("maps").toString());

    JsonNode repeated = post(412, order);
    assertEquals(done.at("/put/0/etag"), repeated.at("/if/0/etag"));
    assertTrue(repeated.at("/if/1/value").asBoolean());
    assertEquals(4, repeated.at("/get/0/value").asInt());
    assertTrue(repeated.get("detail").asString().contains("\"bolts\" of \"stock\""));
  }

  @Test
  void oneConditionThatFailsPreventsAllWrites() {
    node.call(204, "PUT maps/m/a", "1");
    String holds = "{'map':'m','key':'a','etag':'*'}";
    for (String fails : List.of("'etag':'*'", "'absent':false", "'etag':" + tag("maps/m/a"))) {
      post(412, "{'if':[%s,{'map':'m','key':'b',%s}],%s}".formatted(holds, fails, PUT_K));
    }
    assertEquals(json("{'a':1}"), node.get("maps/m").toString());
  }

  @Test
  void concurrentTransfersKeepTheSumInEachListing() {
    var accounts = node.swarm.map("m", String.class, Integer.class);
    // The two accounts are further apart than one batch of a listing of other kinds.
    IntStream.range(0, 1_500).forEach(i -> accounts.put("k" + i, 0));
    post(200, "{'put':[{'map':'m','key':'a','value':0},{'map':'m','key':'z','value':0}]}");
    Runnable transfers = () -> IntStream.range(0, 10).forEach(_ -> transfer());
    var first = CompletableFuture.runAsync(transfers, Thread::startVirtualThread);
    var second = CompletableFuture.runAsync(transfers, Thread::startVirtualThread);
    var both = CompletableFuture.allOf(first, second);
    while (!both.isDone()) {
      JsonNode all = node.get("maps/m");
      assertEquals(0, all.get("a").asInt() + all.get("z").asInt());
    }
    both.join();
    assertEquals(20, node.get("maps/m/z").asInt());
  }

  private void transfer() {
    JsonNode seen = post(200, "{'get':[{'map':'m','key':'z'}]}").at("/get/0");
    while (true) {
      int next = seen.get("value").asInt() + 1;
      String body =
          """
          {'if':[{'map':'m','key':'z','etag':%s}],
           'put':[{'map':'m','key':'a','value':%s},{'map':'m','key':'z','value':%s}]}
          """
              .formatted(seen.get("etag"), -next, next);
      HttpResponse<String> answer = node.start(POST, json(body)).join();
      if (answer.statusCode() != 412) {
        assertEquals(200, answer.statusCode(), answer.body());
        return;
      }
      seen = Api.MAPPER.readTree(answer.body()).at("/if/0");
    }
  }

  /** Each body takes eight places, so 64 of them have the share of their key. */
  @Test
  void aKeyThatIsStuckHasItsShareOfThePlacesAndHoldsUpNoOtherKey() throws Exception {
    String body = json("{'put':[{'map':'m','key':'%s','value':'" + "x".repeat(60_000) + "'}]}");
    var begun = new CompletableFuture<Boolean>();
    var release = new CompletableFuture<String>();
    var update =
        CompletableFuture.runAsync(
            () ->
                node.swarm
                    .map("m", String.class, String.class)
                    .update("stuck", _ -> begun.complete(true) ? release.join() : ""),
            Thread::startVirtualThread);
    begun.join();
    var flood =
        IntStream.range(0, 70).mapToObj(_ -> node.start(POST, body.formatted("stuck"))).toList();
    try {
      Await.until("six are refused", () -> flood.stream().filter(Future::isDone).count() >= 6);
      Await.until(
          "another key is served",
          () -> node.start(POST, body.formatted("other")).join().statusCode() == 200);
      assertFalse(flood.stream().allMatch(Future::isDone));
      for (var call : flood.stream().filter(Future::isDone).toList()) {
        assertEquals(503, call.join().statusCode());
        assertEquals(Optional.of("1"), call.join().headers().firstValue("Retry-After"));
      }
    } finally {
      release.complete("free");
    }
    update.join();
    flood.forEach(CompletableFuture::join);
    node.call(200, POST, body.formatted("stuck"));
  }

  @Test
  void badInputIsNamedWithoutALeader() throws Exception {
    String key = "{'map':'m','key':'k'";
    String big = ",'value':'" + "x".repeat(60_000) + "'";
    record Bad(int status, String words, String body) {}
    try (Api leaderless = Api.started()) {
      for (Bad bad :
          List.of(
              new Bad(400, "no JSON", ""),
              new Bad(422, "must be an object", "[]"),
              new Bad(422, "is empty", "{}"),
              new Bad(422, "is empty", "{'if':[],'put':null}"),
              new Bad(422, "must be a list", "{'get':{}}"),
              new Bad(422, "unknown field \"iff\"", "{'iff':[]," + PUT_K + "}"),
              new Bad(422, "unknown field \"etag\"", "{'remove':[" + key + ",'etag':'*'}]}"),
              new Bad(422, "occurs twice", "{'remove':[" + key + "}," + key + "}]}"),
              new Bad(422, "occurs twice", "{'get':[" + key + "}," + key + "}]}"),
              new Bad(422, "needs the strings", "{'get':[{'map':'m','key':1}]}"),
              new Bad(422, "name", "{'get':[{'map':'','key':'k'}]}"),
              new Bad(422, "188 bytes", "{'get':[{'map':'m','key':'" + "k".repeat(189) + "'}]}"),
              new Bad(422, "needs either", "{'if':[" + key + "}]," + PUT_K + "}"),
              new Bad(422, "needs either", "{'if':[" + key + ",'etag':'W/1'}]}"),
              new Bad(422, "needs either", "{'if':[" + key + ",'etag':'*','absent':true}]}"),
              new Bad(422, "needs a \"value\"", "{'put':[" + key + "}]}"),
              new Bad(422, "Ttl", list("put", 1, _ -> ",'value':1,'ttlMs':0")),
              new Bad(422, "ownedBy", list("put", 1, _ -> ",'value':1,'owned':true")),
              new Bad(413, "64 keys", list("get", 65, _ -> "")),
              new Bad(413, "256 KiB", list("put", 5, _ -> big)),
              new Bad(413, "65536", list("put", 1, _ -> big.replace("x", "xx"))))) {
        var answer = leaderless.send("POST", "/api/v1/transactions", json(bad.body));
        String detail = Api.MAPPER.readTree(answer.body()).path("detail").asString("");
        assertEquals(bad.status, answer.statusCode(), detail);
        assertTrue(detail.contains(bad.words), detail);
      }
      assertEquals(Set.of(), leaderless.swarm.names(SharedKind.MAP));
    }
  }

  @Test
  void theLimitsAreThoseOfJava() {
    int overhead = (int) OverlayLimits.size(Value.of("x".repeat(4_000))) - 4_000;
    String value = ",'value':'" + "x".repeat(4_096 - overhead);
    post(413, list("put", 64, i -> value + (i == 0 ? "x'" : "'")));
    post(200, list("put", 64, _ -> value + "'"));
    node.call(204, "PUT maps/m/k0", json("'" + "x".repeat(5_000) + "'"));
    node.assertRefused(413, "present values", POST, json(list("remove", 64, _ -> "")));
    assertEquals(64, node.get("maps/m").size());
  }

  private long ttl(String key) {
    var place = new SharedKey(SharedKind.MAP, "m", key).toOverlayKey();
    return SharedEntry.ttlMillis(node.swarm.overlay().snapshot().store().get(place));
  }

  @Test
  void aPutHasItsOwnTimeToLiveOrThatOfTheRequestOrKeepsIt() {
    String puts = list("put", 2, i -> ",'value':1" + (i == 0 ? ",'ttlMs':7200000" : ""));
    node.call(200, POST + "?ttl=1h", json(puts));
    post(200, list("put", 2, _ -> ",'value':2"));
    assertEquals(List.of(7_200_000L, 3_600_000L), List.of(ttl("k0"), ttl("k1")));
  }

  @Test
  void theTokenForReadingAndAnEndedLeaseWriteNothing() {
    String body = json("{" + PUT_K + "}");
    node.callWith(Api.READ_TOKEN, 403, POST, body);
    node.call(409, POST + "?lease=ended", body);
    node.call(409, POST + "?ownedBy=ended", body);
    assertTrue(node.get("maps").isEmpty());
  }

  @Test
  void anAckThatDoesNotComeIsAnUnknownOutcome() throws Exception {
    String body = json("{" + PUT_K + "}");
    node.assertRefused(504, "Outcome unknown", POST + "?ack=one&ackTimeoutMs=50", body);
    try (Swarm peer = node.startPeer(it -> it)) {
      Await.until("it follows", () -> peer.topology().commander().isPresent());
      var answer = node.start(POST + "?ack=one", body.replace("1", "2")).join();
      assertEquals("one", answer.headers().firstValue("Starling-Ack").orElse(answer.body()));
      assertFalse(peer.map("m", String.class, Integer.class).getLatest("k").isEmpty());
    }
  }
}
