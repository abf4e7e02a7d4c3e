package dev.starling.server.http.endpoint;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.core.api.Voters;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.VotersAdvice;
import dev.starling.swarm.Topology;
import dev.starling.swarm.internal.host.HostedNode;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Shows and changes the voters. Each call answers with the voters as this node sees them then. */
record VotersEndpoint(
    HttpMethod method, String path, NodeHandle node, BiConsumer<Exchange, Topology> change)
    implements Endpoint {
  private static final String PATH = "/api/v1/voters";

  private record VotersJson(
      int wanted,
      String version,
      List<Seat> seats,
      @Nullable String leader,
      @Nullable String commander,
      @Nullable String whyNoCommander,
      @Nullable String advice) {}

  private record Seat(String node, String state) {}

  static List<Endpoint> all(NodeHandle node) {
    return List.of(
        new VotersEndpoint(HttpMethod.GET, PATH, node, (exchange, topology) -> {}),
        new VotersEndpoint(HttpMethod.PUT, PATH, node, VotersEndpoint::resize),
        new VotersEndpoint(
            HttpMethod.POST,
            PATH + "/reset",
            node,
            (exchange, topology) ->
                TopologyChange.await(
                    exchange.requester().asks(topology::resetVoters), HttpStatus.CONFLICT)));
  }

  @Override
  public void handle(Exchange exchange) {
    Topology topology = node.swarm().topology();
    change.accept(exchange, topology);
    Voters voters = topology.voters();
    exchange.json(
        new VotersJson(
            voters.wanted(),
            Long.toString(voters.version()),
            voters.seats().stream()
                .map(seat -> new Seat(seat.node(), JsonNames.of(seat.state())))
                .toList(),
            HostedNode.leaderOf(node.swarm()).map(Commander::node).orElse(null),
            topology.commander().map(Commander::node).orElse(null),
            nullIfEmpty(voters.whyNoCommander()),
            nullIfEmpty(VotersAdvice.of(voters))));
  }

  private static @Nullable String nullIfEmpty(String text) {
    return text.isEmpty() ? null : text;
  }

  private static void resize(Exchange exchange, Topology topology) {
    Value given = WriteRequests.fields(exchange, "voters").entries().get(Value.of("voters"));
    Long number = WriteRequests.whole(given, 1, Quorum.MAX_SEATS);
    if (number == null) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "The body needs an integer \"voters\" from 1 to " + Quorum.MAX_SEATS + ".");
    }
    TopologyChange.await(topology.setVoters(number.intValue()), HttpStatus.FORBIDDEN);
  }
}
