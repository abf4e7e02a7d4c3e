package dev.starling.core.overlay.retirement;

import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which incarnations to retire, so that the version vector no longer needs a change counter
 * for each of them. An incarnation is retired if it has ended, and all members have had the same
 * changes of it as this node for the retention time. See {@code docs/protocols/overlay.md}.
 *
 * <p>All members must confirm the counter twice, each time with a state sent after the check began:
 * once when the incarnation has ended, and once when the retention time is over, in case a member
 * returned with more changes. If the counter rises in between, the procedure starts again. A member
 * may be away between the two confirmations.
 *
 * <p>Only time in which this process runs counts. After a pause, the known states of other members
 * may be outdated, and newer ones may still be queued.
 */
final class IncarnationRetirement {
  /** Maximum number of counters of other members that are compared in one call of {@link #due}. */
  static final int MAX_COMPARED = 10_000;

  private static final long PAUSE_NANOS = 1_000_000;
  private static final long MIN_ROUND_NANOS = 1_000_000_000;
  private static final long MAX_ROUND_NANOS = 600_000_000_000L;
  private static final int ROUNDS = 16;

  /** The progress of one incarnation toward its retirement. */
  private static final class Hold {
    final long counter;

    /** Only states that members sent after this time count as the next confirmation. */
    long askedNanos;

    boolean begun;
    boolean ripe;
    long heldNanos;

    Hold(long counter, long askedNanos) {
      this.counter = counter;
      this.askedNanos = askedNanos;
    }
  }

  private final OverlayMembers members;
  private final long retentionNanos;
  private final long roundNanos;
  private final Map<Replica, Hold> holds = new HashMap<>();
  private boolean started;
  private long roundSinceNanos;
  private long countedNanos;
  private boolean late;
  private boolean awaitsConfirmations;

  /** The replicas that are checked in this round, ascending. */
  private List<Replica> round = List.of();

  /** How many replicas of this round are checked already. */
  private int checked;

  /**
   * The node whose later incarnations are not retired in this round, because an earlier one is not.
   */
  private @Nullable String blocked;

  IncarnationRetirement(Duration retention, OverlayMembers members) {
    this.members = members;
    this.retentionNanos = retention.toNanos();
    this.roundNanos = Math.min(MAX_ROUND_NANOS, Math.max(MIN_ROUND_NANOS, retentionNanos / ROUNDS));
  }

  /**
   * Returns the nanoseconds until {@link #due} must be called; {@link Long#MAX_VALUE} if never,
   * since only this process has written anything.
   */
  long untilNextNanos(Now now, VersionVector vector, Replica self) {
    if (vector.isEmpty() || (vector.size() == 1 && vector.get(self) > 0)) {
      return Long.MAX_VALUE;
    }
    if (checked < round.size()) {
      return PAUSE_NANOS;
    }
    return started ? roundNanos - (now.nanos() - roundSinceNanos) : 0;
  }

  /**
   * Returns the incarnations to retire now: for each node, the highest of them. Usually empty.
   *
   * @param self the current replica of this node
   */
  Map<String, Long> due(Now now, VersionVector vector, Replica self, Collection<SyncPeer> peers) {
    if (checked >= round.size()) {
      long untilNanos = untilNextNanos(now, vector, self);
      if (untilNanos > 0) {
        awaitsConfirmations &= untilNanos != Long.MAX_VALUE;
        return new TreeMap<>();
      }
      begin(now, vector);
    }
    Map<String, Long> due = new TreeMap<>();
    boolean complete = members.areMembersComplete(now);
    int most = Math.max(1, MAX_COMPARED / (1 + peers.size()));
    for (int i = 0; i < most && checked < round.size(); i++) {
      Replica replica = round.get(checked++);
      long counter = vector.get(replica);
      if (counter == 0 || counter == VersionVector.ALL) {
        continue;
      }
      if (!hasEnded(replica, vector, self)) {
        holds.remove(replica);
        blocked = replica.node();
      } else if (!isDue(now, replica, counter, peers, complete)) {
        blocked = replica.node();
      } else if (!replica.node().equals(blocked)) {
        due.put(replica.node(), replica.incarnation());
        holds.remove(replica);
      }
    }
    awaitsConfirmations =
        holds.values().stream().anyMatch(hold -> !hold.begun || hold.ripe)
            && !members.isMemberDown(now);
    return due;
  }

  /** Returns whether the next round needs the states of all members, and all can be connected. */
  boolean awaitsConfirmations() {
    return awaitsConfirmations;
  }

  /**
   * Returns whether a later incarnation of that node is known. Otherwise the node may still run
   * somewhere, or may return with changes on its disk that no other member has, no matter how long
   * it was away.
   */
  private boolean hasEnded(Replica replica, VersionVector vector, Replica self) {
    String node = replica.node();
    long latest = vector.latestIncarnation(node).orElse(Long.MIN_VALUE);
    latest = Math.max(latest, members.incarnationOf(node).orElse(Long.MIN_VALUE));
    latest = node.equals(self.node()) ? Math.max(latest, self.incarnation()) : latest;
    return replica.incarnation() < latest;
  }

  private boolean isDue(
      Now now, Replica replica, long counter, Collection<SyncPeer> peers, boolean complete) {
    Hold hold = holds.get(replica);
    if (hold == null || hold.counter != counter) {
      holds.put(replica, new Hold(counter, now.nanos()));
      return false;
    }
    if (late) {
      hold.askedNanos = now.nanos();
      return false;
    }
    if (hold.begun && !hold.ripe) {
      hold.heldNanos += countedNanos;
      hold.ripe = hold.heldNanos >= retentionNanos;
      hold.askedNanos = now.nanos();
      return false;
    }
    if (!complete || !isConfirmed(replica, hold, peers)) {
      return false;
    }
    boolean ripe = hold.ripe;
    hold.begun = true;
    return ripe;
  }

  /** Returns whether all members have recently confirmed that they have exactly these changes. */
  private static boolean isConfirmed(Replica replica, Hold hold, Collection<SyncPeer> peers) {
    for (SyncPeer peer : peers) {
      long theirs = peer.theirVector().get(replica);
      if (!peer.isKnown()
          || peer.theirVectorNanos() - hold.askedNanos <= 0
          || (theirs != hold.counter && theirs != VersionVector.ALL)) {
        return false;
      }
    }
    return true;
  }

  private void begin(Now now, VersionVector vector) {
    long sinceNanos = now.nanos() - roundSinceNanos;
    late = started && sinceNanos > 2 * roundNanos;
    countedNanos = started ? Math.min(sinceNanos, roundNanos) : 0;
    started = true;
    roundSinceNanos = now.nanos();
    round = List.copyOf(vector.toMap().keySet());
    checked = 0;
    blocked = null;
    holds.keySet().retainAll(round);
  }
}
