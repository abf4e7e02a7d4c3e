package dev.starling.core.monitor;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.port.Now;

/**
 * The part of the {@link NodeMonitor} that takes the health of a member from a roster. Only a base
 * hears a leaf, so no timer runs here while a roster lists the member.
 */
public final class ListedHealth {
  /** An entry from before a member went down here is outdated, unless it lasts for this long. */
  private static final long OUTDATED_NANOS = 15_000_000_000L;

  private static final long SEEN_MILLIS = 30_000;

  private final NodeMonitor monitor;
  private final MemberList members;
  private final EndedIncarnations ended;

  ListedHealth(NodeMonitor monitor, MemberList members, EndedIncarnations ended) {
    this.monitor = monitor;
    this.members = members;
    this.ended = ended;
  }

  /**
   * A neighbor lists a process. That holds until {@link IndirectHealth#handlePathLost}.
   *
   * @param listedNanos since when the neighbor has listed that process, in any state
   * @return false if the entry was ignored, because this node has later news
   */
  public boolean handleEntry(
      Now now, RosterEntry entry, String via, long receivedNanos, long listedNanos) {
    if (now.nanos() - receivedNanos < OUTDATED_NANOS && isPredecessor(entry, listedNanos)) {
      return false;
    }
    addIfNew(now, entry, via);
    MonitoredNode member = members.get(entry.node());
    if (member == null
        || member.creation != entry.creation()
        || (member.isDown() && !revives(now, entry, member, receivedNanos))) {
      return false;
    }
    if (!via.equals(member.firstHop())) {
      member.setFirstHop(via);
      monitor.changed(member);
    }
    if (!member.isConnected()) {
      adopt(now, entry, via, member);
    }
    return true;
  }

  /**
   * Returns when a healthy entry has to be passed again, to renew when its member was last seen.
   */
  public long untilRenewalNanos(Now now, String node) {
    MonitoredNode member = members.get(node);
    long ageMillis =
        member == null || member.isConnected()
            ? 0
            : Math.abs(now.epochMillis() - member.silence.lastSeenMillis());
    return Math.max(0, SEEN_MILLIS - ageMillis) * 1_000_000;
  }

  /** Outdated news can revive an ended process on a base, which must not end its successor here. */
  private boolean isPredecessor(RosterEntry entry, long listedNanos) {
    MonitoredNode known = members.get(entry.node());
    return known != null
        && known.creation != entry.creation()
        && !known.isDown()
        && !isHigher(entry, known)
        && listedNanos - known.joinedNanos < 0;
  }

  private void addIfNew(Now now, RosterEntry entry, String via) {
    MonitoredNode known = members.get(entry.node());
    if (!(known == null ? entry.state() != RosterEntry.State.SUSPECT : replaces(entry, known))
        || ended.contains(now, entry.node(), entry.creation())) {
      return;
    }
    if (known != null) {
      // It is not noted as ended. The entry may be the outdated one, and the next roster must then
      // be able to bring the running process back.
      monitor.declareDown(now, known, DownReason.NEW_INCARNATION);
    }
    monitor
        .indirect()
        .joinRelayed(
            now, entry.node(), entry.creation(), entry.incarnation(), via, true, entry.leaf());
  }

  /**
   * Probes name no process, so the answers of a later one to helpers would keep the earlier one
   * healthy, and its dead connection open. A connection that answers is kept, since it may be that
   * of a twin.
   */
  private static boolean replaces(RosterEntry entry, MonitoredNode known) {
    if (known.creation == entry.creation() || entry.state() != RosterEntry.State.HEALTHY) {
      return false;
    }
    if (known.isConnected()) {
      return known.isUnanswered() && isHigher(entry, known);
    }
    // A process with a lower incarnation is the later one if its clock was set back.
    return known.status() != NodeStatus.HEALTHY
        || (known.via() != null && !known.hasPath())
        || isHigher(entry, known);
  }

  private static boolean isHigher(RosterEntry entry, MonitoredNode known) {
    return entry.incarnation() > known.highestIncarnation().orElse(Long.MIN_VALUE);
  }

  private static boolean revives(
      Now now, RosterEntry entry, MonitoredNode down, long receivedNanos) {
    return entry.state() == RosterEntry.State.HEALTHY
        && !down.isConnected()
        && (receivedNanos - down.downSinceNanos() > 0
            || now.nanos() - down.downSinceNanos() >= OUTDATED_NANOS);
  }

  private void adopt(Now now, RosterEntry entry, String via, MonitoredNode member) {
    LeafPace pace = entry.pace();
    if (pace != null && !member.deadlines().paced) {
      member.silence.setPace(monitor.deadlines().of(pace.capped()));
    }
    if (isHigher(entry, member)) {
      monitor.handleIdentified(member.node, PeerKind.STARLING, entry.incarnation());
    }
    if (!via.equals(member.via())) {
      member.heardBy(via);
      monitor.changed(member);
    }
    boolean isHealthy = member.status() == NodeStatus.HEALTHY;
    if (entry.state() == RosterEntry.State.SUSPECT && isHealthy) {
      monitor.setStatus(now, member, NodeStatus.SUSPECT);
    } else if (entry.state() == RosterEntry.State.HEALTHY
        && (!isHealthy
            || Math.abs(now.epochMillis() - member.silence.lastSeenMillis()) >= SEEN_MILLIS)) {
      monitor.alive(now, member);
    }
  }
}
