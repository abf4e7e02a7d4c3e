package dev.starling.core.topology;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Voters;
import org.jspecify.annotations.Nullable;

/**
 * What an election shows of itself after a decision.
 *
 * @param quorum the votes that a commander needs now
 * @param present number of voters that this node can reach, including itself
 * @param safe whether any two quorums share a voter
 * @param unready why this node cannot vote or take over a vote; null if it can
 * @param problem why nobody commands, once that lasts; otherwise null
 * @param hopeless whether the problem is more than a start or an election that takes long
 */
record ElectionStatus(
    Quorum quorum,
    int present,
    boolean safe,
    Voters voters,
    @Nullable String unready,
    @Nullable String problem,
    boolean hopeless) {
  /** Returns this status with the reason why the leader is not the commander yet. */
  ElectionStatus whileWaiting(String leader) {
    String why =
        leader
            + " leads, and commands once the lease of the last commander has run out. Locks and"
            + " atomic calls work, but jobs wait";
    Voters told = new Voters(voters.wanted(), voters.seats(), voters.version(), why);
    return new ElectionStatus(quorum, present, safe, told, unready, problem, hopeless);
  }

  /** Returns whether the swarm has voters, and this node cannot reach a majority of them. */
  boolean lacksMajority() {
    return !voters.seats().isEmpty() && present < quorum.size();
  }
}
