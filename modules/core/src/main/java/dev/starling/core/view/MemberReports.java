package dev.starling.core.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.dial.Connector;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologyManager;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Tells the other protocols which members have a path, and which of them to dial. */
final class MemberReports {

  /** After this time with a path, a member that is still down is dialed. */
  private static final long MAX_DOWN_NANOS = 10_000_000_000L;

  private final Demand demand;
  private final Connector connector;
  private final NodeMonitor monitor;
  private final CommsManager comms;
  private final TopologyManager topology;
  private final RandomGenerator random;

  MemberReports(
      Demand demand,
      Connector connector,
      NodeMonitor monitor,
      CommsManager comms,
      TopologyManager topology,
      RandomGenerator random) {
    this.demand = demand;
    this.connector = connector;
    this.monitor = monitor;
    this.comms = comms;
    this.topology = topology;
    this.random = random;
  }

  /** Reports what has changed. Returns false if a report has to be repeated later. */
  boolean update(Now now, List<Member> members, long patienceNanos) {
    boolean complete = true;
    List<String> lost = new ArrayList<>();
    for (Member member : members) {
      Member firstHop = member.firstHop;
      if (firstHop != null) {
        reportPath(now, member, firstHop);
        complete &= member.reported;
      } else if (!member.reported && reportLoss(now, member)) {
        lost.add(member.node());
      }
    }
    // A dial shows whether the member has ended, or only the nodes in between.
    connector.selection().handleLost(now, lost, patienceNanos, random);
    comms.handleRoutesChanged(now);
    return complete;
  }

  private void reportPath(Now now, Member member, Member firstHop) {
    boolean isNews = !member.reported;
    // A dial that is in progress may still report the end of an earlier process of that name.
    if (isNews
        && (monitor.members().isLive(member.node())
            || !connector.selection().isInContact(member.node()))) {
      member.reported =
          monitor.indirect().handlePath(now, member.record, firstHop.node(), member.sinceNanos);
      if (member.reported) {
        topology.handleRecord(now, member.record);
      }
    }
    boolean unneeded =
        (member.reported || awaitsReturn(now, member)) && !demand.includes(member.node());
    if ((isNews || unneeded != member.unneeded) && monitor.members().isMember(member.node())) {
      member.unneeded = unneeded;
      if (unneeded) {
        connector.selection().handleUnneeded(now, member.node());
        monitor.indirect().handleUnneeded(member.node());
        comms.handleForgotten(member.node());
      } else {
        connector.selection().handleNeeded(now, member.node());
      }
    }
  }

  /** The monitor accepts the path to a member that is down only after a few seconds. */
  private boolean awaitsReturn(Now now, Member member) {
    return !monitor.members().isLive(member.node())
        && now.nanos() - member.sinceNanos < MAX_DOWN_NANOS;
  }

  /** Returns whether the node is still a member. */
  private boolean reportLoss(Now now, Member member) {
    member.reported = true;
    NodeHealth health = monitor.members().health(now, member.node());
    if (health == null) {
      return false;
    }
    if (member.record.left()
        && !connector.selection().isConnected(member.node())
        && health.creation() == member.record.creation()) {
      monitor.handleLeft(now, member.node());
      connector.handleLeft(now, member.node());
      return false;
    }
    monitor.indirect().handlePathLost(now, member.node());
    return true;
  }
}
