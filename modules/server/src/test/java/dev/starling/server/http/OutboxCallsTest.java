package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The calls for the outbox, also together with the inbox. */
class OutboxCallsTest {
  private static final String ABSENT = "off@127.0.0.3";

  @TempDir private Path data;

  private ServedNode start() {
    return new ServedNode(it -> it.dataDirectory(data));
  }

  private static String order(String to, int body) {
    return "{\"to\":\"%s\",\"body\":%s,\"lifetimeMs\":3600000}".formatted(to, body);
  }

  private static String store(ServedNode node, String order) {
    return node.call(201, "POST outbox", order).get("id").asString();
  }

  @Test
  void listsCancelsAndRemembersAcrossARestart() {
    List<String> ids;
    try (ServedNode node = start()) {
      ids = Stream.of(1, 2, 3).map(body -> store(node, order(ABSENT, body))).toList();
      node.callWith(Api.READ_TOKEN, 403, "POST outbox", "");
      node.callWith(Api.READ_TOKEN, 403, "DELETE outbox/" + ids.get(1), "");
      node.callWith("wrong", 401, "GET outbox", "");
      node.call(200, "DELETE outbox/" + ids.get(0), "");
    }
    try (ServedNode node = start()) {
      assertEquals(ids.subList(1, 3), node.get("outbox").findValuesAsString("id"));
      assertEquals(ids.subList(1, 2), node.get("outbox?limit=1").findValuesAsString("id"));
      JsonNode canceled = node.get("outbox/" + ids.get(0));
      assertEquals("canceled", canceled.get("outcome").asString());
      assertFalse(canceled.get("mayHaveArrived").asBoolean());
    }
  }

  @Test
  @Tag("slow")
  void aMessageThatBlocksHasTheReason() throws Exception {
    try (ServedNode base = start();
        Swarm truck = base.startPeer(it -> it.redeliverOnFailure(true))) {
      truck
          .comms()
          .onMessage(message -> {
            throw new IllegalStateException("secret");
          });
      String id = store(base, order(truck.self().name(), 1));
      store(base, order(truck.self().name(), 2));
      Await.until("the reason", () -> base.get("outbox/" + id).has("blocked"));
      assertEquals(
          List.of("a handler throws java.lang.IllegalStateException"),
          base.get("outbox").findValuesAsString("blocked"));
      assertFalse(base.call(200, "DELETE outbox/" + id, "").has("blocked"));
    }
  }

  @Test
  void aMessageForAPatternHasItsIdInTheInbox() throws Exception {
    try (ServedNode node = start()) {
      String id = store(node, order("*@*", 1));
      Await.until("it arrives", () -> !node.get("inbox").isEmpty());
      assertEquals(List.of(id), node.get("inbox").findValuesAsString("storedId"));
      assertEquals(List.of("*@*"), node.get("outbox").findValuesAsString("to"));
    }
  }

  @Test
  void refusalsNameTheirCause() {
    String order = order(ABSENT, 1);
    try (ServedNode node = new ServedNode(it -> it)) {
      node.assertRefused(409, "data", "POST outbox", order);
      assertEquals("[]", node.get("outbox").toString());
    }
    try (ServedNode node = start()) {
      for (String lifetime :
          List.of("null", "0", "-1", "1.5", "7776000001", "1" + "0".repeat(30))) {
        node.assertRefused(422, "90 days", "POST outbox", order.replace("3600000", lifetime));
      }
      node.assertRefused(422, "truck", "POST outbox", order("truck", 1));
      node.assertRefused(422, "\"body\" is missing", "POST outbox", order.replace("body", "b"));
      node.assertRefused(422, "Nothing was changed", "POST outbox?waitMs=5", order);
      node.call(413, "POST outbox", order.replace(":1,", ":\"" + "x".repeat(1 << 20) + "\","));
      node.call(404, "DELETE outbox/-", "");
      assertEquals("[]", node.get("outbox").toString());
    }
  }

  @Test
  void aStoredMessageWaitsForTheClientAndCanBeCanceledUntilItIsRead() throws Exception {
    try (ServedNode truck = new ServedNode(it -> it);
        Swarm base = truck.startPeer(it -> it.dataDirectory(data))) {
      Outbox outbox = base.outbox();
      List<String> ids =
          Stream.of("first", "canceled", "last")
              .map(body ->
                  outbox
                      .send(ServedNode.NAME, Value.of(body), Duration.ofHours(1))
                      .toCompletableFuture()
                      .join())
              .toList();
      awaitInbox(truck, "first", "canceled", "last");
      base.comms().send(ServedNode.NAME, Value.of("stop"), Priority.CRITICAL);
      outbox.cancel(ids.get(1)).toCompletableFuture().join();
      awaitInbox(truck, "stop", "first", "last");
      assertEquals(2, outbox.pending().size());

      truck.get("inbox").forEach(truck::delete);

      Await.until("all have ended", () -> outbox.pending().isEmpty());
      assertEquals(OutboxMessage.State.DELIVERED, outbox.outcome(ids.get(2)).orElseThrow().state());
      Await.until(
          "the cancel is confirmed",
          () -> !outbox.outcome(ids.get(1)).orElseThrow().mayHaveArrived());
    }
  }

