package dev.starling.core.monitor;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.JoinMessage;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link NodeMonitor} that judges members by the links of other nodes.
 *
 * <p>A relay reports its links every second, and each report is a sign of life. With partial views,
 * a member is healthy for as long as a path of working links leads to it. Its neighbors withdraw
 * their links one interval before it becomes suspect, so this node assumes that much silence when
 * the last path is lost.
 */
public final class IndirectHealth {
  private static final Deadlines OF_A_BASE = new Deadlines(HealthConfig.DEFAULT);

  private final NodeMonitor monitor;
  private final MemberList members;
  private final WatchSchedule schedule;
  private final Deadlines deadlines;
  private final PeerView peers;
  private final EndedIncarnations ended;
  private final ListedHealth listed;

  IndirectHealth(
      NodeMonitor monitor,
      MemberList members,
      WatchSchedule schedule,
      Deadlines deadlines,
      PeerView peers,
      EndedIncarnations ended) {
    this.peers = peers;
    this.monitor = monitor;
    this.members = members;
    this.schedule = schedule;
    this.deadlines = deadlines;
    this.ended = ended;
    this.listed = new ListedHealth(monitor, members, ended);
  }

  /** Returns the part that judges members by the rosters of bases. */
  public ListedHealth listed() {
    return listed;
  }

  /** Returns whether no path counts for a node, because the rights keep it out. */
  public boolean ignores(String node) {
    return peers.isSuspended(node);
  }

  /**
   * A relay has a link to a node to which this node has no working connection. Called every second
   * while that is so.
   *
   * @param creation creation of the process that the relay has a link to
   * @param sinceNanos since when this has been reported without interruption
   */
  public void handleRelayed(
      Now now, String node, long creation, long incarnation, String relay, long sinceNanos) {
    MonitoredNode member = members.get(node);
    if (ignores(node)
        || ended.contains(now, node, creation)
        || !monitor.members().hasAnsweredRecently(now, relay)) {
      return;
    }
    // Usually a direct connection follows within a moment. Also, the failure of a pending dial may
    // refer to an earlier process.
    Deadlines times = member != null && member.isConnected() ? member.deadlines() : deadlines;
    boolean steady =
        now.nanos() - sinceNanos >= times.suspectAfterNanos
            || (!peers.joinsMesh() && (member == null || !member.isConnected()));
    if (member != null && member.isConnected()) {
      // If the node has died, the relay notices that a moment later than this node.
      if (member.isUnanswered()
          && member.creation == creation
          && !member.isDown()
          && (steady || member.via() != null)) {
        member.heardBy(relay);
        monitor.alive(now, member);
      }
    } else if (member != null && member.creation != creation) {
      if (!steady || incarnation <= member.highestIncarnation().orElse(Long.MIN_VALUE)) {
        return;
      }
      monitor.declareDown(now, member, DownReason.NEW_INCARNATION);
      ended.add(now, node, member.creation);
      joinRelayed(now, node, creation, incarnation, relay, true);
    } else if (member == null) {
      if (steady) {
        joinRelayed(now, node, creation, incarnation, relay, true);
      }
    } else if (!member.isDown() || mayReturn(now, member, sinceNanos)) {
      member.heardBy(relay);
      monitor.alive(now, member);
    }
  }

  /**
   * A peer has named a member when this node started. That counts as one sign of life.
   *
   * @param graceNanos for how long it owes no further sign, unless it is suspect
   * @return whether it was added; false if this node knows better
   */
  public boolean handleIntroduced(Now now, JoinMessage.Member named, String peer, long graceNanos) {
    String node = named.node();
    if (members.get(node) != null || ignores(node) || ended.contains(now, node, named.creation())) {
      return false;
    }
    joinRelayed(now, node, named.creation(), named.incarnation(), peer, false, false);
    MonitoredNode member = members.get(node);
    if (member != null && named.suspect()) {
      monitor.setStatus(now, member, NodeStatus.SUSPECT);
    } else if (member != null) {
      member.isOnlyNamed = graceNanos > 0;
      member.silence.beginAt(now.nanos() + graceNanos);
      monitor.changed(member);
    }
    return member != null;
  }

  /**
   * The relays have taken back an outdated report. It is then no reason to doubt a refusal, whether
   * that came before or follows.
   */
  public void handleWithdrawn(Now now, String node, long creation, String lastRelay) {
    MonitoredNode member = members.get(node);
    if (member == null
        || member.isConnected()
        || member.creation != creation
        || member.hasPath()
        || !monitor.members().hasAnsweredRecently(now, lastRelay)) {
      return;
    }
    member.address.endDoubt();
    DownReason refusal = member.address.refusal();
    if (refusal != null) {
      monitor.declareDown(now, member, refusal);
    }
  }

  /** Returns whether a member that is down was reported for so long that it must be alive. */
  private boolean mayReturn(Now now, MonitoredNode member, long reportedSinceNanos) {
    // The slow pace of a leaf does not delay the lists of its bases.
    Deadlines times = peers.joinsMesh() ? deadlines : OF_A_BASE;
    return now.nanos() - reportedSinceNanos >= times.suspectAfterNanos
        && now.nanos() - member.downSinceNanos()
            >= times.suspectAfterNanos + 2 * times.intervalNanos;
  }

