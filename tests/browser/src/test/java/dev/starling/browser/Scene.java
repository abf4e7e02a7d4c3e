package dev.starling.browser;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** An imaginary swarm: the responses of its first node, and a stream of changes. */
final class Scene {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final JsonMapper MAPPER = new JsonMapper();
  private static final int PINGS = 60;
  private static final double MIDDLE_X = 8.54;
  private static final double MIDDLE_Y = 47.38;
  private static final List<String> STATUSES =
      List.of("moving", "holding", "returning", "searching");

  /**
   * Another node.
   *
   * @param rttMillis approximate round-trip time; 0 if not measured
   */
  record Peer(
      String node,
      String kind,
      String status,
      String role,
      String quality,
      double rttMillis,
      double loss,
      String via) {}

  private final String self;
  private final List<Peer> peers;
  private final int entityCount;
  private final double radius;
  private final int movesPerStep;
  private final Random random = new Random(7);
  private final long startedAt = System.currentTimeMillis() - 754_000;
  private final Map<String, ObjectNode> entities = new TreeMap<>();

  /** Entities without a position, as JSON. */
  private final Map<String, String> settings = new TreeMap<>();

  private long steps;

  private Scene(String self, List<Peer> peers, int entityCount, double radius, int movesPerStep) {
    this.self = self;
    this.peers = peers;
    this.entityCount = entityCount;
    this.radius = radius;
    this.movesPerStep = movesPerStep;
    for (int i = 0; i < entityCount; i++) {
      entities.put(id(i), entity(i));
    }
  }

  /** Returns eight nodes in all possible states, and twelve entities. */
  static Scene patrol() {
    return new Scene(
        "eagle@10.0.0.1",
        List.of(
            new Peer(
                "falcon@10.0.0.2", "starling", "healthy", "wingmate", "excellent", 1.8, 0, null),
            new Peer("harrier@10.0.0.3", "starling", "healthy", "relay", "good", 24, 0, null),
            new Peer(
                "heron@10.0.1.7",
                "starling",
                "healthy",
                "wingmate",
                "disconnected",
                0,
                0,
                "harrier@10.0.0.3"),
            new Peer(
                "kestrel@10.0.0.4", "starling", "suspect", "wingmate", "poor", 410, 0.12, null),
            new Peer(
                "merlin@10.0.0.5", "starling", "healthy", "wingmate", "degraded", 96, 0.03, null),
            new Peer("osprey@10.0.0.6", "starling", "down", null, "disconnected", 3.1, 1, null),
            new Peer("tower@10.0.0.9", "beam", "healthy", "observer", "excellent", 0.7, 0, null)),
        12,
        0.012,
        2);
  }

