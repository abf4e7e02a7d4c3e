package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.server.json.PathId;
import dev.starling.testkit.support.Await;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The parameters {@code latest} and {@code prefix} of lists and of the event stream. */
@Tag("slow")
class LatestAndPrefixTest {
  private static final List<String> LISTS =
      List.of("maps", "maps/m", "sets", "sets/s", "counters", "entries", "overlay");

  private static Stream<String> events(Api api, String query) throws Exception {
    var request = HttpRequest.newBuilder(api.url().resolve("/api/v1/events?" + query)).build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofLines()).body();
  }

  private static void put(Api api, String map, String key, Value value) {
    api.swarm.emit(new SharedChanged(1, SharedKind.MAP, map, key, null, value));
  }

  @Test
  void aStreamHasOnlyTheKeysWithItsPrefix() throws Exception {
    String prefix = "a\"\\E/😀";
    String query = "prefix=" + PathId.encode(prefix);
    try (Api api = Api.started();
        Stream<String> ofMap = events(api, "map=m&" + query);
        Stream<String> ofAll = events(api, query)) {
      api.swarm.emit(new SharedChanged(1, SharedKind.SET, "m", prefix, null, Value.TRUE));
      put(api, "m", "a", Value.map(Map.of("key", Value.of(prefix))));
      put(api, "m\"", prefix, Value.of(1));
      put(api, "m", prefix + "1", Value.of(2));
      api.swarm.emit(new SharedChanged(1, SharedKind.MAP, "m", prefix + "1", Value.of(2), null));
      api.swarm.emit(new EventsMissed(1, 5));
      assertEquals(List.of("2", "null", "reset"), values(ofMap, 3));
      assertEquals(List.of("1", "2", "null"), values(ofAll, 3));
    }
  }

  private static List<String> values(Stream<String> lines, int count) {
    return lines
        .filter(line -> line.startsWith("data: "))
        .limit(count)
        .map(line -> Api.MAPPER.readTree(line.substring("data: ".length())))
        .map(event ->
            event.has("value") ? event.get("value").toString() : event.get("type").asString())
        .toList();
  }

  @Test
  void aStreamThatSkipsEventsTellsWhereToResume() throws Exception {
    try (Api api = Api.started(null, Duration.ofSeconds(4));
        Stream<String> stream = events(api, "map=quiet")) {
      Iterator<String> lines = stream.filter(line -> line.matches("\\w.*")).iterator();
      String first = lines.next();
      put(api, "other", "k", Value.TRUE);
      String next = lines.next();
      assertTrue(next.startsWith("id: ") && !next.equals(first), next);
    }
  }

  @Test
  void latestAsksTheLeader() {
    try (ServedNode node = new ServedNode(it -> it.discoveryGrace(Duration.ofMillis(100)))) {
      node.call(204, "PUT maps/m/a1", "1");
      node.call(204, "PUT maps/m/b1", "2");
      for (String list : LISTS) {
        var headers = node.start("GET " + list + "?latest=true&limit=1", "").join().headers();
        assertEquals(List.of(), headers.allValues("Starling-Warning"), list);
        for (String link : headers.firstValue("Link").orElseThrow().split(", ", -1)) {
          assertTrue(link.contains("&latest=true"), list + ": " + link);
        }
      }
      assertEquals("{\"a1\":1}", node.get("maps/m?prefix=a&latest=true").toString());
      var stream =
          node.start(
              ServedNode.TOKEN, "GET events?latest=true", "", HttpResponse.BodyHandlers.ofLines());
      try (Stream<String> lines = stream.join().body()) {
        assertTrue(lines.findFirst().orElseThrow().startsWith("id: "));
      }
    }
  }

  /** The answer is larger than a page, and than what the sockets hold. */
  @Test
  void aWholeMapIsOneInstantForASlowClient() throws Exception {
    try (ServedNode node = new ServedNode(it -> it.discoveryGrace(Duration.ofMillis(100)))) {
      var map = node.swarm.map("m", String.class, String.class);
      String filling = "x".repeat(50_000);
      IntStream.range(0, 400).forEach(i -> map.put("f" + i, filling).toCompletableFuture().join());
      node.call(204, "PUT maps/m/a", "1");
      var answer =
          node.start(ServedNode.TOKEN, "GET maps/m", "", HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream body = answer.join().body()) {
        node.call(
            200,
            "POST transactions",
            """
            {"remove":[{"map":"m","key":"a"}],"put":[{"map":"m","key":"z","value":1}]}
            """);
        JsonNode all = Api.MAPPER.readTree(body);
        assertEquals(List.of(true, false, 401), List.of(all.has("a"), all.has("z"), all.size()));
      }
    }
  }

  @Test
  void latestIsRefusedWithoutVoters() throws Exception {
    try (Api api = Api.started()) {
      for (String path : List.of("maps", "overlay", "counters/c")) {
        assertEquals(200, api.get("/api/v1/" + path).statusCode(), path);
        assertEquals(403, api.get("/api/v1/" + path + "?latest=true").statusCode(), path);
      }
    }
  }

  @Test
  void listsThatWaitForALeaderLeaveRoomForOthers() throws Exception {
    try (ServedNode node = new ServedNode(it -> it.quorum(Quorum.majorityOf(3)))) {
      var stream =
          node.start(
              ServedNode.TOKEN, "GET events?latest=true", "", HttpResponse.BodyHandlers.ofLines());
      var lists =
          IntStream.rangeClosed(0, 64 + 16)
              .mapToObj(i -> node.start("GET " + LISTS.get(i % LISTS.size()) + "?latest=true", ""))
              .toList();
      Await.until("one is refused", () -> lists.stream().anyMatch(it -> it.isDone()));
      node.call(204, "PUT maps/m/k", "1");
      assertEquals("{\"k\":1}", node.get("maps/m").toString());
      Stream.concat(lists.stream(), Stream.of(stream))
          .filter(it -> it.isDone())
          .forEach(it -> assertEquals(503, it.join().statusCode()));
    }
  }
}
