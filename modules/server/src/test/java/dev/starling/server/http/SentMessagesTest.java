package dev.starling.server.http;

import static dev.starling.server.http.ServedNode.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.testkit.support.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A client finds out what has become of each message that it has sent. */
@Tag("slow")
class SentMessagesTest {
  private static final Pattern NEXT = Pattern.compile("<([^>]*)>; rel=\"next\"");

  @TempDir private Path data;
  @AutoClose private final HttpClient client = HttpClient.newHttpClient();
  private ServedNode node;

  @BeforeEach
  void start() {
    node = new ServedNode(it -> it.dataDirectory(data));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private JsonNode store(String body, String key, long lifetimeMillis) throws Exception {
    String order =
        "{\"to\":\"truck@fleet\",\"body\":\"%s\",\"lifetimeMs\":%s}"
            .formatted(body, lifetimeMillis);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(node.server.url() + "/api/v1/outbox"))
            .header("Authorization", "Bearer " + ServedNode.TOKEN)
            .header("Idempotency-Key", key)
            .POST(HttpRequest.BodyPublishers.ofString(order))
            .build();
    return Api.MAPPER.readTree(client.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private String store(String body, String key) throws Exception {
    return store(body, key, 86_400_000).get("id").asString();
  }

  private String send(String priority, int body) {
    HttpResponse<String> answer = node.start("POST messages", message(priority, body)).join();
    return answer.headers().firstValue("Starling-Message-Id").orElseThrow();
  }

  /** Follows all pages. */
  private List<String> sent(String query, String field) {
    List<String> values = new ArrayList<>();
    for (String next = "?" + query; next != null; ) {
      HttpResponse<String> page = node.start("GET messages/sent" + next, "").join();
      assertEquals(200, page.statusCode(), page.body());
      Api.MAPPER.readTree(page.body()).forEach(row -> values.add(row.path(field).asString("")));
      Matcher link = NEXT.matcher(page.headers().firstValue("Link").orElseThrow());
      next = link.find() ? link.group(1) : null;
    }
    return values;
  }

  private static void awaitNextMillisecond() throws Exception {
    long now = System.currentTimeMillis();
    Await.until("the clock has moved", () -> System.currentTimeMillis() > now);
  }

  @Test
  void oneListHasStoredAndOtherMessagesNewestFirst() throws Exception {
    String canceled = store("unload", "order 1");
    awaitNextMillisecond();
    send("critical", 2);
    awaitNextMillisecond();
    store("refuel", "order 3");
    node.call(200, "DELETE outbox/" + canceled, "");
    awaitNextMillisecond();
    send("high", 4);

    assertEquals(List.of("4", "refuel", "2", "unload"), sent("bodyBytes=99&limit=1", "body"));
    assertEquals(List.of("", "order 3", "", "order 1"), sent("", "key"));
    assertEquals(List.of("sent", "pending", "pending", "canceled"), sent("", "outcome"));
    assertEquals(List.of("true", "false"), sent("outcome=pending", "stored"));
    assertEquals(List.of("high", "critical"), sent("to=" + ServedNode.NAME, "priority"));
    assertEquals(List.of("", "", "", ""), sent("", "body"));
    node.assertRefused(422, "after", "GET messages/sent?after=x", "");
  }

  @Test
  void theOutcomeOfEachCriticalMessageIsAnEvent() {
    var events =
        node.start(ServedNode.TOKEN, "GET events", "", HttpResponse.BodyHandlers.ofLines()).join();
    try (Stream<String> lines = events.body()) {
      List<String> ids = List.of(send("critical", 1), send("critical", 2), send("critical", 3));
      ids.forEach(_ -> node.delete(node.next()));

      assertEquals(
          ids.stream().map(id -> id + " delivered").toList(),
          lines
              .filter(line -> line.contains("message_outcome"))
              .limit(ids.size())
              .map(line -> Api.MAPPER.readTree(line.substring("data: ".length())))
              .map(event -> event.get("id").asString() + " " + event.get("outcome").asString())
              .toList());
      assertEquals(ids.reversed(), sent("outcome=delivered", "id"));
    }
  }

  @Test
  void aSearchFindsOnlyKeysIdsReceiversAndBodies() throws Exception {
    String first = store("Unload", "order-1");
    String second = store("refuel", "order-10");
    String third = send("critical", 777_777_777);

    // All have these in their times, their lifetimes or the names of their fields.
    for (String text : List.of("86400000", "pending", "lifetime")) {
      assertEquals(List.of(), sent("search=" + text, "id"), text);
      assertTrue(node.get("outbox?search=" + text).isEmpty(), text);
    }
    assertEquals(List.of(second, first), sent("search=ORDER-&limit=1", "id"));
    assertEquals(List.of(second, first), sent("search=truck", "id"));
    for (String text : List.of("order-1", "unLOAD", first)) {
      assertEquals(List.of(first), sent("search=" + text, "id"), text);
    }
    for (String text : List.of("777777777", third)) {
      assertEquals(List.of(third), sent("search=" + text, "id"), text);
    }
  }

  @Test
  void aRestartedNodeReadsAndSearchesPendingBodiesOnItsDisk() throws Exception {
    String first = store("unload", "a");
    store("x".repeat(600_000), "b");
    store("y".repeat(600_000), "c");
    stop();
    start();

    assertEquals(List.of("", "", "unload"), sent("bodyBytes=99", "body"));
    assertEquals(List.of(first), sent("search=unload", "id"));
    assertEquals(2, node.get("messages/sent?bodyBytes=1000000").size());
  }

  @Test
  void theTokenForReadingNeitherGetsNorGuessesABody() throws Exception {
    store("secret", "a");
    send("critical", 777_777_777);

    JsonNode all = node.callWith(Api.READ_TOKEN, 200, "GET messages/sent?bodyBytes=99", "");
    assertEquals(2, all.size());
    assertEquals(List.of(), all.findValues("body"));
    for (String text : List.of("secret", "777777777")) {
      assertTrue(
          node.callWith(Api.READ_TOKEN, 200, "GET messages/sent?search=" + text, "").isEmpty());
    }
  }

  @Test
  void pagesHaveEachMessageOnceAlthoughManyShareAMillisecond() {
    List<String> ids =
        IntStream.range(0, 40)
            .mapToObj(i -> node.swarm.outbox().send("t@fleet", Value.of(i), Duration.ofHours(1)))
            .toList()
            .stream()
            .map(stored -> stored.toCompletableFuture().join())
            .toList();
    node.call(200, "DELETE outbox/" + ids.get(20), "");

    assertEquals(ids.reversed(), sent("limit=7", "id"));
  }

  @Test
  void aRepeatedKeyNamesTheEarlierMessage() throws Exception {
    JsonNode first = store("unload", "k", 60_000);
    JsonNode repeat = store("unload", "k", 90_000);

    assertFalse(first.has("earlier"));
    assertEquals(first.get("id"), repeat.get("id"));
    assertEquals(60_000, repeat.at("/earlier/lifetimeMs").asInt());
    assertEquals("pending", repeat.at("/earlier/outcome").asString());
  }

  @Test
  void aLossThatOnlyTheListShowsIsStillLogged() throws Exception {
    stop();
    node = new ServedNode(it -> it.criticalDeadline(Duration.ofMillis(100)));
    Logger logger = Logger.getLogger("dev.starling.messages");
    List<String> lines = new CopyOnWriteArrayList<>();
    logger.setFilter(line -> !lines.add(line.getMessage()));
    try {
      send("critical", 1);
      Await.until("it has expired", () -> sent("", "reason").equals(List.of("expired")));
      Await.until("a warning", () -> lines.toString().contains("has not read this outcome"));
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void aPeekAtTheInboxHandsNothingOver() {
    send("critical", 1);

    assertEquals(1, node.get("inbox?peek=true&wait=1m").size());
    assertFalse(data.resolve("inbox-client").toFile().exists());
    assertFalse(node.next().get("redelivered").asBoolean());
    assertTrue(data.resolve("inbox-client").toFile().exists());
  }
}
