package dev.starling.core.topology;

import dev.starling.core.message.RoleAssignment;
import dev.starling.core.message.VoteMemory;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides which of the reachable nodes should command first. */
final class CandidateOrder {
  /** The tier of a node that leaves. It commands only to hand over its seat. */
  private static final int LEAVING = 3;

  private record Promotion(@Nullable RoleAssignment own, @Nullable RoleAssignment other) {}

  private final Electorate electorate;

  /** The last assignments because of which this node gave up its command. */
  private @Nullable Promotion yieldedFor;

  CandidateOrder(Electorate electorate) {
    this.electorate = electorate;
  }

  Rank selfRank() {
    return adjust(electorate.selfRank(), electorate.isLeaving(), electorate.notes.isSlow());
  }

  Rank rank(PeerState peer) {
    return adjust(electorate.rank(peer), peer.isLeaving(), peer.notes().slow());
  }

  private static Rank adjust(Rank rank, boolean leaving, boolean slow) {
    return new Rank(
        leaving ? LEAVING : rank.tier(), slow, rank.birth(), rank.node(), rank.incarnation());
  }

  /** Returns whether a member could be the next commander. */
  private boolean mayCommand(PeerState peer) {
    return electorate.isVoter(peer)
        && electorate.electsAlike(peer)
        && electorate.isSeated(peer)
        && !peer.lapsed
        && !peer.notes().diskFails();
  }

  /** Returns whether a reachable member that could command comes before {@code rank}. */
  boolean reachesBefore(Rank rank) {
    for (PeerState peer : electorate.peers.reachable()) {
      // The birth of a node that has just met this one is not final yet.
      boolean before = peer.isSettled() ? rank(peer).isBefore(rank) : peer.elder;
      if (before && mayCommand(peer)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a member that stays could take over the command. */
  boolean hasSuccessor(Predicate<PeerState> isPrepared) {
    return successor(isPrepared) != null;
  }

  @Nullable PeerState successor(Predicate<PeerState> isPrepared) {
    return electorate.peers.reachable().stream()
        .filter(peer -> peer.isSettled() && mayCommand(peer) && !peer.isLeaving())
        .filter(peer -> peer.state.memory() != VoteMemory.FRESH && isPrepared.test(peer))
        .min(Comparator.comparing(this::rank))
        .orElse(null);
  }

  /**
   * Returns whether assigned roles put a member before this node. True once for each assignment, so
   * that a member that cannot win causes no loop.
   */
  boolean yieldsToPromoted(Predicate<PeerState> isPrepared) {
    PeerState next = electorate.roles.isEmpty() ? null : successor(isPrepared);
    if (next == null || rank(next).tier() >= electorate.selfRank().tier()) {
      return false;
    }
    Promotion before = yieldedFor;
    yieldedFor =
        new Promotion(
            electorate.roles.assignment(electorate.self, electorate.incarnation()),
            electorate.roles.assignment(next.node, next.incarnation()));
    return !yieldedFor.equals(before);
  }
}
