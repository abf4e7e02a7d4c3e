package dev.starling.core.topic;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the moments at which the subscribers of this node may have missed messages that no
 * publisher will count: because it has ended, has forgotten this node, or has never met it.
 *
 * <p>Such a gap is reported when it may begin, and again when it ends. A cache that was filled in
 * between is outdated, too.
 */
final class Gaps {
  private final Membership members;
  private final Predicate<String> mayPublish;

  /** The members that may publish, and are healthy or out of reach. */
  private final Set<String> publishers = new HashSet<>();

  /** Those of them that are suspect or have timed out, and may still run. */
  private final Set<String> silent = new HashSet<>();

  /** Those of the silent ones that are down. */
  private final Set<String> timedOut = new HashSet<>();

  /** Whether most members have been silent, so that others may have come and gone unseen. */
  private boolean cutOff;

  Gaps(Membership members, Predicate<String> mayPublish) {
    this.members = members;
    this.mayPublish = mayPublish;
  }

  /** Returns why messages may be missing after an event of the monitor; null if none are. */
  @Nullable String after(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.StatusChange change && change.to() == NodeStatus.HEALTHY) {
      return handleHealthy(now, change.node());
    } else if (event instanceof SwarmEvent.StatusChange change
        && change.to() == NodeStatus.SUSPECT) {
      handleSilent(change.node());
    } else if (event instanceof SwarmEvent.NodeDown down) {
      return handleDown(down.node(), down.reason());
    } else if (event instanceof SwarmEvent.NodeForgotten gone && remove(gone.node())) {
      return gone.node() + " has not returned";
    }
    return null;
  }

  private @Nullable String handleHealthy(Now now, String node) {
    NodeHealth member = members.health(now, node);
    if (member == null || member.kind() != PeerKind.STARLING || !mayPublish.test(node)) {
      return null;
    }
    boolean returns = timedOut.remove(node) || cutOff;
    publishers.add(node);
    silent.remove(node);
    cutOff = isMostSilent();
    return returns ? "this node was out of reach of " + node : null;
  }

  private void handleSilent(String node) {
    if (publishers.contains(node)) {
      silent.add(node);
      cutOff |= isMostSilent();
    }
  }

  private boolean isMostSilent() {
    return 2 * silent.size() > publishers.size();
  }

  private @Nullable String handleDown(String node, DownReason reason) {
    if (reason == DownReason.TIMEOUT && publishers.contains(node)) {
      handleSilent(node);
      timedOut.add(node);
      return node + " is out of reach";
    }
    // A publisher that leaves tells of its last messages, if this node hears it.
    boolean told = reason == DownReason.LEFT && !silent.contains(node);
    return remove(node) && !told
        ? node + " has ended, perhaps before its last messages left"
        : null;
  }

  private boolean remove(String node) {
    silent.remove(node);
    timedOut.remove(node);
    return publishers.remove(node);
  }
}