  /** Returns a large swarm, in which 200 entities move in each step. */
  static Scene large(int nodes, int entities) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 1; i < nodes; i++) {
      String status = i % 41 == 0 ? "down" : i % 29 == 0 ? "suspect" : "healthy";
      String quality = i % 13 == 0 ? "degraded" : i % 7 == 0 ? "good" : "excellent";
      peers.add(
          new Peer(
              "node%03d@10.0.0.1".formatted(i),
              "starling",
              status,
              i % 17 == 0 ? "relay" : "wingmate",
              quality,
              1 + i % 30,
              i % 13 == 0 ? 0.03 : 0,
              null));
    }
    return new Scene("eagle@10.0.0.1", peers, entities, 0.1, 200);
  }

  /** Returns a base with vehicles, of which {@link StubFleet} makes leaves. */
  static Scene fleet(int vehicles) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 1; i <= vehicles; i++) {
      String status = i % 400 == 0 ? "down" : i == 555 ? "suspect" : "healthy";
      peers.add(
          new Peer(
              "truck" + i + "@fleet",
              "starling",
              status,
              status.equals("down") ? null : "observer",
              status.equals("down") ? "disconnected" : "good",
              20 + i % 25,
              status.equals("healthy") ? 0 : 0.1,
              null));
    }
    return new Scene("base@10.0.0.1", peers, vehicles, 0.1, vehicles / 50);
  }

  /** Replicas of one service, which share configuration and no positions. */
  static Scene service() {
    List<Peer> peers = new ArrayList<>();
    for (int i = 2; i <= 6; i++) {
      String quality = i == 5 ? "good" : "excellent";
      peers.add(
          new Peer(
              "shop@10.0.3." + (10 + i), "starling", "healthy", "wingmate", quality, i, 0, null));
    }
    Scene scene = new Scene("shop@10.0.3.11", peers, 0, 0, 0);
    scene.settings.put("mail", "{\"host\":\"smtp.internal\",\"port\":587}");
    scene.settings.put("checkout", "{\"enabled\":true,\"share\":0.25}");
    scene.settings.put("limits", "{\"orders\":500,\"per\":\"minute\"}");
    scene.settings.put("maintenance", "{\"until\":null,\"banner\":\"\"}");
    for (int i = 1; i <= 14; i++) {
      scene.settings.put(
          "job-%02d".formatted(i),
          "{\"state\":\"%s\",\"owner\":\"10.0.3.%d\"}"
              .formatted(i % 4 == 0 ? "running" : "done", 11 + i % 6));
    }
    return scene;
  }

  /** Replicas with the long names of pods, which differ only in their middle. */
  static Scene pods(int nodes) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 1; i < nodes; i++) {
      String via = i == 3 ? pod(1) : null;
      peers.add(new Peer(pod(i), "starling", "healthy", "wingmate", "excellent", i, 0, via));
    }
    return new Scene(pod(0), peers, 0, 0, 0);
  }

  static String pod(int number) {
    return "orders@orders-api-7d9f8b6c5d-x2k%02d.orders.production.svc.cluster.local"
        .formatted(number);
  }

  private boolean isFleet() {
    return self.startsWith("base@");
  }

  ObjectNode node() {
    return JSON.objectNode()
        .put("name", self)
        .put("kind", "starling")
        .put("version", "0.1.0")
        .put("startedAt", startedAt)
        .put("uptimeMs", System.currentTimeMillis() - startedAt)
        .put("role", "commander")
        .put("incarnation", "1795406071580073")
        .put("creation", 7)
        .put("hidden", false)
        .<ObjectNode>set("tags", JSON.objectNode().put("zone", "eu-1"))
        .set("process", process(1, System.currentTimeMillis() - startedAt));
  }

  private static ObjectNode process(int place, long uptimeMillis) {
    return JSON.objectNode()
        .put("version", "0.1.0")
        .put("uptimeMs", uptimeMillis)
        .put("heapUsed", (40L + 17L * (place % 11)) << 20)
        .put("heapMax", 512L << 20)
        .put("cpu", 0.004 * (1 + place % 9));
  }

  synchronized ArrayNode nodes() {
    ArrayNode all = JSON.arrayNode();
    long now = System.currentTimeMillis();
    for (Peer peer : peers) {
      ObjectNode json = JSON.objectNode();
      json.put("node", peer.node()).put("kind", peer.kind()).put("status", peer.status());
      boolean isMeasured = peer.rttMillis() > 0;
      ArrayNode history = JSON.arrayNode();
      double last = 0;
      for (int i = 0; isMeasured && i < PINGS; i++) {
        // A wave that moves by one value per second.
        double at = i + steps / 10.0;
        last =
            peer.rttMillis()
                * (1 + 0.25 * Math.sin(at / 5) + 0.2 * Math.sin(at * 1.7 + peer.rttMillis()));
        history.add(last);
      }
      json.put("avgRttMs", isMeasured ? (Double) peer.rttMillis() : null);
      json.put("lastRttMs", isMeasured ? (Double) last : null);
      json.put("p50RttMs", isMeasured ? (Double) (peer.rttMillis() * 0.98) : null);
      json.put("p99RttMs", isMeasured ? (Double) (peer.rttMillis() * 1.44) : null);
      json.set("rttHistoryMs", history);
      boolean answers = peer.status().equals("healthy");
      json.put("loss", peer.loss()).put("lastSeenMs", answers ? now - 400 : now - 41_000);
      json.put("joinedAt", startedAt + 2_000)
          .put("role", peer.role())
          .put("quality", peer.quality());
      json.put("incarnation", peer.kind().equals("beam") ? null : "1795406071580111");
      boolean isKnown = answers && peer.kind().equals("starling") && peer.via() == null;
      json.set("process", isKnown ? process(all.size() + 2, now - startedAt - 2_000) : null);
      if (answers && peer.kind().equals("starling")) {
        json.putObject("tags").put("zone", "eu-" + (1 + all.size() % 3));
      }
      all.add(json.put("via", peer.via()));
    }
    return all;
  }

  /** Sometimes a member lacks changes for a moment. */
  synchronized long unsettled() {
    return steps % 170 < 60 ? 1 + steps % 2 : 0;
  }

  synchronized ArrayNode links() {
    ArrayNode all = JSON.arrayNode();
    int index = 0;
    for (Peer peer : peers) {
      index++;
      boolean isBad = peer.quality().equals("poor") || peer.status().equals("down");
      all.add(
          JSON.objectNode()
              .put("node", peer.node())
              .put("quality", peer.quality())
              .put("rttMs", peer.rttMillis() > 0 ? (Double) peer.rttMillis() : null)
              .put("loss", peer.loss())
              .put("via", peer.via())
              .put("sent", 1_800L + steps * (1 + index % 3) / 2)
              .put("dropped", isBad ? 12 + steps / 8 : 0)
              .put("queued", isBad ? 3 : 0)
              .set("connection", connection(peer.via() == null ? peer.node() : peer.via())));
    }
    return all;
  }

  /** A poor link is an overloaded radio. */
  private ObjectNode connection(String node) {
    Peer peer = peers.stream().filter(each -> each.node().equals(node)).findAny().orElseThrow();
    boolean isFull = peer.quality().equals("poor");
    return peer.status().equals("down")
        ? null
        : JSON.objectNode()
            .put("node", node)
            .put("sentBitsPerSecond", isFull ? 56_000 : 8_400)
            .put("rateBitsPerSecond", isFull ? (Integer) 60_000 : null)
            .put("queueDelayMs", isFull ? 180 : 0.4)
            .put("overloaded", isFull);
  }

  ObjectNode topology() {
    long term = startedAt + (isFleet() ? 0 : 713_000);
    ObjectNode topology = JSON.objectNode();
    topology.put("commander", self).put("term", term).put("token", term + ".117663." + self);
    topology.set(
        "quorum",
        JSON.objectNode()
            .put("size", isFleet() ? 1 : 4)
            .put("have", isFleet() ? 1 : 6)
            .put("met", true)
            .put("safe", true)
            .put("chosen", true));
    topology.put("role", "commander");
    ArrayNode nodes = topology.putArray("nodes");
    nodes.add(JSON.objectNode().put("node", self).put("role", "commander").put("birth", "1"));
    for (Peer peer : peers) {
      if (peer.role() != null) {
        nodes.add(
            JSON.objectNode()
                .put("node", peer.node())
                .put("role", peer.role())
                .put("birth", isFleet() || peer.kind().equals("beam") ? null : "2"));
      }
    }
    return topology;
  }

  synchronized ObjectNode overlay() {
    ObjectNode overlay = JSON.objectNode();
    ObjectNode all = overlay.putObject("entities");
    entities.forEach(all::set);
    settings.forEach((id, json) -> all.set(id, MAPPER.readTree(json)));
    ArrayNode waypoints = overlay.putArray("waypoints");
    if (entityCount == 0) {
      overlay.putObject("annotations");
      return overlay;
    }
    waypoints.add(waypoint("base", "Base", 0, 0));
    waypoints.add(waypoint("rally", "Rally point", 1.5, 0.6));
    waypoints.add(waypoint("ridge", "Ridge", -1.7, -0.4));
    ObjectNode note = JSON.objectNode().put("text", "Strong wind from the west");
    note.putArray("position").add(MIDDLE_X + radius).add(MIDDLE_Y - 0.9 * radius);
    overlay.putObject("annotations").set("wind", note);
    return overlay;
  }

  private ObjectNode waypoint(String id, String label, double right, double up) {
    ObjectNode waypoint = JSON.objectNode().put("id", id).put("label", label);
    waypoint.putArray("position").add(MIDDLE_X + right * radius).add(MIDDLE_Y + up * radius);
    return waypoint;
  }

  /** Returns the events before the page was opened, oldest first. */
  List<ObjectNode> history() {
    List<ObjectNode> events = new ArrayList<>();
    for (Peer peer : peers.subList(0, Math.min(8, peers.size()))) {
      events.add(event(-600_000, "node_up").put("peer", peer.node()).put("kind", peer.kind()));
    }
    if (entityCount == 0) {
      return serviceHistory(events);
    }
    if (isFleet()) {
      return fleetHistory(events);
    }
    events.add(
        event(-598_000, "commander_changed")
            .put("from", (String) null)
            .put("to", "osprey@10.0.0.6")
            .put("term", 11)
            .put("token", "11"));
    events.add(link(-95_000, "merlin@10.0.0.5", "good", "degraded"));
    events.add(
        event(-41_500, "status_change")
            .put("peer", "osprey@10.0.0.6")
            .put("from", "healthy")
            .put("to", "suspect"));
    events.add(event(-41_000, "node_down").put("peer", "osprey@10.0.0.6").put("reason", "refused"));
    events.add(
        event(-40_800, "commander_changed")
            .put("from", "osprey@10.0.0.6")
            .put("to", "eagle@10.0.0.1")
            .put("term", 12)
            .put("token", "12"));
    events.add(
        event(-32_000, "role_changed")
            .put("peer", "harrier@10.0.0.3")
            .put("from", "wingmate")
            .put("to", "relay"));
    ObjectNode message =
        event(-21_000, "message_received").put("from", "falcon@10.0.0.2").put("priority", "high");
    message
        .put("redelivered", false)
        .set("body", JSON.objectNode().put("sector", "B4").put("clear", true));
    events.add(message);
    events.add(link(-12_000, "kestrel@10.0.0.4", "degraded", "poor"));
    events.add(
        event(-6_000, "status_change")
            .put("peer", "kestrel@10.0.0.4")
            .put("from", "healthy")
            .put("to", "suspect"));
    return events;
  }

  private List<ObjectNode> fleetHistory(List<ObjectNode> events) {
    for (Peer peer : peers) {
      if (!peer.status().equals("healthy")) {
        events.add(
            event(-6_000, "status_change")
                .put("peer", peer.node())
                .put("from", peer.status().equals("down") ? "suspect" : "healthy")
                .put("to", peer.status()));
      }
    }
    return events;
  }

  private List<ObjectNode> serviceHistory(List<ObjectNode> events) {
    events.add(
        event(-41_000, "commander_changed")
            .put("from", (String) null)
            .put("to", self)
            .put("term", startedAt + 713_000)
            .put("token", "1"));
    long ago = 36_000;
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      ObjectNode event = event(-ago, "entity_updated").put("id", setting.getKey());
      event.set("value", MAPPER.readTree(setting.getValue()));
      events.add((ObjectNode) event.set("before", null));
      ago -= 1_900;
    }
    return events;
  }

  private static ObjectNode link(long at, String peer, String from, String to) {
    return event(at, "link_changed").put("peer", peer).put("from", from).put("to", to);
  }

  private static ObjectNode event(long ago, String type) {
    return JSON.objectNode().put("at", System.currentTimeMillis() + ago).put("type", type);
  }

  /** Returns the changes of the next 100 ms. */
  synchronized List<ObjectNode> step() {
    steps++;
    List<ObjectNode> events = new ArrayList<>();
    for (int moved = 0; moved < movesPerStep; moved++) {
      int i = (int) ((steps * movesPerStep + moved) % entityCount);
      boolean isRare = !isFleet() && i % 12 == 10 && steps % 200 > 2;
      if (isRare || isSilent(i)) {
        // Some entities are updated only every 20 s, and some never.
        continue;
      }
      ObjectNode before = entities.get(id(i));
      ObjectNode after = entity(i);
      entities.put(id(i), after);
      ObjectNode event = event(0, "entity_updated").put("id", id(i));
      event.set("value", after);
      events.add((ObjectNode) event.set("before", before));
    }
    return events;
  }

  private boolean isSilent(int i) {
    return isFleet() ? !peers.get(i).status().equals("healthy") : i % 12 == 11;
  }

  private String id(int i) {
    return isFleet() ? "truck" + (i + 1) : "unit-%04d".formatted(i + 1);
  }

  private ObjectNode entity(int i) {
    double turn = steps / 600.0 * (i % 2 == 0 ? 1 : -1) + i * 0.381966;
    double angle = 2 * Math.PI * turn;
    double far = radius * (0.35 + 1.25 * Math.sqrt((i + 1.0) / entityCount));
    double heading = i % 2 == 0 ? -360 * turn : 180 - 360 * turn;
    ObjectNode entity = JSON.objectNode();
    entity
        .put("label", (isFleet() ? "Truck " : "Unit ") + (i + 1))
        .put("type", isFleet() ? "truck" : "drone")
        .put("status", STATUSES.get(i % STATUSES.size()));
    String pilot = i % 3 == 0 ? "eagle@10.0.0.1" : "falcon@10.0.0.2";
    entity.put("node", isFleet() ? peers.get(i).node() : pilot);
    entity.put("heading", ((heading % 360) + 360) % 360);
    long silence = isSilent(i) ? 65_000 : 0;
    entity.put("last_updated", System.currentTimeMillis() - silence - random.nextInt(50));
    entity
        .putArray("position")
        .add(MIDDLE_X + 1.35 * far * Math.cos(angle))
        .add(MIDDLE_Y + 0.62 * far * Math.sin(angle))
        .add(120.0);
    return entity;
  }
}
