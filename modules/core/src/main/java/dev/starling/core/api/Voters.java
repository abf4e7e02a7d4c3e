package dev.starling.core.api;

import java.util.List;

/**
 * The nodes that elect the commander, as this node sees them.
 *
 * @param wanted the number of voters that the swarm keeps; 0 without {@link Quorum#majorityOf}
 * @param seats the voters, ordered by name. Empty without {@link Quorum#majorityOf}, and before the
 *     first election
 * @param version rises with each change of the voters
 * @param whyNoCommander why nobody commands and what to do, in one line; empty while there is a
 *     commander
 */
public record Voters(int wanted, List<Voter> seats, long version, String whyNoCommander) {
  /** No node has a seat, and nothing is wrong. */
  public static final Voters NONE = new Voters(0, List.of(), 0, "");

  public Voters {
    seats = List.copyOf(seats);
  }

  /** Returns the names of the voters that this node cannot reach. */
  public List<String> missing() {
    return seats.stream().filter(v -> v.state() == Voter.State.MISSING).map(Voter::node).toList();
  }

  /**
   * One voter. Its seat belongs to its process or its data directory, not to its name.
   *
   * @param node the full node name
   */
  public record Voter(String node, State state) {
    /** Whether a voter can take part in an election. */
    public enum State {
      /** It is this node, or this node can reach it. */
      PRESENT,
      /** It cannot be reached, or another process has its name. */
      MISSING
    }
  }
}
