package dev.starling.core.api;

/**
 * The state of the quorum, as this node sees it.
 *
 * @param size number of votes that a commander needs
 * @param have on the commander, the number of votes that have not expired; on other nodes, the
 *     number of voters that they can reach. Both include the node itself
 * @param safe whether any two quorums share a voter, so that there is at most one commander
 */
public record QuorumState(int size, int have, boolean safe) {
  /** Returns whether there are enough voters. */
  public boolean isMet() {
    return have >= size;
  }
}
