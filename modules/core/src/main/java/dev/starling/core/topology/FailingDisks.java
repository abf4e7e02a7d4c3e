package dev.starling.core.topology;

import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import java.util.List;

/**
 * Tells a commander whether the failure of a disk is that of one node, or may be a stall of all, as
 * when they share a storage system. A stall must move neither a seat nor the command, but the nodes
 * notice its begin and its end at different times, and one that writes nothing does not notice it.
 *
 * <p>So when the disk of a voter begins to fail, the commander tries its own. If that is slow, too,
 * or has just been, the voter gets some time to recover.
 */
final class FailingDisks {
  private enum Phase {
    TRYING_OWN,
    AWAITING_RECOVERY,
    DECIDED
  }

  private final Electorate electorate;
  private List<String> failing = List.of();
  private Phase phase = Phase.DECIDED;
  private long replaceNanos;
  private long yieldNanos;

  FailingDisks(Now now, Electorate electorate) {
    this.electorate = electorate;
    this.yieldNanos = now.nanos();
  }

  void advance(Now now) {
    List<String> before = failing;
    failing =
        electorate.peers.reachable().stream()
            .filter(peer -> peer.notes().diskFails() && electorate.isSeated(peer))
            .map(peer -> peer.node)
            .toList();
    if (!failing.containsAll(before)) {
      yieldNanos = now.nanos() + electorate.leaseNanos;
    }
    if (!before.containsAll(failing) && electorate.voters() != null) {
      phase = Phase.TRYING_OWN;
      electorate.voter.storeAgain(now);
    }
    if (phase == Phase.TRYING_OWN
        && electorate.voter.isStored()
        && !electorate.notes.diskRefuses()) {
      phase = Phase.AWAITING_RECOVERY;
      replaceNanos = now.nanos() + electorate.notes.diskDoubtNanos();
    }
    if (untilNextNanos(now) <= 0) {
      phase = Phase.DECIDED;
    }
  }

  /** Returns whether no disk is known to fail or to be slow, including that of this node. */
  boolean areAllSound() {
    return !electorate.notes.diskFails()
        && !electorate.notes.diskWaits()
        && electorate.peers.reachable().stream().allMatch(FailingDisks::isSound);
  }

  /** Returns whether a member counts as absent because of its disk. */
  boolean excludes(PeerState peer) {
    if (!electorate.isSeated(peer)) {
      return failing.isEmpty() ? peer.notes().diskFails() : !isSound(peer);
    }
    return peer.notes().diskFails() && phase == Phase.DECIDED && canStoreSmallerSet();
  }

  private boolean canStoreSmallerSet() {
    VoterSet voters = electorate.voters();
    return voters != null
        && !electorate.notes.diskWaits()
        && 2 * countSound(voters) > voters.seats().size() - 1;
  }

  /** A voter renews no vote while a new set waits for its disk, which could cost the command. */
  boolean canStore(VoterSet next) {
    return failing.isEmpty() || next.isDissolved() || countSound(next) >= next.majority();
  }

  /** Counts the commander, too, which keeps its seat in each change. */
  private long countSound(VoterSet voters) {
    return 1
        + electorate.peers.reachable().stream()
            .filter(peer -> voters.hasSeat(peer.voter()) && isSound(peer))
            .count();
  }

  /** Nodes sync received changes up to 5 s apart, so one may announce a stall before the next. */
  static boolean isSound(PeerState peer) {
    return !peer.notes().diskFails() && !peer.notes().diskWaits();
  }

  /** Returns whether another disk has just recovered, so that this node's own may be about to. */
  boolean areRecovering(Now now) {
    return yieldNanos - now.nanos() > 0;
  }

  long untilNextNanos(Now now) {
    return phase == Phase.AWAITING_RECOVERY ? replaceNanos - now.nanos() : Long.MAX_VALUE;
  }
}
