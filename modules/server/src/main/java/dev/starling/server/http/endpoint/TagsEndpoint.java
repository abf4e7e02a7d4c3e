package dev.starling.server.http.endpoint;

import dev.starling.core.api.Value;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.json.Json;
import dev.starling.server.json.PathId;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TaggedMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Finds and watches nodes by their tags, and changes the tags of this node. */
final class TagsEndpoint {
  private static final String ALL = "/api/v1/tags";
  private static final String OWN = "/api/v1/node/tags/";
  private static final List<String> FILTER = List.of("key", "value");

  private TagsEndpoint() {}

  static List<Endpoint> all(NodeHandle node, EventsEndpoint streams) {
    return List.of(
        new Find(node),
        new Watch(node, streams),
        new Change(HttpMethod.PUT, node),
        new Change(HttpMethod.DELETE, node));
  }

  private static Predicate<Map<String, String>> filter(Exchange exchange) {
    String key = exchange.queryParam("key");
    String value = exchange.queryParam("value");
    if (key == null && value != null) {
      throw Query.unusable("value", "usable only together with key");
    }
    return tags ->
        key == null || (value == null ? tags.containsKey(key) : value.equals(tags.get(key)));
  }

  private static Map<String, Map<String, String>> byNode(List<TaggedMember> members) {
    Map<String, Map<String, String>> nodes = new TreeMap<>();
    members.forEach(member -> nodes.put(member.node(), member.tags()));
    return nodes;
  }

  private record Find(NodeHandle node) implements Endpoint {
    @Override
    public String path() {
      return ALL;
    }

    @Override
    public List<String> parameters() {
      return FILTER;
    }

    @Override
    public void handle(Exchange exchange) {
      exchange.json(byNode(node.swarm().monitor().withTags(filter(exchange))));
    }
  }

  private record Update(long at, String type, Map<String, Map<String, String>> nodes) {}

  /** Each event has the whole result, so a slow or reconnecting client needs no history. */
  private record Watch(NodeHandle node, EventsEndpoint streams) implements Endpoint {
    @Override
    public String path() {
      return ALL + "/events";
    }

    @Override
    public List<String> parameters() {
      return FILTER;
    }

    @Override
    public String produces() {
      return streams.produces();
    }

    @Override
    public void handle(Exchange exchange) throws InterruptedException {
      Predicate<Map<String, String>> filter = filter(exchange);
      Monitor monitor = node.swarm().monitor();
      exchange.contentType(produces()).header("Cache-Control", "no-store");
      if (!exchange.method().equals("HEAD")) {
        streams.withPlace(exchange, () -> stream(monitor, filter, exchange));
      }
    }

    private void stream(Monitor monitor, Predicate<Map<String, String>> filter, Exchange exchange)
        throws IOException, InterruptedException {
      Semaphore changes = new Semaphore(0);
      Subscription watch = monitor.watchTags(filter, update -> changes.release());
      CompletableFuture<Void> ended = exchange.cancelledIfClientLeaves(new CompletableFuture<>());
      var unused = ended.whenComplete((none, why) -> changes.release());
      try (watch) {
        List<TaggedMember> sent = null;
        while (!ended.isDone()) {
          List<TaggedMember> members = monitor.withTags(filter);
          String frame = members.equals(sent) ? ":" : data(members);
          exchange.output().write((frame + "\n\n").getBytes(StandardCharsets.UTF_8));
          exchange.output().flush();
          sent = members;
          if (changes.tryAcquire(streams.keepAlive().toNanos(), TimeUnit.NANOSECONDS)) {
            changes.drainPermits();
          }
        }
      } finally {
        ended.complete(null);
      }
    }

    private static String data(List<TaggedMember> members) {
      return "data: " + Json.text(new Update(System.currentTimeMillis(), "tags", byNode(members)));
    }
  }

  private record Change(HttpMethod method, NodeHandle node) implements Endpoint {
    @Override
    public String path() {
      return OWN + "{key}";
    }

    @Override
    public void handle(Exchange exchange) {
      String key =
          WriteRequests.checked(() -> PathId.decode(exchange.path().substring(OWN.length())));
      Swarm swarm = node.swarm();
      if (method == HttpMethod.PUT) {
        if (!(WriteRequests.value(exchange) instanceof Value.Text text)) {
          throw new ApiError(
              HttpStatus.UNPROCESSABLE_CONTENT,
              "The value of a tag is a JSON string, such as \"eu-1\" or \"7\".");
        }
        WriteRequests.check(() -> swarm.setTag(key, text.value()));
      } else if (swarm.monitor().tags(swarm.self().name()).containsKey(key)) {
        WriteRequests.check(() -> swarm.removeTag(key));
      } else {
        throw new ApiError(HttpStatus.NOT_FOUND, "This node has no tag with this key.");
      }
      exchange.status(HttpStatus.NO_CONTENT);
    }
  }
}
