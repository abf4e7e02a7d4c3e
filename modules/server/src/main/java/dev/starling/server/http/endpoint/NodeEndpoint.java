package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.view.FleetQuery;
import dev.starling.server.http.view.FleetView;
import dev.starling.server.http.view.NodeView;
import dev.starling.server.http.view.RegisterView;
import dev.starling.server.http.view.TopicsView;
import dev.starling.swarm.Swarm;
import java.util.List;

/** Describes this node and, on request, the part of its fleet that a screen can show. */
record NodeEndpoint(String path, NodeHandle node) implements Endpoint {
  @Override
  public List<String> parameters() {
    return FleetParameters.OF_NODE;
  }

  @Override
  public void handle(Exchange exchange) {
    FleetParameters parameters = new FleetParameters(exchange);
    FleetQuery query = parameters.fleet();
    int topicRows = parameters.topics();
    RegisterView.Selection registered = parameters.registered();
    Swarm swarm = node.swarm();
    FleetView fleet = query == null ? null : FleetView.of(swarm, node.processes(), query);
    TopicsView topics = topicRows == 0 ? null : TopicsView.of(swarm, topicRows);
    long nowMillis = System.currentTimeMillis();
    RegisterView register = RegisterView.of(swarm, nowMillis, registered);
    EventLog events = node.events();
    NodeView.Served served = new NodeView.Served(events.id(events.last()), node.hasInbox());
    exchange.json(NodeView.of(swarm, nowMillis, served, fleet, topics, register));
  }
}
