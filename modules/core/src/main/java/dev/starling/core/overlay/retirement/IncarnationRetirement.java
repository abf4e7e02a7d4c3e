package dev.starling.core.overlay.retirement;

import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which incarnations to retire, so that the version vector no longer needs a change counter
 * for each of them. An incarnation is retired if it has ended, and all members have had the same
 * changes of it as this node for the retention time. See {@code
 * docs/internals/protocols/overlay.md}.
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

  /**
   * Beyond so many holds of a node that await their first confirmation, a new one replaces the
   * last.
   */
  private static final int MAX_UNCONFIRMED = 4;

  /** The progress of an incarnation, and of all earlier ones of its node, toward retirement. */
  private static final class Hold {
    Replica last;

    /** The entries of these incarnations. */
    VersionVector counters;

    /** Only states that members sent after this time count as the next confirmation. */
    long askedNanos;

    boolean begun;
    boolean ripe;
    long heldNanos;

    /**
     * Keeps the progress of the incarnations below the first one that has changed. A node whose
     * clock goes back at each start keeps adding entries among its earlier ones.
     *
     * @return false if none is left
     */
    boolean shrinkTo(VersionVector vector) {
      if (!isShownBy(vector, last)) {
        counters = counters.oldest(countUnchanged(vector));
        last = latest(last.node(), counters);
      }
      return !counters.isEmpty() && vector.get(last) != VersionVector.ALL;
    }

    private int countUnchanged(VersionVector vector) {
      int same = 0;
      int changed = counters.size();
      while (changed - same > 1) {
        int middle = (same + changed) / 2;
        if (isShownBy(vector, latest(last.node(), counters.oldest(middle)))) {
          same = middle;
        } else {
          changed = middle;
        }
      }
      return same;
    }

    private boolean isShownBy(VersionVector vector, Replica through) {
      return vector.isSameUpTo(counters, through.node(), through.incarnation());
    }

    Hold(Replica last, VersionVector counters, long askedNanos) {
      this.last = last;
      this.counters = counters;
      this.askedNanos = askedNanos;
    }
  }

  private final OverlayMembers members;

  /** Whether an absent node has more changes of an incarnation, or of an earlier one. */
  private final Predicate<Replica> incomplete;

  private final long retentionNanos;
  private final long roundNanos;

  /** The holds of each node, ascending. */
  private final Map<String, List<Hold>> holds = new HashMap<>();

  private boolean started;
  private long roundSinceNanos;
  private long countedNanos;
  private boolean late;
  private boolean awaitsConfirmations;

  /** The nodes that are still to be checked in this round, with their entries at its start. */
  private final Queue<Map.Entry<String, VersionVector>> round = new ArrayDeque<>();

  IncarnationRetirement(Duration retention, OverlayMembers members, Predicate<Replica> incomplete) {
    this.incomplete = incomplete;
    this.members = members;
    this.retentionNanos = retention.toNanos();
    this.roundNanos = Math.min(MAX_ROUND_NANOS, Math.max(MIN_ROUND_NANOS, retentionNanos / ROUNDS));
  }

  /**
   * Returns the nanoseconds until {@link #due} must be called; {@link Long#MAX_VALUE} if never,
   * since this is a leaf, or only this process has written anything.
   */
  long untilNextNanos(Now now, VersionVector vector, Replica self) {
    if (members.isLeaf() || vector.isEmpty() || (vector.size() == 1 && vector.get(self) > 0)) {
      return Long.MAX_VALUE;
    }
    if (!round.isEmpty()) {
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
    if (round.isEmpty()) {
      long untilNanos = untilNextNanos(now, vector, self);
      if (untilNanos > 0) {
        awaitsConfirmations &= untilNanos != Long.MAX_VALUE;
        return new TreeMap<>();
      }
      begin(now, vector);
    }
    Map<String, Long> due = new TreeMap<>();
    boolean complete = members.areMembersComplete(now);
    Predicate<Hold> confirmed =
        hold -> complete && isConfirmed(hold, vector, peers) && !incomplete.test(hold.last);
    int most = Math.max(1, MAX_COMPARED / (1 + peers.size()));
    for (int checked = 0; checked < most && !round.isEmpty(); checked++) {
      Map.Entry<String, VersionVector> node = round.remove();
      List<Hold> open = holds.computeIfAbsent(node.getKey(), none -> new ArrayList<>());
      Set<Replica> held = new HashSet<>();
      open.removeIf(hold ->
          !hold.shrinkTo(vector) || !hasEnded(hold.last, vector, self) || !held.add(hold.last));
      checked += open.size();
      int retired = 0;
      for (int i = 0; i < open.size(); i++) {
        if (isDue(now, open.get(i), confirmed)) {
          due.put(node.getKey(), open.get(i).last.incarnation());
          retired = i + 1;
        }
      }
      addHold(now, node.getKey(), node.getValue(), self, open);
      open.subList(0, retired).clear();
      if (open.isEmpty()) {
        holds.remove(node.getKey());
      }
    }
    awaitsConfirmations =
        holds.values().stream()
                .flatMap(List::stream)
                .anyMatch(hold -> (!hold.begun || hold.ripe) && !incomplete.test(hold.last))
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

  /** Adds one hold for all incarnations of a node that have ended and have none yet. */
  private void addHold(Now now, String node, VersionVector entries, Replica self, List<Hold> open) {
    VersionVector ended =
        hasEnded(latest(node, entries), entries, self)
            ? entries
            : entries.oldest(entries.size() - 1);
    Replica last = latest(node, ended);
    if (!ended.isEmpty()
        && ended.get(last) != VersionVector.ALL
        && open.stream().allMatch(hold -> hold.last.incarnation() < last.incarnation())) {
      if (open.stream().filter(hold -> !hold.begun).count() >= MAX_UNCONFIRMED) {
        open.remove(open.size() - 1);
      }
      open.add(new Hold(last, ended, now.nanos()));
    }
  }

  private static Replica latest(String node, VersionVector entries) {
    return Replica.of(node, entries.latestIncarnation(node).orElse(0));
  }

  private boolean isDue(Now now, Hold hold, Predicate<Hold> confirmed) {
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
    if (!confirmed.test(hold)) {
      return false;
    }
    boolean ripe = hold.ripe;
    hold.begun = true;
    return ripe;
  }

  /** Returns whether all members have recently confirmed that they have exactly these changes. */
  private static boolean isConfirmed(Hold hold, VersionVector ours, Collection<SyncPeer> peers) {
    for (SyncPeer peer : peers) {
      VersionVector theirs = peer.theirVector();
      if (!peer.isKnown()
          || peer.theirVectorNanos() - hold.askedNanos <= 0
          || (theirs.get(hold.last) != VersionVector.ALL
              && !ours.isSameUpTo(theirs, hold.last.node(), hold.last.incarnation()))) {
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
    round.addAll(vector.byNode().entrySet());
  }
}