  /**
   * A path of working links leads to the process that has published a record. That holds until
   * {@link #handlePathLost}.
   *
   * @param firstHop the first node on the path, which may be the member itself
   * @param sinceNanos since when there has been a path without interruption
   * @return false if the path was ignored, because this node knows another process of that name or
   *     has seen this one fail, or has suspended the name
   */
  public boolean handlePath(Now now, MemberRecord record, String firstHop, long sinceNanos) {
    if (ignores(record.node())) {
      handlePathLost(now, record.node());
      return false;
    }
    MonitoredNode member = members.get(record.node());
    if (isSuccessor(record, member) && !ended.contains(now, record.node(), record.creation())) {
      if (member == null || member.isDown()) {
        joinRelayed(now, record.node(), record.creation(), record.incarnation(), firstHop, false);
        member = members.get(record.node());
      } else if (now.nanos() - sinceNanos >= deadlines.suspectAfterNanos) {
        monitor.declareDown(now, member, DownReason.NEW_INCARNATION);
      }
    }
    if (member == null
        || member.creation != record.creation()
        || !trustsPath(now, member, sinceNanos)) {
      handlePathLost(now, record.node());
      return false;
    }
    member.setFirstHop(firstHop);
    if (!member.isConnected()) {
      boolean isRaised = !member.highestIncarnation().equals(OptionalLong.of(record.incarnation()));
      member.identified(record.incarnation());
      if (isRaised) {
        members.identityChanged(member);
      }
    }
    relyOnPath(now, member);
    monitor.changed(member);
    return true;
  }

  /** When a link is restored, the records behind it are outdated for a moment. */
  private boolean trustsPath(Now now, MonitoredNode member, long sinceNanos) {
    return switch (member.status()) {
      case HEALTHY -> true;
      case SUSPECT -> now.nanos() - sinceNanos >= deadlines.intervalNanos;
      case DOWN -> !member.isConnected() && mayReturn(now, member, sinceNanos);
    };
  }

  private static boolean isSuccessor(MemberRecord record, @Nullable MonitoredNode known) {
    return known == null
        || (!known.isConnected()
            && known.creation != record.creation()
            && record.incarnation() > known.highestIncarnation().orElse(Long.MIN_VALUE));
  }

  /** Keeps a member healthy that does not answer this node, if there is a path through others. */
  void relyOnPath(Now now, MonitoredNode member) {
    if (!member.hasPath()
        || (member.isConnected()
            && member.status() == NodeStatus.HEALTHY
            && member.silence.untilDoubtNanos(now.nanos()) > 0)) {
      return;
    }
    member.heardBy(member.firstHop());
    if (member.status() == NodeStatus.HEALTHY) {
      member.silence.beginAt(now.nanos());
      monitor.changed(member);
    } else {
      monitor.alive(now, member);
    }
  }

  /** No path leads to a node any more. */
  public void handlePathLost(Now now, String node) {
    MonitoredNode member = members.get(node);
    if (member == null || member.firstHop() == null) {
      return;
    }
    if (member.hasPath() && (member.via() != null || !schedule.isSilenceKnown(member))) {
      monitor.subtractOwnDelay(now);
      member.silence.beginAt(
          member.silence.alert(now.nanos() - member.deadlines().probeAfterNanos));
      member.silence.beginNoEarlierThanTraffic();
    }
    if (member.hasPath()) {
      member.address.handleHearsay(now, member.deadlines().suspectAfterNanos);
    }
    member.setFirstHop(null);
    monitor.changed(member);
  }

  /** Clears the ping statistics of a member after its unneeded connection has closed. */
  public void handleUnneeded(String node) {
    MonitoredNode member = members.get(node);
    if (member != null && !member.isConnected() && member.pings.isMeasured()) {
      member.pings.forget();
      members.changed(member);
    }
  }

  /** Updates the time at which members were last seen, for those that have a path. */
  public void handlePathsConfirmed(Now now) {
    for (MonitoredNode member : members.sorted()) {
      if (member.hasPath() && member.via() != null) {
        member.silence.seen(now);
        members.changed(member);
      }
    }
  }

  /**
   * Adds a member. One that a relay has reported could not be dialed; one on a path was not tried.
   */
  private void joinRelayed(
      Now now, String node, long creation, long incarnation, String relay, boolean isReported) {
    joinRelayed(now, node, creation, incarnation, relay, isReported, peers.isLeaf(node));
  }

  void joinRelayed(
      Now now,
      String node,
      long creation,
      long incarnation,
      String relay,
      boolean isReported,
      boolean isLeaf) {
    MonitoredNode member = new MonitoredNode(node, creation, PeerKind.STARLING, deadlines, now);
    if (isReported) {
      member.address.distrust();
    } else {
      member.address.doubt();
    }
    member.disconnected();
    member.heardBy(relay);
    if (monitor.add(now, member, isLeaf)) {
      monitor.handleIdentified(node, PeerKind.STARLING, incarnation);
    }
  }
}
