package dev.starling.server.http;

import static dev.starling.server.http.ServedNode.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.StrategyStatus;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.Json;
import dev.starling.swarm.Shards;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import dev.starling.testkit.support.FakeSwarm;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Holds requests and answers of real nodes against {@code openapi.json}. */
class OpenApiTest {
  private static final String EVENT_STREAM = "text/event-stream";

  private final Set<String> succeeded = new TreeSet<>();
  private OpenApi api;
  private ServedNode node;

  @BeforeEach
  void readTheDocument() throws Exception {
    try (Api server = Api.started()) {
      api = new OpenApi(Api.MAPPER.readTree(server.get("/api/v1/openapi.json").body()));
    }
  }

  @Test
  void describesExactlyTheRoutesWithTheirParametersAndAccess() {
    Map<String, JsonNode> left = new TreeMap<>(api.operations());
    Set<String> ids = new TreeSet<>();
    for (Endpoint endpoint : Api.endpoints(new NodeHandle(NodeHandle.Receiver.SERVER)).all()) {
      String route = endpoint.method() + " " + endpoint.path();
      JsonNode operation = left.remove(route);
      assertNotNull(operation, "openapi.json lacks " + route);
      assertEquals(
          Set.copyOf(endpoint.parameters()),
          operation
              .path("parameters")
              .valueStream()
              .map(api::resolve)
              .filter(parameter -> parameter.get("in").asString().equals("query"))
              .map(parameter -> parameter.get("name").asString())
              .collect(Collectors.toSet()),
          route);
      assertEquals(endpoint.open(), operation.has("security"), route);
      assertTrue(ids.add(operation.get("operationId").asString()), route);
    }
    assertEquals(Set.of(), left.keySet());
  }

  @Test
  void namesTheNodeThatServesIt() throws Exception {
    try (Api server = Api.started()) {
      assertEquals(List.of("http://" + server.url().getAuthority()), serversOf(server));
      assertEquals(List.of("/"), serversOf(server, "X-Forwarded-For", "10.0.0.7"));
    }
  }

  private static List<String> serversOf(Api server, String... headers) throws Exception {
    String document = server.get("/api/v1/openapi.json", headers).body();
    return Api.MAPPER.readTree(document).path("servers").findValuesAsString("url");
  }

  @Test
  void describesAllEventsAndConstants() {
    RoutesPageTest.eventsAsJson()
        .forEach(event -> api.assertValid(schema("Event"), Json.text(event)));
    assertConstants("Priority", Priority.values());
    assertConstants("Quality", LinkQuality.values());
    assertConstants("Outcome", SendOutcome.Kind.values());
    assertConstants("Reason", SendOutcome.Reason.values());
    assertConstants("Peer/properties/status", NodeStatus.values());
    assertConstants("OutboxMessage/properties/outcome", OutboxMessage.State.values());
  }

  @Test
  void describesProblemsAndSilentNodes() throws Exception {
    try (Api server = Api.started()) {
      server.swarm.nodes = List.of(FakeSwarm.healthy("b@h"), FakeSwarm.silent("c@h"));
      server.swarm.problems = List.of(new Problem(1, Problem.Kind.PEER, "peer", "c@h", "why"));
      server.swarm.strategies = List.of(new StrategyStatus("dns", 1, null));
      server.swarm.traffic = List.of(FakeSwarm.radio("b@h"));
      server.swarm.topics = Map.of("news", new TreeSet<>(Set.of("b@h")));
      for (String path :
          List.of(
              "/api/v1/node", "/api/v1/node?rows=5&topics=5", "/api/v1/nodes", "/api/v1/links")) {
        HttpResponse<String> answer = server.get(path);
        check("", answer, answer.body());
      }
    }
  }

  @Test
  @Tag("slow")
  void describesTheRegister() throws Exception {
    try (ServedNode base = new ServedNode(it -> it.register("vehicles"));
        Swarm leaf = base.startPeer(it -> it.leaf(true).tag("zone", "north"))) {
      String rows = "node?registered=5";
      Await.until("an entry", () -> base.get(rows).at("/register/count").asInt() == 1);
      assertEquals(leaf.self().name(), base.get(rows).at("/register/rows/0/node").asString());
      for (String path : List.of("node", rows, rows + "&silentForMs=3d&expiresWithinMs=0")) {
        api.assertValid(schema("Node"), base.get(path).toString());
      }
    }
  }

  @Test
  void aClientThatNamesOnlyTheTypeOfErrorsIsServed() throws Exception {
    String[] accept = {"Accept", "application/problem+json"};
    try (Api server = Api.started()) {
      assertEquals(
          204, server.send("PUT", "/api/v1/overlay/entities/e", "{}", accept).statusCode());
      assertEquals(200, server.get("/metrics", accept).statusCode());
    }
  }