  private static void awaitInbox(ServedNode node, String... bodies) throws Exception {
    Await.until(
        "the inbox has " + List.of(bodies),
        () ->
            node.callWith(Api.READ_TOKEN, 200, "GET inbox", "")
                .findValuesAsString("body")
                .equals(List.of(bodies)));
  }

  @Test
  void concurrentRepeatsWithAKeyStoreOneMessage() throws Exception {
    try (ServedNode node = start();
        Api api = Api.of(node.swarm, ServedNode.TOKEN)) {
      ExecutorService clients = Executors.newFixedThreadPool(8);
      Callable<String> repeat = () -> post(api, 201, "k", 1);
      Set<String> ids = new HashSet<>();
      try {
        for (var answer : clients.invokeAll(Collections.nCopies(32, repeat))) {
          ids.add(Api.MAPPER.readTree(answer.get()).get("id").asString());
        }
      } finally {
        clients.shutdown();
      }
      assertTrue(post(api, 422, "k", 2).contains("another receiver or body"));
      assertTrue(post(api, 422, "k".repeat(256), 1).contains("1 to 255"));
      assertEquals(1, ids.size());
      assertEquals(List.copyOf(ids), node.get("outbox").findValuesAsString("id"));
    }
  }

  @Test
  void otherChangesSayThatTheyIgnoreAKey() throws Exception {
    String[] headers = {"Authorization", "Bearer " + ServedNode.TOKEN, "Idempotency-Key", "k"};
    try (ServedNode node = start();
        Api api = Api.of(node.swarm, ServedNode.TOKEN)) {
      assertTrue(
          warning(api.send("POST", "/api/v1/counters/c", "{\"add\": 1}", headers))
              .contains("Idempotency-Key is ignored"));
      assertEquals(1, node.swarm.counter("c").value());
      assertEquals("", warning(api.send("GET", "/api/v1/counters/c", "", headers)));
      assertEquals("", warning(api.send("POST", "/api/v1/outbox", order(ABSENT, 1), headers)));
    }
  }

  private static String warning(HttpResponse<String> answer) {
    return answer.headers().firstValue("Starling-Warning").orElse("");
  }

  private static String post(Api api, int status, String key, int body) throws Exception {
    HttpResponse<String> answer =
        api.send(
            "POST",
            "/api/v1/outbox",
            order(ABSENT, body),
            "Authorization",
            "Bearer " + ServedNode.TOKEN,
            "Idempotency-Key",
            key);
    assertEquals(status, answer.statusCode(), answer.body());
    return answer.body();
  }

  @Test
  void pagesOfEndedMessagesContinueAfterARestart() {
    List<String> ids;
    String next;
    try (ServedNode node = start()) {
      ids =
          Stream.of(0, 1, 2, 3).map(i -> store(node, order("off" + i + "@127.0.0.3", i))).toList();
      ids.subList(0, 3).forEach(id -> node.call(200, "DELETE outbox/" + id, ""));
      HttpResponse<String> page = node.start("GET outbox?outcome=canceled&limit=2", "").join();
      assertEquals(ids.subList(0, 2), Api.MAPPER.readTree(page.body()).findValuesAsString("id"));
      next =
          page.headers()
              .firstValue("Link")
              .orElseThrow()
              .replaceAll(".*<(.*)>; rel=\"next\"", "$1");
    }
    try (ServedNode node = start()) {
      assertEquals(ids.subList(2, 3), node.get("outbox" + next).findValuesAsString("id"));
      assertEquals(
          ids.subList(1, 2),
          node.get("outbox?outcome=canceled&search=OFF1").findValuesAsString("id"));
      assertEquals(ids.subList(3, 4), node.get("outbox?limit=50000").findValuesAsString("id"));
      assertEquals("[]", node.get("outbox?outcome=expired").toString());
      node.assertRefused(422, "expired", "GET outbox?outcome=lost", "");
      node.assertRefused(422, "after", "GET outbox?after=x", "");
    }
  }
}
