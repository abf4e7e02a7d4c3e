package dev.starling.browser;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A base with 1,000 leaves: one fails on an order, one has a full disk, and one is absent. */
final class StubFleet {
  private static final JsonMapper JSON = new JsonMapper();
  private static final long SINCE = System.currentTimeMillis() - 420_000;

  private StubFleet() {}

  static StubNode start() throws IOException {
    Scene scene = Scene.fleet(1_000);
    StubNode stub = new StubNode(scene);
    ArrayNode links = scene.links();
    ArrayNode leaves = scene.nodes();
    leaves.forEach(leaf -> ((ObjectNode) leaf).put("leaf", true).put("pending", 0));
    problem(
        ((ObjectNode) leaves.get(916)).put("pending", 2),
        "base@10.0.0.1",
        "handler-retrying",
        "a handler throws ValueException for its stored message 5f3a9c0e71b2d846-1, which is tried again while its later ones wait");
    problem(
        (ObjectNode) leaves.get(641),
        "/var/lib/truck",
        "outbox-disk",
        "no space left on <b>sd0</b>");
    stub.answers.put("/api/v1/links", query -> links);
    stub.answers.put("/api/v1/nodes", query -> leaves);
    stub.answers.put("/api/v1/node", query -> base(scene.node()));
    stub.answers.put("/api/v1/messages/sent", StubFleet::orders);
    return stub;
  }

  private static ObjectNode base(ObjectNode node) {
    problem(
        node,
        "truck917@fleet",
        "outbox-blocked",
        "the stored message 5f3a9c0e71b2d846-1 holds up the later ones");
    return node.set(
        "outbox",
        JSON.readTree(
            """
            {"enabled":true,"messages":3,"bytes":120,"usedPercent":0,"oldestMs":420000,
             "oldestTo":"truck917@fleet","absent":[{"node":"truck1001@fleet","pending":1}]}
            """));
  }

  private static void problem(ObjectNode node, String about, String code, String text) {
    node.putArray("problems")
        .addObject()
        .put("since", SINCE)
        .put("subject", about + " [" + code + "]")
        .put("code", code)
        .put("text", text);
  }

  private static List<ObjectNode> orders(String query) {
    return Stream.of(
            order("5f3a9c0e71b2d846-1", "truck917@fleet", "\"return to the depot\"")
                .put("mayHaveArrived", true)
                .put("blocked", "a handler throws ValueException"),
            order("5f3a9c0e71b2d846-2", "truck917@fleet", "{\"order\":\"unload\",\"gate\":4}"),
            order("c81d47aa09e3b615-1", "truck1001@fleet", "{\"order\":\"refuel\"}"))
        .filter(order -> !query.contains("blocked=") || order.has("blocked"))
        .filter(order -> !query.contains("to=") || query.contains(order.get("to").asString()))
        .toList();
  }

  private static ObjectNode order(String id, String to, String body) {
    return JSON.createObjectNode()
        .put("id", id)
        .put("to", to)
        .put("stored", true)
        .put("key", "order-47" + id.substring(id.length() - 3).replace("-", ""))
        .put("bytes", 40)
        .put("acceptedAt", SINCE)
        .put("lifetimeMs", 86_400_000)
        .put("outcome", "pending")
        .set("body", JSON.readTree(body));
  }
}