  private void assertConstants(String name, Enum<?>[] constants) {
    for (Enum<?> constant : constants) {
      api.assertValid(schema(name), Json.text(JsonNames.of(constant)));
    }
  }

  @Test
  void theCheckFindsMissingUnknownAndMistypedFields() {
    api.assertValid(schema("Created"), "{\"id\":\"a\"}");
    for (String wrong : List.of("{}", "{\"id\":1}", "{\"id\":null}", "{\"id\":\"a\",\"b\":1}")) {
      assertThrows(AssertionError.class, () -> api.assertValid(schema("Created"), wrong));
    }
  }

  private static JsonNode schema(String name) {
    return Api.MAPPER.createObjectNode().put("$ref", "#/components/schemas/" + name);
  }

  @Test
  @Tag("slow")
  void everyRouteAnswersAsDescribed(@TempDir Path data) throws Exception {
    try (ServedNode leader = new ServedNode(it -> it.dataDirectory(data.resolve("a")))) {
      node = leader;
      Await.until("it is ready", () -> node.swarm.readiness().isReady());
      sharedData();
      messages();
      outbox();
      streams();
      locks();
      members();
      get("node", "openapi.json", "/metrics", "/health/live", "/", "/ui/api.js", "/ui/icon.svg");
    }
    try (ServedNode alone =
        new ServedNode(it -> it.quorum(Quorum.majorityOf(3)).dataDirectory(data.resolve("b")))) {
      node = alone;
      get("node", "topology", "voters");
      call(200, "POST voters/reset", "");
      Await.until("it leads", () -> node.swarm.topology().commander().isPresent());
      call(200, "PUT voters", "{\"voters\":5}");
    }
    assertEquals(
        List.of(),
        api.operations().keySet().stream().filter(route -> !succeeded.contains(route)).toList(),
        "routes that this test must call");
  }

  private void sharedData() {
    List<String> places = List.of("overlay/entities/e", "overlay/annotations/a", "maps/m/k");
    places.forEach(place -> call(204, "PUT " + place + "?ack=all", "{\"x\":[1.5,null]}"));
    call(201, "POST overlay/waypoints", "{\"id\":\"w\"}");
    call(204, "PUT sets/s/k", "");
    places.forEach(place -> call(412, "PUT " + place + "?keepLocal=true", "{}"));
    call(412, "POST overlay/waypoints?keepLocal=true", "{\"id\":\"w\"}");
    call(412, "PUT sets/s/k?keepLocal=true", "");
    call(200, "POST counters/c", "{\"add\":3}");
    for (String list :
        List.of("overlay", "maps", "maps/m", "sets", "sets/s", "counters", "entries")) {
      get(list, list + "?limit=1");
    }
    get("maps/m/k", "maps/m/k?latest=true", "counters/c");
    for (String list : List.of("maps/m", "sets/s")) {
      call(204, "PUT " + list + "/gone", list.equals("maps/m") ? "1" : "");
      assertEquals("1", call(200, "POST " + list + "?ack=all", "{\"remove\":[\"gone\",\"x\"]}"));
    }
    call(422, "GET entries?limit=0", "");
    call(200, "POST restore", call(200, "GET backup?format=2", ""));
    call(200, "POST restore?mode=fill_only&only=sets/s/*", call(200, "GET backup?format=2", ""));
    call(200, "GET backup?incomplete=true", "");
    call(422, "GET backup?incomplete=perhaps", "");
    call(422, "GET backup?format=1", "");
    call(200, "POST restore?mode=none", "");
    call(422, "POST restore?mode=none", call(200, "GET backup?format=2", ""));
    places.forEach(this::remove);
    List.of("overlay/waypoints/w", "sets/s/k", "counters/c").forEach(this::remove);
  }

  private void messages() throws Exception {
    call(200, "POST messages", message("critical", 1));
    call(200, "POST messages?wait=1m", message("high", 1).replace("}", ",\"lifetimeMs\":5}"));
    remove("inbox/" + field("id", call(200, "GET inbox?wait=1m", "")));
    Await.until("they are listed", () -> !node.get("messages").isEmpty());
    get("messages");
  }

  private void outbox() throws Exception {
    String order = "{\"to\":\"off@127.0.0.3\",\"body\":null,\"lifetimeMs\":3600000}";
    String path = "outbox/" + field("id", call(201, "POST outbox", order));
    get("outbox", path, "node", "node?rows=5");
    call(200, "DELETE " + path, "");
    call(404, "GET outbox/none", "");
    get("messages/sent?bodyBytes=99");
    call(201, "POST outbox", order.replace("off@127.0.0.3", ServedNode.NAME));
    Await.until("it arrives", () -> call(200, "GET inbox", "").contains("remainingMs"));
  }

  private void streams() {
    call(204, "PUT node/tags/zone", "\"eu\"");
    stream("tags/events", () -> get("tags"));
    remove("node/tags/zone");
    stream("events", () -> call(204, "PUT sets/s/k", ""));
    stream(
        "topics/t",
        () -> {
          get("topics");
          call(200, "POST topics/t?lifetime=1m", "7");
        });
  }

