package dev.starling.core.comms;

import dev.starling.core.dial.Connector;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.Now;

/** What messages and relays may ask of the monitor and the connector. */
public interface Monitoring {
  /** The quality of a link has kept a message from being sent, and may be outdated. */
  void measureAgain(String node);

  /** Returns whether this node has found many nodes that it has not tried to connect yet. */
  boolean isJoiningLargeSwarm();

  /** A relay has a link to a node that is not connected to this one. */
  void reachableVia(Now now, Route route);

  /** A route has turned out to rest on outdated lists of links, see {@link LostNeighbors}. */
  void routeWithdrawn(Now now, Route last);

  /** Returns the monitoring of a whole node. */
  static Monitoring of(NodeMonitor monitor, Connector connector) {
    return new Monitoring() {
      @Override
      public void measureAgain(String node) {
        monitor.measureAgain(node);
      }

      @Override
      public boolean isJoiningLargeSwarm() {
        return connector.isJoiningLargeSwarm();
      }

      @Override
      public void routeWithdrawn(Now now, Route last) {
        monitor.indirect().handleWithdrawn(now, last.node(), last.creation(), last.via());
      }

      @Override
      public void reachableVia(Now now, Route route) {
        connector.handleReachable(now, route.node());
        monitor
            .indirect()
            .handleRelayed(
                now,
                route.node(),
                route.creation(),
                route.incarnation(),
                route.via(),
                route.sinceNanos());
      }
    };
  }
}
