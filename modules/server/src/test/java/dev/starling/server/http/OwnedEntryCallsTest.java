package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SharedKind;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.testkit.support.Await;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The parameter {@code ownedBy}, and where the API shows an owner. */
@Tag("slow")
class OwnedEntryCallsTest {
  private static final String LOCK = "locks/w%C3%BC%201";

  private final ServedNode node = new ServedNode(it -> it.discoveryGrace(Duration.ofMillis(100)));
  private String id;
  private String owned;
  private JsonNode owner;

  @BeforeEach
  void takeALease() {
    JsonNode lease = node.call(201, "POST " + LOCK + "?wait=1m&ttl=1h&data=none", "");
    id = lease.get("lease").asString();
    owned = "?ownedBy=" + id;
    owner = Api.MAPPER.createObjectNode().put("lock", "wü 1").set("token", lease.get("token"));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void release() {
    node.call(204, "DELETE " + LOCK + "/" + id, "");
  }

  @Test
  void entriesEndWithTheirLease() throws Exception {
    node.call(204, "PUT maps/m/a" + owned, "1");
    node.call(204, "PUT maps/m/gone" + owned, "1");
    node.call(204, "DELETE maps/m/gone" + owned, "");
    node.call(404, "DELETE maps/m/gone" + owned, "");
    String puts =
        """
        {"put":[{"map":"m","key":"b","value":2},{"map":"m","key":"c","value":3,"owned":false}]}
        """;
    node.call(200, "POST transactions" + owned, puts);
    node.call(200, "POST transactions", "{\"put\":[{\"map\":\"m\",\"key\":\"a\",\"value\":4}]}");
    assertEquals("{\"a\":4,\"b\":2,\"c\":3}", node.get("maps/m").toString());

    release();
    Await.until("they go", () -> node.get("maps/m").toString().equals("{\"c\":3}"));
    node.call(409, "PUT maps/m/a" + owned, "1");
    node.call(409, "DELETE maps/m/c" + owned, "");
  }

  @Test
  void noWriteDropsOrIgnoresAnOwner() {
    node.call(204, "PUT maps/m/k" + owned, "1");
    node.assertRefused(403, "lease of the lock \"wü 1\"", "PUT maps/m/k", "2");
    node.call(412, "PUT maps/m/k?keepLocal=true", "2");
    node.call(422, "PUT maps/m/x" + owned + "&keepLocal=true", "2");
    node.call(422, "PUT sets/s/x" + owned, "");
    node.call(422, "PUT overlay/entities/x" + owned, "{}");
    node.call(422, "POST maps/m" + owned, "{\"remove\":[\"k\"]}");
    assertEquals(1, node.get("entries").get("entries").size());
    assertEquals(owner, node.get("maps/m?owners=true").at("/k/owner"));
  }

  @Test
  void aTransactionDropsAnOwner() throws Exception {
    for (String key : List.of("anew", "free", "freeBesideOwned", "kept")) {
      node.call(204, "PUT maps/m/" + key + owned + "&ttl=1h", "1");
    }
    String changes =
        """
        {"put":[{"map":"m","key":"anew","value":2},{"map":"m","key":"kept","value":2},
                {"map":"m","key":"free","value":2,"owned":false}],
         "remove":[{"map":"m","key":"anew"}]}
        """;
    assertEquals(1, node.call(200, "POST transactions", changes).at("/remove/0/value").asInt());
    node.call(
        200,
        "POST transactions" + owned,
        "{\"put\":[{\"map\":\"m\",\"key\":\"freeBesideOwned\",\"value\":2,\"owned\":false}]}");

    release();
    Await.until("the owned one goes", () -> !node.get("maps/m").has("kept"));
    assertEquals("{\"anew\":2,\"free\":2,\"freeBesideOwned\":2}", node.get("maps/m").toString());
    assertEquals(List.of(0L, 3_600_000L), List.of(ttlMillis("anew"), ttlMillis("free")));
  }

  private long ttlMillis(String key) {
    var place = new SharedKey(SharedKind.MAP, "m", key).toOverlayKey();
    return SharedEntry.ttlMillis(node.swarm.overlay().snapshot().store().get(place));
  }

  @Test
  void aChangeWithAnUnknownConditionOrOwnerIsRefused() {
    node.call(204, "PUT maps/m/k", "1");
    release(); // The id is known by its form.
    String names =
        "if ifMatch If-None-Match only_if_absent unless absent etag expectedVersion version prevExist"
            + " cas nx owner owned lease_id session ephemeral failIfExists requireAbsent holder";
    for (String name : (names + " heldBy").split(" ", -1)) {
      String value = name.equals("heldBy") ? id : "x";
      String field = "\"%s\":\"%s\"".formatted(name, value);
      node.assertRefused(422, name, "PUT maps/m/k?" + name + "=" + value, "2");
      node.assertRefused(422, name, "POST maps/m", "{\"remove\":[\"k\"]," + field + "}");
      node.assertRefused(422, name, "DELETE maps/m/k", "{" + field + "}");
      node.assertRefused(422, name, "PUT sets/s/e", "{" + field + "}");
      node.assertRefused(422, name, "POST counters/c", "{\"add\":1," + field + "}");
      assertEquals(1, node.get("maps/m/k?" + name + "=" + value).asInt());
    }
    assertEquals(1, node.get("entries").get("entries").size());
  }

  @Test
  void storedValuesAndTheOwnParametersOfClientsPass() {
    String value = "{\"if\":1,\"owner\":\"%s\",\"version\":2}".formatted(id);
    String query =
        "?_=1&v=2&api-version=3&iface=a&notify=b&release=c&requestId=" + UUID.randomUUID();
    node.call(204, "PUT maps/m/k" + query, value);
    node.call(204, "PUT overlay/entities/e" + query, value);
    node.call(
        200, "POST messages", ServedNode.message("high", 7).replace(":7}", ":" + value + "}"));
    assertEquals(id, node.get("maps/m/k").get("owner").asString());
    node.call(204, "DELETE maps/m/k" + query, "{\"reason\":{\"owner\":1}}");
    node.call(204, "DELETE overlay/entities/e", "no JSON");
  }

  @Test
  void aPutWithoutAConditionReplacesTheTimeToLive() {
    for (long ttl : List.of(3_600_000L, 0L)) {
      node.call(204, "PUT maps/m/k" + owned + (ttl == 0 ? "" : "&ttlMs=" + ttl), "1");
      assertEquals(ttl, ttlMillis("k"));
    }
  }

  @Test
  void aLeaseThatEndsDuringTheWaitWritesNothing() {
    CompletableFuture<Boolean> began = new CompletableFuture<>();
    CompletableFuture<Integer> holder = new CompletableFuture<>();
    var _ =
        node.swarm
            .map("m", String.class, Integer.class)
            .async()
            .update(
                "k",
                _ -> {
                  began.complete(true);
                  return holder.join();
                });
    began.join();
    String puts = "{\"put\":[{\"map\":\"m\",\"key\":\"k\",\"value\":1,\"owned\":false}]}";
    var late =
        List.of(
            node.start("PUT maps/m/k" + owned, "1"), node.start("POST transactions" + owned, puts));
    node.call(204, "PUT maps/m/later" + owned, "1");
    release();
    holder.complete(7);
    late.forEach(it -> assertEquals(409, it.join().statusCode(), it.join().body()));
    assertEquals(7, node.get("maps/m/k?latest=true").asInt());
  }

  @Test
  void readsListsAndEventsShowTheOwner() {
    var stream =
        node.start(ServedNode.TOKEN, "GET events?map=m", "", HttpResponse.BodyHandlers.ofLines());
    try (Stream<String> lines = stream.join().body()) {
      node.call(204, "PUT maps/m/a", "1");
      node.call(204, "PUT maps/m/b" + owned, "2");
      List<JsonNode> events =
          lines
              .filter(line -> line.startsWith("data: "))
              .limit(2)
              .map(line -> Api.MAPPER.readTree(line.substring("data: ".length())))
              .toList();
      assertFalse(events.get(0).has("owner"));
      assertEquals(owner, events.get(1).get("owner"));
    }
    for (String query : List.of("", "?latest=true")) {
      HttpHeaders headers = node.start("GET maps/m/b" + query, "").join().headers();
      assertEquals(Optional.of("w%C3%BC%201"), headers.firstValue("Starling-Owner-Lock"));
      assertEquals(owner.get("token").asString(), headers.firstValue("Starling-Owner-Token").get());
    }
    assertTrue(
        node.start("GET maps/m/a", "").join().headers().allValues("Starling-Owner-Lock").isEmpty());
    assertEquals(
        "{\"a\":{\"value\":1},\"b\":{\"value\":2,\"owner\":" + owner + "}}",
        node.get("maps/m?owners=true").toString());
    String link =
        node.start("GET maps/m?owners=true&limit=1", "").join().headers().firstValue("Link").get();
    assertTrue(link.contains("owners=true&after=a"), link);
    assertEquals(List.of(owner), node.get("entries").findValues("owner"));
  }
}
