package dev.starling.server.http;

import static dev.starling.server.http.ServedNode.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The inbox, and senders that wait for the final outcome. */
class InboxCallsTest {
  private static final String DELIVERED = "{\"outcome\":\"delivered\",\"reason\":null}";

  private final ServedNode node = new ServedNode(it -> it.criticalDeadline(Duration.ofHours(1)));

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void aMessageIsDeliveredWhenItIsDeletedEvenIfOthersStillWait() {
    var first = node.start("POST messages?wait=5m", message("critical", 1));
    JsonNode read = node.next();
    assertEquals(
        "{\"outcome\":\"queued\",\"reason\":null}",
        node.call(200, "POST messages?waitMs=50", message("critical", 2)).toString());
    assertFalse(first.isDone());

    node.delete(read);

    assertEquals(DELIVERED, first.join().body());
    assertEquals(2, node.next().get("body").asInt());
    node.call(404, "DELETE inbox/" + read.get("id").asString(), "");
  }

  @Test
  void aReaderWaitsForMessagesOfAnyPriority() throws Exception {
    assertEquals("[]", node.get("inbox?waitMs=1").toString());
    var reader = node.start("GET inbox?wait=5m", "");

    JsonNode sent = node.call(200, "POST messages?wait=5m", message("low", 7));

    assertEquals("sent", sent.get("outcome").asString());
    assertTrue(reader.join().body().endsWith("\"redelivered\":false,\"body\":7}]"));
    Await.until("it is also listed", () -> node.get("messages").size() == 1);
  }

  @Test
  void onlyAClientThatCanActMarksAMessage() {
    node.call(200, "POST messages", message("critical", 1));
    node.callWith("wrong", 401, "GET inbox", "");
    JsonNode seen = node.callWith(Api.READ_TOKEN, 200, "GET inbox?wait=5m", "").get(0);
    node.callWith(Api.READ_TOKEN, 403, "DELETE inbox/" + seen.get("id").asString(), "");
    node.call(200, "HEAD inbox", "");

    assertFalse(node.next().get("redelivered").asBoolean());
    assertTrue(node.next().get("redelivered").asBoolean());
  }

  @Test
  void theSenderLearnsThatNobodyHasHandledItsMessage() {
    try (ServedNode hasty = new ServedNode(it -> it.criticalDeadline(Duration.ofMillis(100)));
        Swarm peer = hasty.startPeer(it -> it)) {
      String alarm = message("critical", 1).replace(ServedNode.NAME, peer.self().name());
      assertEquals(
          "{\"outcome\":\"dropped\",\"reason\":\"expired\"}",
          hasty.call(200, "POST messages?wait=5m", alarm).toString());
    }
  }

  @Test
  void theOutcomeIsUnknownIfTheNodeEndsFirst() {
    var sender = node.start("POST messages?wait=5m", message("critical", 1));
    node.next();

    node.swarm.close();

    assertEquals(504, sender.join().statusCode(), sender.join().body());
  }

  @Test
  @Tag("full")
  void waitingSendersAreBoundedAndLeaveRoomForTheirReceiver() throws Exception {
    List<CompletableFuture<HttpResponse<String>>> senders = new ArrayList<>();
    while (senders.size() < 64) {
      senders.add(node.start("POST messages?wait=5m", message("critical", 1)));
      Await.until("it waits", () -> node.get("inbox").size() == senders.size());
    }
    HttpResponse<String> excess =
        node.start("POST messages?wait=1h", message("critical", 2)).join();
    assertTrue(excess.body().contains("queued"), excess.body());
    assertTrue(excess.headers().firstValue("Starling-Warning").isPresent());
    Await.until("it was sent", () -> node.get("inbox").size() == 65);

    node.get("inbox").forEach(node::delete);

    senders.forEach(sender -> assertEquals(DELIVERED, sender.join().body()));
  }

  @Test
  @Tag("slow")
  void readersCannotTakeThePlacesOfTheProgram() throws Exception {
    List<CompletableFuture<HttpResponse<String>>> readers = new ArrayList<>();
    while (readers.size() <= 64) {
      readers.add(
          node.start(
              Api.READ_TOKEN, "GET inbox?wait=5m", "", HttpResponse.BodyHandlers.ofString()));
    }
    Await.until("one is refused", () -> readers.stream().anyMatch(CompletableFuture::isDone));
    node.callWith(Api.READ_TOKEN, 503, "GET inbox", "");
    assertEquals("[]", node.get("inbox?waitMs=10").toString());

    var lines = HttpResponse.BodyHandlers.ofLines();
    for (int i = 0; i <= 64; i++) {
      var stream = node.start(Api.READ_TOKEN, "GET events", "", lines).join();
      assertEquals(i < 64 ? 200 : 503, stream.statusCode());
    }
    assertEquals(200, node.start(ServedNode.TOKEN, "GET events", "", lines).join().statusCode());
  }

  @Test
  @Tag("full")
  void theProblemOfABacklogAllowsForAClientThatIsTooSlow() throws Exception {
    node.call(200, "POST messages", message("critical", 1));
    node.call(200, "POST messages", message("critical", 2));
    Thread.sleep(25_000); // Most of the 30 s after which a waiting message is a problem.
    node.delete(node.next());

    Await.until("it is listed", () -> node.swarm.problems().toString().contains("in the inbox"));

    String problems = node.swarm.problems().toString();
    assertTrue(problems.contains("backlog") && problems.contains("--inbox=false"), problems);
  }

  @Test
  void unusableTimesSendNothing() {
    String timed = message("high", 1).replace("}", ",\"lifetimeMs\":5}");
    node.assertRefused(422, "waitMs", "POST messages?wait=8d", timed);
    node.assertRefused(422, "twice", "POST messages?lifetimeMs=6", timed);
    node.assertRefused(422, "from 1 to", "POST messages", timed.replace("5}", "0}"));
    node.assertRefused(422, "limit", "GET inbox?limit=1001", "");
    assertEquals("[]", node.get("inbox").toString());
  }

  @Test
  void aNodeWithoutAnInboxNamesTheOption() throws Exception {
    try (Api api = Api.started()) {
      HttpResponse<String> answer = api.get("/api/v1/inbox");
      assertEquals(409, answer.statusCode());
      assertTrue(answer.body().contains("--inbox"), answer.body());
    }
  }
}
