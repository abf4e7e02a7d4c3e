package dev.starling.core;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.dial.Connector;
import dev.starling.core.dial.DialReports;
import dev.starling.core.dial.PathProblems;
import dev.starling.core.leaf.LeafProblems;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.monitor.Crowding;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.monitor.Paces;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.DiscoveryStatus;
import dev.starling.core.session.Sessions;
import java.util.ArrayDeque;
import java.util.Queue;

/** The first step of a node's assembly: connections, and the health of the nodes behind them. */
final class NetworkLayer {
  final Sessions peers;
  final Punctuality punctuality;
  final LinkScheduler links;
  final ProtocolEffects output;
  final DiscoveryStatus discovery;
  final NodeMonitor monitor;
  final LeafProblems leafProblems;
  final Paces paces;
  final PathProblems paths;
  final Connector connector;
  final Crowding crowding;

  /** Events of the monitor that other protocols have not processed yet. */
  final Queue<SwarmEvent> monitorEvents = new ArrayDeque<>();

  NetworkLayer(CoreStart start, LaterProtocols later) {
    CoreConfig config = start.config();
    String self = config.node();
    EventSink events = start.events();
    this.peers =
        new Sessions(self, config.rights(), config.leafPace(), start.transport(), start.slices());
    this.punctuality = new Punctuality(config.health(), start.problems(), later::isSlow);
    this.links =
        new LinkScheduler(
            self,
            config.comms().pacing(),
            start.slices(),
            start.transport(),
            start.problems(),
            punctuality::busyNanos,
            () -> punctuality.isSlow() && later.usesPartialView());
    this.output = new Output(links, events);
    this.discovery = new DiscoveryStatus(start.problems(), events);
    this.monitor =
        new NodeMonitor(
            self,
            config.health(),
            start.random(),
            peers,
            punctuality,
            later::election,
            later::usesPartialView,
            start.protocols(),
            new Output(
                links,
                event -> {
                  monitorEvents.add(event);
                  events.emit(event);
                }));
    this.leafProblems = new LeafProblems(monitor.members(), start.slices());
    this.paces = new Paces(monitor, links, peers, start.problems());
    this.paths =
        new PathProblems(
            monitor.unansweredAfterNanos(), peers, punctuality, paces::isCrowded, start.problems());
    this.connector =
        new Connector(
            self,
            start.random(),
            start.transport(),
            peers,
            monitor.members(),
            punctuality,
            start.protocols(),
            new DialReports(monitor.members(), paces::isCrowded, start.problems(), events),
            paths);
    this.crowding = new Crowding(monitor, paces, connector.budget(), links, punctuality);
  }
}
