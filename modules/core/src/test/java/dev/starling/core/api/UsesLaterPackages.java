package dev.starling.core.api;

import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.NodeMonitor;

/** Breaks the direction of the packages on purpose. */
public final class UsesLaterPackages {
  long message(SessionMessage.Ping ping) {
    return ping.sequence();
  }

  Object monitor(NodeMonitor monitor) {
    return monitor.members();
  }
}
