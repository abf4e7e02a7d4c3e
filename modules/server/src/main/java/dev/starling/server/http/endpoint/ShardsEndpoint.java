package dev.starling.server.http.endpoint;

import dev.starling.core.api.ShardGroup;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.json.PathId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the commander for all groups of shards, for one group, or for the owner of a key. */
record ShardsEndpoint(String path, NodeHandle node) implements Endpoint {
  private static final String PATH = "/api/v1/shards";

  private record GroupJson(
      String name, int count, Map<String, List<Integer>> participants, List<Integer> unowned) {}

  private record OwnerJson(int shard, @Nullable String owner) {}

  static List<Endpoint> all(NodeHandle node) {
    return List.of(
        new ShardsEndpoint(PATH, node),
        new ShardsEndpoint(PATH + "/{name}", node),
        new ShardsEndpoint(PATH + "/{name}/{key}", node));
  }

  @Override
  public void handle(Exchange exchange) throws InterruptedException {
    List<String> segments =
        Stream.of(exchange.path().substring(PATH.length()).split("/", -1))
            .skip(1)
            .map(segment -> WriteRequests.checked(() -> PathId.decode(segment)))
            .toList();
    List<ShardGroup> groups = LocksEndpoint.read(node.swarm().shardGroups());
    if (segments.isEmpty()) {
      exchange.json(groups.stream().map(ShardsEndpoint::json).toList());
      return;
    }
    ShardGroup group =
        groups.stream()
            .filter(each -> each.name().equals(segments.get(0)))
            .findAny()
            .orElseThrow(() ->
                new ApiError(
                    HttpStatus.NOT_FOUND,
                    "No node takes part in a group of shards with this name."));
    if (segments.size() == 1) {
      exchange.json(json(group));
    } else {
      int shard = group.shardOf(segments.get(1));
      exchange.json(new OwnerJson(shard, group.ownerOfShard(shard).orElse(null)));
    }
  }

  private static GroupJson json(ShardGroup group) {
    List<Integer> unowned =
        IntStream.range(0, group.count())
            .filter(shard -> group.ownerOfShard(shard).isEmpty())
            .boxed()
            .toList();
    return new GroupJson(group.name(), group.count(), group.participants(), unowned);
  }
}
