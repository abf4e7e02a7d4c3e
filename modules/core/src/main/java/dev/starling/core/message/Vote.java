package dev.starling.core.message;

import org.jspecify.annotations.Nullable;

/**
 * What a voter remembers. After a vote, the node must not vote for another candidate in the same
 * term, or for anybody in an earlier one.
 *
 * @param term the term of the election
 * @param node the candidate; empty if the vote only excludes earlier terms
 * @param incarnation the incarnation of the candidate
 * @param leaseMillis how long the candidate counts on each renewal; 0 if that is not known
 * @param voter identifies this memory in a {@link VoterSet}; 0 if the node takes no seat
 * @param voters the newest set that the node knows; null if it has heard of none
 */
public record Vote(
    long term,
    String node,
    long incarnation,
    long leaseMillis,
    long voter,
    @Nullable VoterSet voters) {
  /** The node has never voted. */
  public static final Vote NONE = new Vote(0, "", 0);

  /** Creates a vote without a lease and a seat, as the oldest journals hold it. */
  public Vote(long term, String node, long incarnation) {
    this(term, node, incarnation, 0, 0, null);
  }

  /** Returns the same vote with another identity or set. */
  public Vote with(long otherVoter, @Nullable VoterSet otherVoters) {
    return new Vote(term, node, incarnation, leaseMillis, otherVoter, otherVoters);
  }

  /**
   * Returns whether the candidate has won, and this vote has its set. Then no set that is older,
   * and may lack that node, can elect anybody with the help of this voter.
   */
  public boolean hasSetOfItsTerm() {
    return voters != null && voters.term() == term;
  }

  /** Returns whether both are votes for the same process in the same term. */
  public boolean isForSame(Vote other) {
    return term == other.term && node.equals(other.node) && incarnation == other.incarnation;
  }
}
