package dev.starling.app.demo;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.EventStream;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.Daemons;
import dev.starling.server.json.PathId;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A {@code starling node} process. */
final class JvmNode implements DemoNode {
  /** System property with the JVM options for the nodes, one per line. Set by the start script. */
  private static final String FLAGS_PROPERTY = "starling.jvm.flags";

  private final String name;
  private final URI url;
  private final ChildProcess process;
  private final OutputParser parser;
  private final ApiClient client;

  private JvmNode(String name, URI url, ChildProcess process, OutputParser parser) {
    this.name = name;
    this.url = url;
    this.process = process;
    this.parser = parser;
    this.client = new ApiClient(url, null);
  }

  /** Detects in the output that the node has started, and forwards all other lines. */
  private static final class OutputParser implements Consumer<String> {
    private static final Pattern FACT =
        Pattern.compile("(starling|node|port|http|dashboard) {2,}.*");

    private final Consumer<String> others;
    private volatile boolean ready;

    OutputParser(Consumer<String> others) {
      this.others = others;
    }

    @Override
    public void accept(String line) {
      if (!FACT.matcher(line).matches()) {
        others.accept(line);
      } else if (line.startsWith("http")) {
        ready = true;
      }
    }
  }

  static JvmNode start(String name, int httpPort, DemoNetwork network, Consumer<String> output)
      throws IOException {
    List<String> command =
        NodeWithParent.command(System.getProperty(FLAGS_PROPERTY, "").lines().toList());
    command.addAll(List.of("node", "--name", name));
    // On one machine, the nodes hear each other at once.
    command.addAll(List.of("--strategy", "gossip", "--discovery-grace=1s"));
    // No client reads the demo's messages, and two commanders would do no harm.
    command.addAll(List.of("--inbox=false", "--quorum-size=1"));
    command.addAll(List.of("--gossip-port", Integer.toString(network.gossipPort())));
    command.addAll(List.of("--multicast-addr", DemoNetwork.GOSSIP_GROUP));
    command.addAll(List.of("--http", "127.0.0.1:" + httpPort, "--log-level", "warn"));
    ProcessBuilder builder = new ProcessBuilder(command);
    network.configure(builder);
    builder.environment().put("STARLING_COOKIE", network.cookie());
    OutputParser parser = new OutputParser(output);
    ChildProcess process = ChildProcess.start(builder, parser);
    return new JvmNode(name, URI.create("http://127.0.0.1:" + httpPort), process, parser);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String kind() {
    return "starling";
  }

  @Override
  public URI url() {
    return url;
  }

  @Override
  public ChildProcess process() {
    return process;
  }

  /** Returns whether the node has started. */
  boolean isReady() {
    return parser.ready;
  }

  @Override
  public Map<String, @Nullable Double> visibleNodes() throws NotReachableException {
    Map<String, @Nullable Double> seen = new LinkedHashMap<>();
    try {
      for (JsonNode peer : client.get("/api/v1/nodes")) {
        if (!peer.path("status").asString().equals("down")) {
          JsonNode rtt = peer.path("p50RttMs");
          seen.put(peer.path("node").asString(), rtt.isNumber() ? rtt.asDouble() : null);
        }
      }
    } catch (ApiException e) {
      throw new NotReachableException(name + " refuses: " + Causes.describe(e), e);
    }
    return seen;
  }

  /** Writes an entity through this node. */
  void putEntity(String id, JsonNode entity) throws NotReachableException, ApiException {
    client.send("PUT", "/api/v1/overlay/entities/" + PathId.encode(id), bytes(entity));
  }

  /** Adds a waypoint through this node. */
  void addWaypoint(JsonNode waypoint) throws NotReachableException, ApiException {
    client.send("POST", "/api/v1/overlay/waypoints", bytes(waypoint));
  }

  /** Sends a message from this node. Returns the immediate outcome. */
  JsonNode sendMessage(String to, String priority, JsonNode body)
      throws NotReachableException, ApiException {
    ObjectNode message = JsonNodeFactory.instance.objectNode();
    message.put("to", to).put("priority", priority).set("body", body);
    return client.send("POST", "/api/v1/messages", bytes(message));
  }

  /** Returns the topology as this node sees it. */
  JsonNode topology() throws NotReachableException, ApiException {
    return client.get("/api/v1/topology");
  }

  /** Returns the shared state of this node. */
  JsonNode overlay() throws NotReachableException, ApiException {
    // One page has it all, and a starting node does not warn of a view by pages.
    return client.get("/api/v1/overlay?limit=1000");
  }

  private static byte[] bytes(JsonNode json) {
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Passes every event since the start of the node to {@code listener}, on a new thread, until the
   * node ends.
   */
  void follow(Consumer<JsonNode> listener) {
    Daemons.start(
        "events-" + name,
        () -> {
          try (EventStream events = client.events("0")) {
            for (JsonNode event = events.next(); event != null; event = events.next()) {
              listener.accept(event);
            }
          } catch (InterruptedException | IOException | NotReachableException | ApiException e) {
            // The node has ended. The demo detects this itself.
          }
        });
  }
}
