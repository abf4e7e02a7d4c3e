package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The parameters that keep answers small in a large fleet. */
@Tag("slow")
class LargeFleetTest {
  private static JsonNode fleet(Api api, String query) throws Exception {
    return Api.MAPPER.readTree(api.get("/api/v1/node?" + query).body()).path("fleet");
  }

  private static String rows(JsonNode fleet) {
    return fleet
        .path("rows")
        .valueStream()
        .map(name -> name.asString().replace("@fleet", ""))
        .collect(Collectors.joining(" "));
  }

  @Test
  void answersDoNotGrowWithTheFleet() throws Exception {
    try (Api small = Api.started();
        Api large = Api.started()) {
      small.swarm.setFleet(1_000);
      large.swarm.setFleet(10_000);
      for (String path :
          List.of(
              "/api/v1/node?rows=200",
              "/api/v1/node?topics=500",
              "/api/v1/topology?leaves=false",
              "/metrics?leaves=false")) {
        HttpResponse<String> answer = large.get(path);
        assertEquals(200, answer.statusCode(), path);
        assertTrue(answer.body().length() < 1.1 * small.get(path).body().length(), path);
      }
    }
  }

  @Test
  void searchOrderAndTotalsCoverAllLeaves() throws Exception {
    try (Api api = Api.started()) {
      api.swarm.setFleet(1_000);
      assertEquals("truck400 truck800 truck1 truck2", rows(fleet(api, "rows=4")));
      assertEquals("truck1000 truck999", rows(fleet(api, "rows=2&sort=p99")));
      assertEquals("truck1000 truck999", rows(fleet(api, "rows=2&sort=node&reverse=true")));

      JsonNode found = fleet(api, "rows=2&search=TRUCK99&include=truck555@fleet");
      assertEquals("truck99 truck990", rows(found));
      assertEquals(11, found.path("matches").asInt());
      assertEquals(999, found.at("/totals/healthy").asInt());
      assertEquals(2, found.at("/totals/down").asInt());
      assertEquals(3_003, found.at("/totals/sent").asInt());
      List<String> listed = found.path("nodes").findValuesAsString("node");
      assertEquals(1 + 2 + 16 + 1, listed.size());
      assertTrue(
          listed.containsAll(List.of("b@h", "truck990@fleet", "truck800@fleet", "truck555@fleet")));
    }
  }

  @Test
  void leavesThatAreNotListedAreAskedOnlyIfNeededAndAFewAtATime() throws Exception {
    try (Api api = Api.started()) {
      api.swarm.setFleet(1_000);
      for (int asked : List.of(18, 218, 418, 618, 818, 998, 998)) {
        fleet(api, asked == 18 ? "rows=20" : "rows=1&sort=memory");
        assertEquals(asked, api.swarm.callees.stream().filter(api.swarm.leaves::contains).count());
      }
    }
  }

  @Test
  void metricsWithoutLeavesKeepTotalsAndOtherNodes() throws Exception {
    try (Api api = Api.started()) {
      for (int vehicles : List.of(3, 5)) {
        api.swarm.setFleet(vehicles);
        String some = api.get("/metrics?leaves=false").body();
        List<String> all = ownSeries(api.get("/metrics").body());
        assertEquals(
            all.stream().filter(line -> !line.contains("truck")).toList(), ownSeries(some));
        assertEquals(11 * vehicles, all.size() - ownSeries(some).size());
      }
    }
  }

  private static List<String> ownSeries(String metrics) {
    return metrics.lines().filter(line -> line.startsWith("starling_")).toList();
  }

  @Test
  void absentReceiversAreRowsAndThePlainAnswerListsThemAll(@TempDir Path data) {
    try (ServedNode base = new ServedNode(it -> it.dataDirectory(data))) {
      for (String to : List.of("Van1", "truck10", "truck9", "truck", "truck_a")) {
        base.swarm
            .outbox()
            .send(to + "@fleet", Value.of("go"), Duration.ofHours(1))
            .toCompletableFuture()
            .join();
      }
      assertEquals(
          "truck_a truck truck9 truck10 Van1", rows(base.get("node?rows=9").path("fleet")));
      JsonNode one = base.get("node?rows=1&search=absent+pending");
      assertEquals(5, one.at("/fleet/totals/absent").asInt());
      assertEquals(1, one.at("/fleet/absent").size());
      assertEquals(0, one.at("/outbox/absent").size());

      JsonNode plain = base.get("node");
      assertEquals(5, plain.at("/outbox/absent").size());
      assertFalse(plain.has("fleet") || plain.has("topics"));
    }
  }

  @Test
  void aRealLeafIsFoundByItsProblemAndComesFirst(@TempDir Path data) throws Exception {
    try (ServedNode base = new ServedNode(it -> it.dataDirectory(data));
        Swarm leaf = base.startPeer(it -> it.leaf(true).redeliverOnFailure(true))) {
      leaf.setTag("zone", "North");
      leaf.comms()
          .onMessage(message -> {
            throw new IllegalStateException();
          });
      for (String to : List.of("a@fleet", ServedNode.PEER)) {
        base.swarm
            .outbox()
            .send(to, Value.of("go"), Duration.ofHours(1))
            .toCompletableFuture()
            .join();
      }
      for (String search :
          List.of("zone=north", "with+problems", "IllegalState", "blocked,+handler-retrying")) {
        Await.until(
            search,
            () ->
                rows(base.get("node?rows=9&search=" + search).path("fleet"))
                    .equals(ServedNode.PEER));
      }
      JsonNode fleet = base.get("node?rows=1").path("fleet");
      assertEquals(ServedNode.PEER, rows(fleet));
      assertEquals(1, fleet.at("/totals/problems").asInt());
    }
  }

  @Test
  void anUnusableParameterIsNamed() throws Exception {
    try (Api api = Api.started()) {
      for (String path :
          List.of(
              "/api/v1/node?rows=0",
              "/api/v1/node?rows=1001",
              "/api/v1/node?rows=",
              "/api/v1/node?topics=all",
              "/api/v1/node?sort=color&rows=1",
              "/api/v1/node?reverse=2&rows=1",
              "/api/v1/topology?leaves=some",
              "/metrics?leaves=no")) {
        HttpResponse<String> answer = api.get(path);
        assertEquals(422, answer.statusCode(), path);
        String name = path.substring(path.indexOf('?') + 1, path.indexOf('='));
        assertTrue(answer.body().contains("The parameter " + name + " is "), answer.body());
      }
      assertEquals(
          List.of("The parameter search has no effect without rows."),
          api.get("/api/v1/node?search=x").headers().allValues("Starling-Warning"));
    }
  }
}