  private void locks() throws Exception {
    String lease = "locks/a/" + field("lease", call(201, "POST locks/a?wait=1m&ttl=1h", ""));
    call(409, "POST locks/a", "");
    get("locks");
    call(200, "PUT " + lease, "");
    String claim =
        """
        {"if":[{"map":"t","key":"k","absent":true}],"get":[{"map":"t","key":"k"}],
         "put":[{"map":"t","key":"k","value":1,"ttlMs":3600000}],"remove":[{"map":"t","key":"x"}]}
        """;
    String owned = "POST transactions?ownedBy=" + lease.substring("locks/a/".length());
    call(200, owned, claim);
    call(412, owned, claim);
    get("entries?latest=true", "maps/t?owners=true");
    api.assertValid(schema("OwnedValue"), node.get("maps/t?owners=true").get("k").toString());
    remove(lease);
    call(409, owned, claim);
    JsonNode answers = api.operations().get("POST /api/v1/transactions").get("responses");
    assertTrue(answers.has("403") && answers.has("409"));
    call(
        204,
        "DELETE locks/b?token=" + field("token", call(201, "POST locks/b?wait=1m&ttl=1h", "")),
        "");
    Shards shards = node.swarm.shards("g", 1);
    Subscription part = shards.whileOwner((shard, term) -> new CountDownLatch(1).await());
    Await.until("it owns the shard", () -> !shards.owned().isEmpty());
    get("shards", "shards/g", "shards/g/key", "/health/ready");
    part.close();
  }

  private void members() throws Exception {
    String named = "{\"node\":\"" + ServedNode.PEER + "\"}";
    try (Swarm peer = node.startPeer(it -> it)) {
      call(204, "POST connect", named);
      Await.until(
          "the leader lists it",
          () ->
              node.swarm.topology().nodes().stream()
                  .anyMatch(it -> it.node().equals(peer.self().name()) && it.birth().isPresent()));
      call(204, "POST topology/promote", named.replace("}", ",\"role\":\"relay\"}"));
      get("nodes", "links", "topology", "voters");
      call(409, "POST forget", named);
    }
    Await.until("it has left", () -> node.get("nodes").isEmpty());
    call(204, "POST forget", named);
  }

  private static String field(String name, String json) {
    return Api.MAPPER.readTree(json).findValue(name).asString();
  }

  /** An empty list would fit any schema of its elements. */
  private void get(String... paths) {
    for (String path : paths) {
      assertFalse(Set.of("[]", "{}").contains(call(200, "GET " + path, "")), path);
    }
  }

  private void remove(String path) {
    call(204, "DELETE " + path, "");
    call(404, "DELETE " + path, "");
  }

  private String call(int status, String call, String body) {
    HttpResponse<String> answer = node.start(call, body).join();
    assertEquals(status, answer.statusCode(), call + ": " + answer.body());
    check(body, answer, answer.body());
    return answer.body();
  }

  /** Checks the first event of a stream. */
  private void stream(String path, Runnable cause) {
    var answer =
        node.start(ServedNode.TOKEN, "GET " + path, "", HttpResponse.BodyHandlers.ofLines()).join();
    try (Stream<String> lines = answer.body()) {
      cause.run();
      String event = lines.filter(line -> line.startsWith("data: ")).findFirst().orElseThrow();
      check("", answer, event.substring("data: ".length()));
    }
  }

  private void check(String sent, HttpResponse<?> answer, String received) {
    String route = api.routeOf(answer.request().method(), answer.uri().getPath());
    JsonNode operation = api.operations().get(route);
    assertTrue(
        sent.isEmpty()
            ? !operation.at("/requestBody/required").asBoolean(false)
            : operation.has("requestBody"),
        route);
    operation
        .at("/requestBody/content")
        .optional(Endpoint.JSON)
        .ifPresent(body -> api.assertValid(body.get("schema"), sent));

    JsonNode responses = operation.get("responses");
    JsonNode response =
        api.resolve(
            responses
                .optional(String.valueOf(answer.statusCode()))
                .orElse(responses.get("default")));
    assertEquals(!received.isEmpty(), response.has("content"), route);
    if (!received.isEmpty()) {
      String type = answer.headers().firstValue("Content-Type").orElseThrow().split(";", 2)[0];
      JsonNode content = response.get("content").get(type);
      assertNotNull(content, route + " answers with " + type);
      if (type.equals(EVENT_STREAM) || content.has("x-itemSchema")) {
        received.lines().forEach(line -> api.assertValid(content.required("x-itemSchema"), line));
      } else {
        api.assertValid(
            content.get("schema"), type.matches(".*[/+]json") ? received : Json.text(received));
      }
    }
    if (answer.statusCode() / 100 == 2) {
      succeeded.add(route);
    }
  }
}
