package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.OutboxListing;
import dev.starling.testkit.support.Await;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator who has only the base learns of vehicles and orders. */
@Tag("slow")
class FleetCallsTest {
  @TempDir private Path data;

  private ServedNode start() {
    return new ServedNode(it -> it.dataDirectory(data));
  }

  private static String store(ServedNode base, String to, String body, String key) {
    return base.swarm
        .outbox()
        .send(to, Value.of(body), Duration.ofHours(1), key)
        .toCompletableFuture()
        .join();
  }

  private static List<String> ids(ServedNode base, String query) {
    return base.get("outbox?" + query).findValuesAsString("id");
  }

  @Test
  void anOrderIsFoundByItsKeyOrReceiverAlsoAfterARestart() {
    String one;
    String ten;
    try (ServedNode base = start()) {
      one = store(base, "truck1@fleet", "unload", "Order 1");
      ten = store(base, "truck1@fleet0", "refuel", "Order 10");
    }
    try (ServedNode base = start()) {
      for (String query : List.of("key=Order%201", "search=Order%201", "to=truck1@fleet")) {
        assertEquals(List.of(one), ids(base, query), query);
      }
      base.call(200, "DELETE outbox/" + one, "");
      assertEquals(List.of(one), ids(base, "key=Order%201"));
      assertEquals(List.of(ten), ids(base, "blocked=false"));
      for (String query :
          List.of("key=Order%201&outcome=pending", "key=", "key=%C3%BC", "blocked=true")) {
        assertEquals(List.of(), ids(base, query), query);
      }
      store(base, "base@*", "a pattern is no absent node", "p");
      assertEquals(
          "[{\"node\":\"truck1@fleet0\",\"pending\":1}]",
          base.get("node").at("/outbox/absent").toString());
    }
  }

  @Test
  void onlyAWriterSeesPendingBodiesAndLookingMarksNothing() throws Exception {
    try (ServedNode base = start()) {
      String path = "outbox/" + store(base, "truck1@fleet", "unload", "k");
      for (String each : List.of(path + "?bodyBytes=99", "outbox?bodyBytes=99")) {
        Await.until(
            "the body is shown",
            () -> base.get(each).findValuesAsString("body").equals(List.of("unload")));
        assertEquals(
            List.of(), base.callWith(Api.READ_TOKEN, 200, "GET " + each, "").findValues("body"));
      }
      assertEquals(List.of(), base.get("outbox").findValues("body"));
      assertEquals(List.of(), base.get(path).findValues("body"));
      assertEquals(List.of(), ids(base, "search=unload&bodyBytes=99"));
      assertFalse(base.call(200, "DELETE " + path, "").get("mayHaveArrived").asBoolean());
      assertFalse(base.get(path + "?bodyBytes=99").has("body"));
    }
  }

  @Test
  void largeBodiesComeOnRequestAndEndTheirPage() {
    try (ServedNode base = start()) {
      List<String> all =
          Stream.of("a", "b", "c")
              .map(key -> store(base, "t@fleet", key.repeat(600_000), key))
              .toList();
      assertFalse(base.get("outbox/" + all.get(0) + "?bodyBytes=99").has("body"));
      HttpResponse<String> page = base.start("GET outbox?bodyBytes=1000000", "").join();
      assertEquals(2, Api.MAPPER.readTree(page.body()).findValues("body").size());
      assertTrue(
          page.headers()
              .firstValue("Link")
              .orElseThrow()
              .contains("bodyBytes=1000000&after=" + all.get(1)));
      base.call(422, "GET outbox?bodyBytes=1000001", "");
    }
  }

  @Test
  void theProblemOfALeafIsListedAndCountedButIsNotThatOfTheBase() throws Exception {
    try (ServedNode base = start();
        Swarm truck = base.startPeer(it -> it.leaf(true).redeliverOnFailure(false))) {
      truck
          .comms()
          .onMessage(message -> {
            throw new IllegalStateException();
          });
      store(base, ServedNode.PEER, "unload", "k");
      Await.until(
          "the base knows",
          () -> base.get("nodes").findValuesAsString("code").equals(List.of("handler-failed")));
      assertTrue(
          base.start("GET /metrics", "").join().body().contains("starling_leaf_problems 1.0"));
      assertEquals(List.of(), base.swarm.problems());
    }
  }

  @Test
  void aNodeWithoutHttpDeclinesTheQuestionForItsLoadSilently() {
    try (ServedNode base = start();
        Swarm truck = base.startPeer(it -> it)) {
      for (int round = 0; round < 3; round++) {
        assertTrue(
            assertThrows(CompletionException.class, () -> askForLoad(base))
                .toString()
                .contains("undef"));
        assertEquals(0, truck.counters().get("messages_undeliverable"));
        try (SwarmServer unused = SwarmServer.builder(truck).http("127.0.0.1:0").start()) {
          askForLoad(base);
        }
      }
    }
  }

  private static void askForLoad(ServedNode base) {
    base.swarm
        .call(ServedNode.PEER, "starling_server", "process_info", List.of(), Duration.ofMinutes(1))
        .toCompletableFuture()
        .join();
  }

  @Test
  void theTimeOfAPositionOutlastsARestart() {
    long written;
    try (ServedNode base = start()) {
      base.call(204, "PUT overlay/entities/truck1", "{\"position\":[1,2]}");
      written = base.get("entries").at("/entries/0/writtenAt").asLong(0);
      assertTrue(written >= base.swarm.self().startedAtMillis());
    }
    try (ServedNode base = start()) {
      assertEquals(written, base.get("entries").at("/entries/0/writtenAt").asLong());
    }
  }

  @Test
  @Tag("full")
  void aDiskThatHangsCostsOnlyTheBody() throws Exception {
    try (ServedNode base = start()) {
      String id = store(base, "truck1@fleet", "unload", "k");
      OutboxListing outbox = (OutboxListing) base.swarm.outbox();
      for (int waiting : List.of(32, 0)) {
        CompletableFuture<Void> repaired = hang(outbox, id);
        try {
          Stream.generate(() -> outbox.bodies(List.of(id)))
              .limit(waiting)
              .forEach(read -> assertFalse(read.isDone()));
          assertEquals(waiting > 0, outbox.bodies(List.of(id)).isCompletedExceptionally());
          HttpResponse<String> answer = base.start("GET outbox/" + id + "?bodyBytes=99", "").join();
          assertTrue(answer.body().contains("pending") && !answer.body().contains("unload"));
          assertTrue(answer.headers().firstValue("Starling-Warning").isPresent());
        } finally {
          repaired.complete(null);
        }
        Await.until(
            "the body is shown", () -> base.get("outbox/" + id + "?bodyBytes=99").has("body"));
      }
    }
  }

  /** Keeps the disk's thread in the callback of a read, until the result is completed. */
  private static CompletableFuture<Void> hang(OutboxListing outbox, String id) {
    Thread test = Thread.currentThread();
    CompletableFuture<Void> repaired = new CompletableFuture<>();
    while (true) {
      CompletableFuture<Boolean> caught = new CompletableFuture<>();
      Runnable callback =
          () -> {
            caught.complete(!Thread.currentThread().equals(test));
            if (caught.join()) {
              repaired.join();
            }
          };
      var unused = outbox.bodies(List.of(id)).thenRun(callback);
      if (caught.join()) {
        return repaired;
      }
    }
  }
}
