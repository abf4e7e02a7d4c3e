package dev.starling.core.monitor;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.port.Now;
import java.util.List;

/** What the node monitor knows about members. */
public interface MembershipView {
  /** Returns whether a node is a member and not down. */
  boolean isLive(String node);

  /** Returns whether a member is connected and answers this node's pings. */
  boolean isReachable(String node);

  /** Returns all other members, sorted by name, including those that are down. */
  List<NodeHealth> snapshot(Now now);
}
