package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.view.TopologyJson;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.util.List;

/** Shows the leader and the roles. */
record TopologyEndpoint(String path, NodeHandle node) implements Endpoint {
  @Override
  public List<String> parameters() {
    return List.of(FleetParameters.LEAVES);
  }

  @Override
  public void handle(Exchange exchange) {
    boolean includesLeaves = new FleetParameters(exchange).includesLeaves();
    Swarm swarm = node.swarm();
    exchange.json(
        TopologyJson.of(
            swarm.topology(),
            HostedNode.of(swarm).isQuorumChosen(),
            name -> includesLeaves || !swarm.monitor().isLeaf(name)));
  }
}
